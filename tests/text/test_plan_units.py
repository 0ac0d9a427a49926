"""Which units a plan has, in which order, and which text they share."""

import pytest

from bot.text.units.finder import find_units
from bot.text.units.wording import list_created_paths

PROSE = "A loan lasts three weeks.\n" * 30
TWO_TASKS = "## Task 1\n- [ ] Lend\n## Task 2\n- [ ] Fine\n"
TODOS = """---
todos:
  - id: store
    content: Store loans
    status: completed
  - id: lend
    content: "Lend: one
      book"
  - id: fine
    content: Charge fines
    dependencies:
      - store
  - id: fax
    content: Send a fax
    status: cancelled
---
# Loans
- [ ] Count in days
"""


def read_input(text):
    """Map the title of each open unit to the positions of the units that it waits for."""
    plan = find_units(text)
    return {
        unit.head.words if unit.head else "whole": sorted({plan.units.index(other) + 1 for other in unit.after or ()})
        for unit in plan.open_units
    }


@pytest.mark.parametrize(
    ("text", "titles"),
    [
        ("## Task 1: A\n**Steps:**\n1. Open\n2. Shut\n## Task 2: B", ["Task 1: A", "Task 2: B"]),
        ("## Phase 1\n### Task 1\n### Task 2\n## Phase 2", ["Task 1", "Task 2", "Phase 2"]),
        ("## 第一阶段：借书\n文\n## 第二阶段：还书\n文", ["第一阶段：借书", "第二阶段：还书"]),
        ("- [ ] 1. A\n- [ ] 1.1 B\n- [ ] 2. Checkpoint - all green\n- [ ] 3. C", ["1. A", "3. C"]),
        ("- [ ] Write failing tests\n- [ ] Lend\n- [ ] Run the tests\n- [ ] Commit", ["Lend"]),
        ("- [ ] Validate the card\n- [ ] Run jobs daily", ["Validate the card", "Run jobs daily"]),
        ("## Phase 1: Tests first\n- [ ] Loan test\n## Phase 2\n- [ ] Lend", ["Phase 2"]),
        ("- [ ] Lend\n## Git rules\n- [ ] Rebase\n## Business rules\n- [ ] Fine", ["Lend", "Fine"]),
        ("# Story 1.2: Loans\n## Task 1\n- [ ] A\n## Task 2\n- [ ] B", ["whole"]),
        ("## 1. Store\n- [ ] 1.1 A\n## 2. Show\n- [ ] 2.1 B", ["whole"]),
        (f"# Loans\n## 1. Design\n{PROSE}## 2. Next steps\n1. Agree\n2. Begin", ["whole"]),
        ("".join(f"## {name}\n" + "- [ ] Sort\n" * 8 for name in ("In", "Up")), ["In", "Up"]),
        ("## Phase 1\n- [ ] A\n- [ ] B\n## Phase 2\n- [ ] C", ["A", "B", "C"]),
        ("- [x] Lend", []),
        ("## Phase 1: All\n- [ ] 1. A\n  - a\n  - b\n- [ ] 2. B\n  - c\n  - d", ["1. A", "2. B"]),
        ("Add fines.\n- [x] Draft written", ["whole"]),
        ("<goal>\nLend.\n</goal>\n\n<done>\n\n- [ ] It lends\n- [ ] It is fast\n</done>", ["whole"]),
    ],
)
def test_unit_is_the_one_that_the_author_meant(text, titles):
    assert [*read_input(text)] == titles


@pytest.mark.parametrize(
    ("heading", "opening"),
    [
        ("**Story 1.{}: Loans**", ""),
        ("## Module {}: Loans", ""),
        ("## {}. Loans", "Add them to `desk/loans.py`."),
        ("## Loans of kind {}", "**Goal:** fewer queues"),
    ],
)
def test_features_of_like_shape_are_units(heading, opening):
    features = "".join(f"{heading.format(number)}\n\n{opening}\n{PROSE}\n" for number in (1, 2, 3))

    assert len(read_input(f"# Desk\n## Overview\nFor books.\n\n{features}## 4. Risks\nFew.")) == 3


@pytest.mark.parametrize(
    ("ending", "count"),
    [
        ("## Task 3: Test the implementation\n- Start it\n- Click around", 2),
        ("## Task 3: Run quality gates\n- `npm test`", 2),
        ("## Task 3: Review screen\n- [ ] Show the comments\n- [ ] Verify it renders", 3),
        (f"## Task 3: Testing and validation\n- [ ] Write unit tests\n\n{PROSE}", 3),
        ("## Task 3: Polish\n- [ ] Run the linter\n- [ ] Review the diff", 2),
        ("## Task 3: Validation checkpoints for loans", 2),
        ("## Rollback plan\n- [ ] Remove the table", 2),
        ("## Bugs\n- [ ] Crash on logout", 3),
        ("## Constraints\n- [ ] Add a unique index", 3),
        ("## Timeline\n### Week 1\n- [ ] Add a\n- [ ] Add b\n- [ ] Add c", 3),
    ],
    ids=lambda value: str(value)[:30],
)
def test_what_follows_the_tasks_is_a_unit_only_if_it_changes_something(ending, count):
    assert len(read_input(TWO_TASKS + ending)) == count


