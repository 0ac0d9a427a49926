"""A split without a model files one issue for each unit, and the plan counts it as one piece."""

import random

import pytest

from bot.basics.vocabulary import Visibility
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.lab.sandbox import acts
from bot.work.plan import list_entries_keeping_plan_open
from bot.work.status import build_work_for_readers
from tests.features.agents.split.shapes_of_plans_harness import read_issues, read_needs
from tests.features.agents.split.split_harness import (
    HERE,
    WAZAA,
    SplitHarness,
    build_test_policy,
    start_with_split_proposal,
)

PLAN = """Amounts are whole cents.

## Phase 1: Store
- [ ] Export Loan from loans/__init__.py
- [ ] Add its table
## Phase 2: Lend
1. Lend a book
2. Commit

Also:
- Mind holidays
## Planning
| Sprint | Tasks | Status |
|---|---|---|
| Sprint 1 | Storage | to do |
## Git rules
- [ ] One subject for each commit
"""


@pytest.mark.slow
def test_filed_units_are_all_the_work_and_a_second_split_proposes_only_a_new_line():
    world = start_with_split_proposal(PLAN)
    assert "loans/__init__.py" in read_issues(world)[0].body
    world.tell("/ecos approve")

    assert world.counts() == (2, 0)
    assert all("whole cents" in issue.body and "One subject" in issue.body for issue in world.filed())
    world.edit_body("anna", HERE, PLAN.replace("its table\n", "its table\n- [ ] Index it\n"))
    world.tell("/ecos split")
    assert read_needs(world) == {"Index it": []}
    assert not list_entries_keeping_plan_open(world.get_item_id(HERE), build_work_for_readers(world.state, None))


@pytest.mark.long
def test_issue_names_the_closing_check_that_goes_with_it():
    world = start_with_split_proposal("## Task 1: Lend\nOne book.\n## Task 2: Verify\nLook at it.")

    assert read_issues(world)[0].body.endswith("Also do all of these:\n\n- Task 2: Verify")


@pytest.mark.long
def test_new_section_in_prose_waits_for_the_filed_one_before_it():
    plan = "## タスク1：貸出\n本を貸す。\n## タスク2：返却\n本を返す。\n"
    world = start_with_split_proposal(plan)
    world.tell("/ecos approve")
    world.edit_body("anna", HERE, f"{plan}## タスク3：延滞\n料金を取る。")
    world.tell("/ecos split")

    assert [*read_needs(world).values()] == [[f"WAZAA#{world.filed()[-1].at.number}"]]


@pytest.mark.long
def test_phases_whose_tasks_wait_for_each_other_become_one_issue():
    world = start_with_split_proposal(
        "## Phase 1: Input\n- [ ] T01 Read\n- [ ] T02 Sort (depends on T03)\n"
        "## Phase 2\n- [ ] T03 Count (depends on T01)"
    )

    assert [issue.lines for issue in read_issues(world)] == [("2", "3", "5")]


@pytest.mark.long
def test_line_that_creates_an_existing_file_is_unticked_and_holds_nothing_up():
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, "a.py", "pass\n"))
    world.edit_body("anna", HERE, "## Phase 1: Socle\n- [ ] Créer `a.py`\n- [ ] Créer `b.py`\n## Phase 2\n- [ ] Lire")

    assert "N1 is not ticked: it creates `a.py`" in world.tell("/ecos split")
    assert [*read_needs(world)] == ["Créer `b.py`", "Lire"]


@pytest.mark.long
def test_row_is_named_by_the_cell_before_its_files():
    world = start_with_split_proposal(
        "## Plan\n| Priority | Rule | Files |\n|---|---|---|\n| P1 | Lowest stock | `a.yml` |"
    )

    assert [*read_needs(world)] == ["P1 Lowest stock"]


@pytest.mark.long
@pytest.mark.parametrize(
    ("plan", "title", "rows"),
    [
        ("- [-] 1. Loans\n  - Add a table\n- [ ] 1.1 Routes", "1. Loans", ["Add a table", "1.1 Routes"]),
        ("## Phase 1: Loans\nLend books.\n\nPlans:\n- [ ] TBD", "Phase 1: Loans", ["Lend books."]),
        ("- [ ] Add a form with:\n  - a date", "Add a form", ["a date"]),
        (
            f"- [ ] Show the loans of a reader on one page; {'sort them, ' * 9}",
            "Show the loans of a reader on one page",
            [],
        ),
    ],
)
def test_title_and_summary_name_the_work(plan, title, rows):
    (issue,) = read_issues(start_with_split_proposal(plan))

    assert (issue.title, issue.body.splitlines()[2:]) == (title, [f"- {row}" for row in rows])


