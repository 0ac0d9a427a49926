"""Which proposed issues a split leaves unticked, and which lines of a plan it treats as work."""

import pytest

from bot.features.agents.split_drafts import comment
from tests.features.agents.split.changed_plans_harness import PLAN
from tests.features.agents.split.shapes_of_plans_harness import read_needs
from tests.features.agents.split.split_harness import HERE, start_with_split_proposal

pytestmark = pytest.mark.slow


def list_unticked(world):
    return [issue.key for issue in comment.parse_split_draft(world.list_reply_texts(HERE)[-1]).unticked_issues]


def test_line_depending_on_an_unknown_task_id_is_proposed_unticked():
    world = start_with_split_proposal(
        "- [ ] T01 Read (needs S3)\n"
        "- [ ] T02 Sort (depends on T01, T99)\n"
        "- [ ] T03 Write\n  - Depends on: T02\n"
        "- [ ] API-V2-01 Sign (not after T98)\n"
        "- [ ] API-V2-02 Send (after API-V2-01 and API-V2-07)\n"
    )

    assert list_unticked(world) == ["N2", "N3", "N5"]
    assert "N2 is not ticked: it waits for `T99`," in world.list_reply_texts(HERE)[-1]
    assert "N5 is not ticked: it waits for `API-V2-07`," in world.list_reply_texts(HERE)[-1]


@pytest.mark.parametrize(
    ("plan", "reason"),
    [
        ("# EPIC-03\n**Dépendances** : EPIC-02\n\n- [ ] Lire", "waits for `EPIC-02`"),
        ("---\nstatus: completed\n---\n- [ ] Read", "archived or closed"),
        (f"- [ ] Read\n\n<!-- ecos:file {'0' * 20} {'0' * 20} 00000o archived -->", "archived or closed"),
    ],
)
def test_issues_of_a_blocked_or_archived_plan_are_proposed_unticked(plan, reason):
    world = start_with_split_proposal(plan)

    assert list_unticked(world) == ["N1"]
    assert world.list_reply_texts(HERE)[-1].count(reason) == 1


def test_postponed_tasks_and_open_questions_are_proposed_unticked():
    world = start_with_split_proposal(
        "## Tasks\n- [ ] Read\n## Phase 2 (reportée)\n- [ ] Print\n## Later\n- [ ] Paint\n"
        "## Open questions\n- [ ] Keep it?\n"
    )

    assert list_unticked(world) == ["N2", "N3", "N4"]
    assert "N4 is not ticked: the plan lists it as an open question" in world.list_reply_texts(HERE)[-1]


@pytest.mark.long
@pytest.mark.parametrize("cell", ["T2", "Toutes"])
def test_second_split_proposes_a_dependency_added_between_already_filed_rows(cell):
    world = start_with_split_proposal(PLAN.replace("| T2 | À", "| T1 | À"))
    world.tell("/ecos approve")
    world.edit_body("anna", HERE, PLAN.replace("| T2 | À", f"| {cell} | À"))

    rows = comment.parse_dependencies(world.tell("/ecos split"))

    assert [row.items for row in rows] == [("FLUENCE#21", "WAZAA#33")]


def test_test_and_implementation_steps_of_a_task_become_one_issue():
    steps = "- [ ] **Step 1: Write the failing test**\n- [ ] **Step 2: Implement**\n"
    world = start_with_split_proposal(f"### Task 1: Store\n{steps}### Task 2: Expire\n{steps}")

    assert read_needs(world) == {"Task 1: Store": [], "Task 2: Expire": ["Task 1: Store"]}
