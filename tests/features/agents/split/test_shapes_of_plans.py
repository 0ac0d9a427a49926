"""How a split without a model handles the common formats of plan files: tables, phases, tags and steps."""

import pytest

from bot.basics.vocabulary import Instant
from bot.crews.split_draft import MAX_PROPOSED_BODY_LENGTH
from bot.features.agents.plan_files.defusing import defuse_markdown
from bot.features.agents.split.plan_header import find_awaited_plans
from bot.features.agents.split_drafts import comment
from bot.github.own.seal import append_seal
from tests.features.agents.split.shapes_of_plans_harness import read_issues, read_needs
from tests.features.agents.split.split_harness import HERE, SplitHarness, start_with_split_proposal

pytestmark = pytest.mark.slow

long = pytest.mark.long

TABLES = """---
status: draft
---
# PRD - Factures

## 1. Etat actuel
| Element | Fichier | Statut |
|---|---|---|
| Clients | `clients.py` | ✅ |

## 2. Plan d'implementation
### Phase 1 : Socle
| Action | Remarque | Dépendance |
|---|---|---|
| Créer `factures/numero.py` | sans trou, dit @anna | Aucune |
| FLUENCE : Bouton d'impression | voir #29 | `numero.py` |

### Phase 3
| Action | Dépendance |
|---|---|
| Retirer les devis | Phase 2 |

## 3. Regles d'acceptation
- [ ] Relu par le comptable

## 4. Proof-of-Life
- [ ] 2026-01-01 -- Première facture
"""

TAGGED = """## Phase 1: Setup
- [x] T001 Add the package
- [ ] T002 [P] Define a coupon
- [ ] T003 [P] Add its table
## Phase 2: User Story 1 - Redeem a coupon (Priority: P1)
- [ ] T004 [US1] Write a failing test
- [ ] T005 [US1] Lower the total (depends on T002)
## Phase 3: User Story 2 - List coupons
- [ ] T006 [US2] Sort them by date
## Phase 4: Polish
- [ ] T007 [P] Describe coupons
"""


def test_table_rows_become_issues_with_details_and_count_once_in_the_progress():
    world = start_with_split_proposal(TABLES)
    first, second, third = read_issues(world)

    assert (first.title, first.needs) == ("Créer `factures/numero.py`", ())
    assert (second.title, second.repository) == ("Bouton d'impression", "FLUENCE")
    assert (second.needs, third.needs) == (("N1",), ("N2",))
    assert "- Remarque: sans trou, dit anna" in first.body
    assert "- Remarque: voir `#29`" in second.body
    assert first.body.endswith("- Relu par le comptable")
    assert "N3 waits for `Phase 2`, which the plan does not have" in world.list_reply_texts(HERE)[-1]
    assert world.counts() == (3, 3)
    world.tell("/ecos approve")
    assert world.counts() == (3, 0)
    world.edit_body("anna", HERE, TABLES.replace("# PRD - ", "# PRD-004 - "))
    world.run_until_idle()
    assert world.counts() == (3, 0)


@long
def test_each_phase_is_one_issue_that_waits_for_the_phase_before():
    story = "Phase 2: User Story 1 - Redeem a coupon (Priority: P1)"

    assert read_needs(start_with_split_proposal(TAGGED)) == {
        "Phase 1: Setup": [],
        story: ["Phase 1: Setup"],
        "T006 Sort them by date": [story],
        "T007 Describe coupons": ["T006 Sort them by date"],
    }


@long
@pytest.mark.parametrize(
    ("plan", "needs"),
    [
        (
            "- [ ] 1. Store\n- [x] 1.1 Table\n- [ ] 1.2 Query\n- [ ]* 1.3 Fuzz\n- [ ] 2. Show",
            {"1.2 Query": [], "2. Show": ["1.2 Query"]},
        ),
        ("## Étapes\n1. ⬜ Lire\n2. ✅ Trier\n3. ⬜ Écrire", {"Lire": [], "Écrire": ["Lire"]}),
        (
            "- [ ] T001 Read\n- [ ] T002 Sort\n- [ ] T003 Write (depends on T001)",
            {"T001 Read": [], "T002 Sort": [], "T003 Write (depends on T001)": ["T001 Read"]},
        ),
        (
            "## Phase 1\n- [ ] Read\n## Phase 2 (in parallel)\n- [ ] Sort\n## Phase 3\n- [ ] Write",
            {"Read": [], "Sort": [], "Write": ["Read", "Sort"]},
        ),
        (
            "## Phase 1\n- [ ] Read\n## Phase 2\n- [ ] Sort\n## Phase 3 (after phase 1)\n- [ ] Write",
            {"Read": [], "Sort": ["Read"], "Write": ["Read"]},
        ),
        ("## Phase 1\n- [ ] FLUENCE#20\n## Phase 2\n- [ ] Sort", {"Sort": ["FLUENCE#20"]}),
        ("## Tasks\n- nowhere: Sort\n- [FLUENCE] Read", {"nowhere: Sort": [], "Read": []}),
    ],
)
def test_split_derives_dependencies_from_numbered_lists_task_ids_and_phases(plan, needs):
    assert read_needs(start_with_split_proposal(plan)) == needs