@pytest.mark.parametrize("opening", ["<objective>\n", "# Plan\n**Goal:** ", "## Objectif\n\n"])
def test_plan_without_a_telling_heading_is_named_after_its_goal(opening):
    plan = build_plan_text("01-PLAN.md", f"{opening}Lend books\nat the desk. Be quick.\n\nMore.")

    assert plan.title == "Lend books at the desk"


@pytest.mark.long
def test_task_with_other_work_stays_ticked_although_its_new_file_exists():
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, "a.py", "pass\n"))
    world.edit_body("anna", HERE, "- [ ] Loans\n  - Create `a.py`\n  - Add a route to `b.py`")

    assert "N1 creates `a.py`" in world.tell("/ecos split")


@pytest.mark.slow
def test_prose_of_a_private_plan_stays_out_of_a_public_issue():
    world = SplitHarness(policy=build_test_policy(trust=[["gerivdb/WAZAA", "gerivdb/FLUENCE"]]))
    world.act(acts.ChangeVisibility("anna", WAZAA, Visibility.PRIVATE))
    world.edit_body("anna", HERE, "---\nrepo: FLUENCE\n---\n# Fees\nAdd fees. Our margin is half.")
    world.tell("/ecos split")

    assert "margin" not in read_issues(world)[0].body


@pytest.mark.long
@pytest.mark.parametrize(
    "ending",
    [
        "## Task 3\nDepends on: Task 1\n\nIn `b.py`",
        "## Task 3 (in parallel)\nIn `b.py`",
        "## Task 3\n- After Task 1 the cache is warm",
        (
            "## Task 3\n## Dependencies\n**Must be done sequentially:**\n"
            "- Task 2 must complete before Task 3\n- Task 1 must complete before Task 2"
        ),
    ],
)
def test_unit_waits_for_the_one_before_unless_it_is_truly_free(ending):
    world = start_with_split_proposal(f"## Task 1\nIn `a.py`\n## Task 2\nIn `b.py`\n{ending}")
    first, second, third = read_issues(world)

    assert (first.needs, second.needs, third.needs[-1]) == ((), ("N1",), "N2")


@pytest.mark.long
def test_filed_prose_with_a_checklist_of_checks_is_not_proposed_again():
    world = start_with_split_proposal("## Task 1: Lend\nOne book.\n## Task 2: Verify\n- [ ] Look")
    world.tell("/ecos approve")

    assert "Nothing to propose" in world.tell("/ecos split")


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_no_issue_of_the_outline_is_dropped(seed):
    chance = random.Random(seed)
    plan = ""
    for number in range(1, 10):
        if number % 3 == 1:
            plan += f"## Phase {number // 3 + 1}: {'The desk and its loans: ' * 6}\n"
        work = chance.choice(["Create `a.py`", "Lend", "FLUENCE: Show", "Sign (manual)"])
        need = chance.choice([number - 1 or 2, chance.randint(1, 9)])
        plan += f"- [ ] T0{number} {work} (depends on T0{need})\n"
    world = SplitHarness()
    world.act(acts.WriteFile("anna", WAZAA, "a.py", "pass\n"))
    world.edit_body("anna", HERE, plan)

    assert "Dropped by ecos" not in world.tell("/ecos split")


@pytest.mark.long
@pytest.mark.parametrize(
    ("ending", "needs"), [("", [(), ("N1",)]), ("- [ ] Drop the old route (after T02)", [(), ("N1",), ("N2",)])]
)
def test_parts_of_a_unit_in_two_repositories_run_in_the_order_of_the_text(ending, needs):
    world = start_with_split_proposal(f"## Phase 1: Loans\n- [ ] Add a route\n- [ ] T02 FLUENCE: Call it\n{ending}")

    assert [issue.needs for issue in read_issues(world)] == needs


@pytest.mark.long
def test_commit_of_finished_work_is_unticked():
    world = start_with_split_proposal("- [x] Add login\n- [ ] Commit")

    assert "N1 is not ticked: it only checks" in world.list_reply_texts(HERE)[-1]


@pytest.mark.long
def test_units_of_one_name_get_different_titles():
    world = start_with_split_proposal("## Task 1: Lend\nBooks.\n## Task 1: Lend\nFilms.")

    assert [*read_needs(world)] == ["Task 1: Lend", "Task 1: Lend (2)"]


@pytest.mark.long
def test_summary_has_whole_names_and_sentences_but_no_commit():
    world = start_with_split_proposal(
        "## Task 1\n- [ ] Raise __version__\n- [ ] Commit\n## Task 2\nLend books\nat the desk."
    )

    assert [issue.body.splitlines()[2:] for issue in read_issues(world)] == [
        ["- Raise `__version__`"],
        ["- Lend books at the desk."],
    ]