@pytest.mark.parametrize(
    "line", ["Commit the loan after each scan", "Run pytest in CI", "Make sure the export works offline"]
)
def test_task_that_only_sounds_like_a_check_is_a_unit(line):
    assert [*read_input(f"- [ ] Lend\n- [ ] {line}")] == ["Lend", line]


def test_phases_of_two_tracks_stay_apart():
    text = "## Server\n### Phase 1: Tables\n### Phase 2: Routes\n## App\n### Phase 1: Screens"

    assert len(read_input(text)) == 3


def test_small_change_beside_the_tasks_goes_with_the_nearest():
    assert find_units(f"## Setup\nCreate the package.\n{TWO_TASKS}").units[0].attached == {1, 2}


@pytest.mark.slow
def test_steps_are_found_beyond_the_limits_of_the_parser():
    assert len(read_input(f"## Steps\n1. Lend\n{PROSE * 100}2. Fine")) == 2


@pytest.mark.slow
def test_task_is_found_beyond_the_limits_of_the_parser():
    assert read_input(f"## Task 1\n{PROSE * 100}## Task 2") == {"Task 1": [], "Task 2": [1]}


@pytest.mark.parametrize(
    ("ending", "needs"),
    [
        ("", [1, 2]),
        (" (in parallel)", [1]),
        ("\n**Depends on:** Task 1", [1]),
        ("\nDepends on: none", []),
        ("\n## Order\n- Task 3: after Task 1, in parallel with Task 2", [1]),
    ],
)
def test_units_run_in_the_order_of_the_text_unless_the_plan_says_otherwise(ending, needs):
    assert [*read_input(f"## Task 1\n## Task 2\n## Task 3{ending}").values()] == [[], [1], needs]


def test_open_tasks_of_the_front_matter_are_the_units_and_share_the_body():
    assert read_input(TODOS) == {"Lend: one book": [1], "Charge fines": [1]}
    assert {17, 18} <= find_units(TODOS).context


def test_line_creates_a_file_only_if_the_file_is_its_object():
    assert list_created_paths("T001 Créer a/b.py et c.py") == ["a/b.py", "c.py"]
    assert list_created_paths("Create a form in a/b.py") == []


@pytest.mark.parametrize(
    ("work", "count"),
    [
        ("- [ ] `desk/loan.py`: the record\n- [ ] `desk/fine.py`: its fine\n- [ ] Wire them", 1),
        ("1. Add `lend`\n2. Call it from `scan`\n3. Drop the old way", 1),
        ("### Step 1: Lend\nAdd `lend`.\n### Step 2: Scan\nCall it from `scan`.", 1),
        ("- [ ] Lend with `lend`\n- [ ] Fine with `fine`", 2),
        ("1. Build a shop\n2. Build an app", 2),
    ],
)
def test_edits_of_one_described_change_are_one_unit(work, count):
    assert len(read_input(f"## Goal\nLoans.\n## Steps\n{work}\n## Impact\nSmall.")) == count


@pytest.mark.parametrize(
    "text",
    [
        "---\ntodos:\n- Review the limits\n- Lend\n- Consider a cache\n- Fine\n---\n",
        f"{TWO_TASKS}## Task 3: Pull request and release\n- [ ] Create the tag",
        f"{TWO_TASKS}## Post-release tasks\n### Watch\n- [ ] Read the reports",
        "## Task 1: Lend\n## Task 2: Test on a phone\n## Task 3: Write the manual",
        "## Steps\n1. Lend\n2. Fine\n3. Test on a phone",
    ],
)
def test_thoughts_trials_and_handing_in_go_with_the_work(text):
    assert len(read_input(text)) == 2


@pytest.mark.parametrize(
    "text",
    [
        f"# Desk\n{PROSE * 2}## Epics\n- Epic 1: A\n  - a\n- Epic 2: B\n  - b\n- Epic 3: C\n  - c",
        "# Backlog\n## Soon\n### Loans\nSlow.\n### Fines\nWrong.\n## Then\n### Cards\nUgly.",
    ],
    ids=["listed epics", "backlog"],
)
def test_collection_of_features_is_not_one_unit(text):
    assert len(read_input(text)) == 3


@pytest.mark.parametrize("ending", ["## Fines\nNone.\n```\n", ""], ids=["closed", "left open"])
def test_quoted_page_with_code_of_its_own_stays_in_its_task(ending):
    page = f"```markdown\n# Manual\n```sh\nlend\n```\n{ending}"
    task = f"## Task 1\n- [ ] Write the page\n{page}- [ ] Add a link\n"
    first, second = find_units(f"{task}## Task 2\n- [ ] Fine\n```\nfine\n```").units
    assert (len(first.lines), second.head.words) == (task.count("\n"), "Task 2")


def test_task_that_builds_a_checker_is_work():
    checker = "- [ ] 2. Módulo de verificación\n  - Implementar el lector\n  - Test: carné vencido"
    assert len(read_input(f"- [ ] 1. Préstamos\n{checker}")) == 2


@pytest.mark.parametrize(("title", "count"), [("Architecture", 2), ("Server", 4)])
def test_phases_that_describe_the_design_before_the_work_are_no_units(title, count):
    layers = f"## {title}\n### Phase 1: Pages\nThin.\n### Phase 2: Storage\nPlain.\n"
    work = "## Implementation plan\n### Phase 1: Lend\nBooks.\n### Phase 2: Fine\nDays."
    assert len(read_input(layers + work)) == count