@long
def test_step_in_a_second_split_depends_on_the_last_issue_of_the_first_split():
    plan = "## Steps\n1. Measure\n2. Saw\n"
    world = start_with_split_proposal(plan)
    world.tell("/ecos approve")
    world.edit_body("anna", HERE, f"{plan}3. Paint")
    world.tell("/ecos split")

    assert read_needs(world) == {"Paint": [f"WAZAA#{world.filed()[-1].at.number}"]}


@long
def test_untracked_issue_is_split_like_a_master_issue():
    world = SplitHarness()
    plan = world.create_issue("anna", "WAZAA", "Shelves", "## Plan\n1. Measure\n2. Saw")
    world.run_until_idle()

    proposal = world.tell("/ecos split", where=plan)
    assert [issue.title for issue in comment.parse_split_draft(proposal).issues] == ["Measure", "Saw"]


def test_task_details_are_escaped_and_truncated_to_fit_the_issue_body():
    details = ["Tell @anna, @a/b and `x`@c", r"\<img src=x> !\[a](b) &amp;lt;", "`/ecos` approve"]
    details += ["Keep the shelves straight. " * 9] * 12
    plan = "- [ ] Saw\n  Criteria:\n  - [ ] It is straight\n- [ ] Measure\n"
    world = start_with_split_proposal(plan + "".join(f"  - {line}\n" for line in details))
    saw, measure = read_issues(world)

    assert saw.body.endswith("Acceptance criteria:\n\n- It is straight")
    assert len(measure.body) <= MAX_PROPOSED_BODY_LENGTH
    assert measure.body.endswith("The plan has the rest.")
    world.tell("/ecos approve")
    assert len(world.filed()) == 2


@long
def test_numbered_steps_do_not_count_in_progress_when_the_plan_lists_sub_issues():
    world = SplitHarness()
    world.edit_body("anna", HERE, "## Steps\n1. Measure\n2. Saw\n## Sub-issues\n- FLUENCE#20")
    world.run_until_idle()

    assert world.counts() == (1, 0)


@long
def test_numbered_steps_do_not_count_in_progress_when_an_issue_implements_the_plan():
    world = SplitHarness()
    world.edit_body("anna", HERE, "## Steps\n1. Measure\n2. Saw")
    world.edit_body("anna", "FLUENCE#20", f"Implements {HERE}")
    world.run_until_idle()

    assert world.counts() == (1, 0)


def write_table(*cells):
    rows = (f"| T{nth} | Move shelf {nth} | {cell} |\n" for nth, cell in enumerate(cells, start=1))
    return "## Tasks\n| ID | Task | Depends on | Status |\n|---|---|---|---|\n" + "".join(rows)


def test_table_dependency_is_either_resolved_or_leaves_its_issue_unticked():
    cells = ["Aucune", "—", "Toutes les précédentes", "T1, gerivdb/FLUENCE#20", "FLUENCE#20"]
    world = start_with_split_proposal(write_table(*cells, "T1, T99", "T6", "T2, FLUENCE#999", "T1 ou T2", "?"))
    proposal = world.list_reply_texts(HERE)[-1]

    assert read_needs(world) == {
        "T1 Move shelf 1": [],
        "T2 Move shelf 2": [],
        "T3 Move shelf 3": ["T1 Move shelf 1", "T2 Move shelf 2"],
        "T4 Move shelf 4": ["T1 Move shelf 1", "FLUENCE#20"],
        "T5 Move shelf 5": ["FLUENCE#20"],
    }
    assert len(comment.parse_split_draft(proposal).unticked) == 5
    assert "is not ticked: it waits for `T99`" in proposal
    assert "is not ticked: it waits for `FLUENCE#999`" in proposal
    assert "Also not ticked, because they depend on an unticked issue: N7." in proposal


