"""Which lines of a plan are work that is still to do."""

import pytest

from bot.text.entries import WhereCountsAsWork
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline, read_outline_entries
from bot.text.relations import build_grammar_settings


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        ("## 1. Dependencies\n- [ ] 1.1 Add zod\n## 2. Out of scope\n- [ ] 2.1 Phones", ["1.1 Add zod"]),
        (
            "## Tasks\n| # | Action | File |\n|---|---|---|\n| 1 | ~~Fax it~~ | a |\n| 2 | Mail it | b |",
            ["2 · Mail it · b"],
        ),
        (
            (
                "### Tâche 1\r\n**Statut** : ✅ Terminé\r\n### Tâche 2\r\n**Statut** : À faire\r\n"
                "### Tâche 3\r\n- Statut : Abandonné\r\n"
            ),
            ["Tâche 2"],
        ),
        ("## Phase 1\nStatus: done\n1. Read\n## Phase 2\n1. Sort", ["Sort"]),
        ("## Phase 1\n- Read\n- Sort (done)\n## Phase 2\n- [ ] Write", ["Read", "Write"]),
        ("The kettle that we sell heats its water in two steps:\n- a slow one,\n- a fast one.", []),
    ],
)
def test_only_unfinished_steps_and_unticked_tasks_of_plan_are_open_work(plan, expected):
    entries = read_outline(parse_markdown(plan), build_grammar_settings()).entries
    unfinished = (entry for entry in entries if not entry.finished)

    assert [entry.words for entry in unfinished if entry.step or entry.ticked is False] == expected


def list_work(plan):
    """List the lines that a comparison calls gaps unless they have work."""
    entries = read_outline_entries(parse_markdown(plan), build_grammar_settings(), 100)
    return [entry.words for entry in entries if entry.counts is not WhereCountsAsWork.NOWHERE]


@pytest.mark.parametrize(
    "rest",
    [
        "**Out:**\n- Fax them, which the post\n  office does.\n- Print them at home.",
        "Hors périmètre :\n1. Les envoyer par fax,\n   comme ceci :\n2. Les imprimer à la maison",
        "## Out of scope\n### Phase 2\n- [ ] Print them",
        "## Later phases (out of scope)\n### Phase 2\n- Print them at home",
        "<details>\n<summary><b>Future phases</b> (out of scope)</summary>\n\n### Phase 2\n- Print them\n\n</details>",
    ],
)
def test_entry_that_is_out_of_scope_is_no_work(rest):
    plan = f"## Scope\n- Mail the invoices\n\n{rest}\n\n## Tasks\n- [ ] Store the cards"

    assert list_work(plan) == ["Mail the invoices", "Store the cards"]


@pytest.mark.parametrize(
    "plan",
    [
        "## Goals and non-goals\n### Phase 1\n- [ ] Print them",
        "## Phase 1: refuse out of scope tokens\n### Tasks\n- [ ] Print them",
        "<details>\n<summary>Later phases</summary>\n\n### Phase 2\n- [ ] Print them\n\n</details>",
    ],
)
def test_task_is_work_unless_its_whole_section_is_out_of_scope(plan):
    assert list_work(plan) == ["Print them"]


@pytest.mark.parametrize(
    "description",
    [
        "- Tracking only — see the sub-issues.\n- Holds the decisions and the order.",
        "- This epic only links the work below.",
        "- Suivi uniquement : voir les sous-tickets.\n- Regroupe les décisions prises.",
    ],
)
def test_entry_that_describes_the_issue_itself_is_no_work(description):
    work = ["Tracking only the paid orders", "Mail the invoices"]
    plan = f"## Scope\n{description}\n- {work[0]}\n- {work[1]}\n## Goals\n- Links open in a new tab"

    assert list_work(plan) == [*work, "Links open in a new tab"]
