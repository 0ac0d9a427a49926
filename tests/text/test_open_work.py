"""Which lines of a plan are work that is still to do."""

import pytest

from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline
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