@long
def test_phase_column_resolves_dependencies_and_row_numbers_stay_out_of_the_issue_body():
    header = "## Tasks\n| # | Phase | Task | Depends on |\n|---|---|---|---|\n"
    rows = "| 1 | 1 | Read it | |\n| 2 | 1 | Sort it | |\n| 3 | 2 | Write it | Phase 1 |\n"
    world = start_with_split_proposal(f"{header}{rows}| 4 | 3 | Send it | Phase 7 |")

    assert read_needs(world) == {"Read it": [], "Sort it": [], "Write it": ["Read it", "Sort it"]}
    assert "the phases above it" not in world.list_reply_texts(HERE)[-1]
    assert "- 1" not in read_issues(world)[0].body.splitlines()


@long
def test_postponed_row_is_proposed_unticked_and_an_abandoned_row_is_only_reported():
    world = start_with_split_proposal(write_table("| À faire", "| Reporté", "| Abandonné"))

    assert read_needs(world) == {"T1 Move shelf 1": []}
    assert "N2 is not ticked: the plan says that it is postponed" in world.list_reply_texts(HERE)[-1]
    assert "the plan has dropped: `T3 Move shelf 3`" in world.list_reply_texts(HERE)[-1]


@long
def test_ecos_signature_is_not_copied_as_an_acceptance_criterion():
    plan = "## Tasks\n- [ ] Saw\n## Acceptance criteria\n- [ ] It is straight"
    world = start_with_split_proposal(append_seal(plan, "Written by ecos.", b"key", Instant(1), "issues"))

    assert read_issues(world)[0].body.endswith("must meet:\n\n- It is straight")


STORY = """**Prerequisites**: plan.md (required), spec.md, ../002-login/tasks.md

## Phase 1: User Story 1 - Export
### Tests
- [ ] T001 [US1] Write a failing test
### Implementation
- [ ] T002 [US1] Add the route /export/<id> to <b>it</b>
"""


@long
def test_user_story_issue_keeps_angle_bracket_placeholders_and_cites_the_common_heading():
    proposal = start_with_split_proposal(defuse_markdown(STORY)).list_reply_texts(HERE)[-1]
    body = comment.parse_split_draft(proposal).unticked_issues[0].body  # The plan waits for another.

    assert "T002 Add the route `/export/<id>` to it" in body
    assert "all of the part `Phase 1: User Story 1 - Export`" in body


def test_prerequisite_task_list_blocks_a_plan_but_its_own_spec_documents_do_not():
    assert find_awaited_plans(STORY) == ["../002-login/tasks.md"]


def test_repository_prefix_is_found_after_an_id_with_any_letters():
    titles = {
        "A1 FLUENCE: Draw": "A1 Draw",
        "**B2.** FLUENCE: Sort": "B2. Sort",
        "API-12: [FLUENCE] Read": "API-12: Read",
        "[C3] FLUENCE: Count": "[C3] Count",
        "D1.2 — FLUENCE: Print": "D1.2 — Print",
        "4) FLUENCE: Weigh": "4) Weigh",
    }
    lines = [f"- [ ] {line}" for line in (*titles, "Ask FLUENCE: why", "E5 nowhere: Rest")]
    world = start_with_split_proposal("\n".join([*lines, "\n## F6 FLUENCE: Charts\n\n- [ ] Plot"]))

    assert [(issue.repository.rpartition("/")[2], issue.title) for issue in read_issues(world)] == [
        *(("FLUENCE", title) for title in titles.values()),
        ("WAZAA", "Ask FLUENCE: why"),
        ("WAZAA", "E5 nowhere: Rest"),
        ("FLUENCE", "Plot"),
    ]


def test_repository_prefix_is_found_after_a_task_id_of_any_length():
    world = start_with_split_proposal("- [ ] T3 FLUENCE: Draw\n- [ ] T-4: [FLUENCE] Sort\n- [ ] T005 FLUENCE: Read")

    assert [(issue.repository.rpartition("/")[2], issue.title) for issue in read_issues(world)] == [
        ("FLUENCE", "T3 Draw"),
        ("FLUENCE", "T-4: Sort"),
        ("FLUENCE", "T005 Read"),
    ]
