"""Tests each rule that derives findings from a plan, its linked work and the pairs between them."""

from copy import replace

import pytest

from bot.basics.vocabulary import FactId, ItemState, Relation
from bot.crews.brief import Brief, Explanation, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact
from bot.crews.item_results import PlanItemStatus, compute_item_results
from tests.crews.plan import BRIEF, make_task_fact, make_work_fact

T1, W1, W2 = FactId("T1"), FactId("W1"), FactId("W2")


def summarize_findings(brief: Brief, *pairs: PlanWorkPair) -> list[tuple[str, PlanItemStatus, tuple[str, ...]]]:
    """Return each finding as a tuple of its item's id (or ``-``), its kind, and the ids of its work."""
    return [
        (result.item.id if result.item else "-", result.finding, tuple(work.id for work in result.works))
        for result in compute_item_results(brief, pairs)
    ]


def classify_single_item(item: TheoryFact, *works: WorkFact) -> PlanItemStatus:
    """Return the finding for a plan with only ``item``, which is paired with all of ``works``."""
    pairs = [PlanWorkPair(item.id, work.id) for work in works]
    (result,) = compute_item_results(replace(BRIEF, theory=(item,), work=works), pairs)
    return result.finding


def test_sample_plan_gives_the_expected_finding_for_every_item() -> None:
    assert summarize_findings(BRIEF) == [
        ("T2", PlanItemStatus.DONE, ("W1", "W2")),
        ("T3", PlanItemStatus.UNDERWAY, ("W3", "W4", "W5")),
        ("T4", PlanItemStatus.MISSING, ()),
        ("T5", PlanItemStatus.CONTRADICTION, ("W6",)),
        ("T6", PlanItemStatus.CONTRADICTION, ("W1",)),
        ("T7", PlanItemStatus.MISSING, ()),
        ("T8", PlanItemStatus.MISSING, ()),
        ("-", PlanItemStatus.UNPLANNED, ("W7",)),
    ]


OPEN = make_work_fact(1, "a/b#1", "Ledger", ItemState.OPEN)
CLOSED = make_work_fact(2, "a/b#2", "Ledger", ItemState.CLOSED)
MERGED = make_work_fact(3, "a/b#3", "Ledger", ItemState.MERGED, pull=True)
GIVEN_UP = make_work_fact(4, "a/b#4", "Ledger", ItemState.CLOSED, pull=True)


@pytest.mark.parametrize(
    ("works", "ticked", "unticked", "without_box"),
    [
        ((), PlanItemStatus.MISSING, PlanItemStatus.MISSING, PlanItemStatus.MISSING),
        ((GIVEN_UP,), PlanItemStatus.CONTRADICTION, PlanItemStatus.MISSING, PlanItemStatus.MISSING),
        ((OPEN,), PlanItemStatus.CONTRADICTION, PlanItemStatus.UNDERWAY, PlanItemStatus.UNDERWAY),
        ((OPEN, CLOSED), PlanItemStatus.CONTRADICTION, PlanItemStatus.UNDERWAY, PlanItemStatus.UNDERWAY),
        ((CLOSED, MERGED), PlanItemStatus.DONE, PlanItemStatus.CONTRADICTION, PlanItemStatus.DONE),
        ((MERGED, GIVEN_UP), PlanItemStatus.DONE, PlanItemStatus.CONTRADICTION, PlanItemStatus.DONE),
    ],
    ids=["no work", "given up", "open", "partly open", "closed", "closed and given up"],
)
def test_finding_depends_on_the_checkbox_and_the_state_of_linked_work(
    works: tuple[WorkFact, ...], ticked: PlanItemStatus, unticked: PlanItemStatus, without_box: PlanItemStatus
) -> None:
    assert classify_single_item(make_task_fact(1, "Ledger", True, under=0), *works) is ticked
    assert classify_single_item(make_task_fact(1, "Ledger", False, under=0), *works) is unticked
    assert classify_single_item(make_task_fact(1, "Ledger", None, under=0), *works) is without_box


def test_plan_item_that_names_its_work_gets_no_other_from_a_crew() -> None:
    brief = replace(BRIEF, theory=(make_task_fact(1, "Ledger", False, 1, under=0),), work=(OPEN, CLOSED))

    assert summarize_findings(brief) == [
        ("T1", PlanItemStatus.UNDERWAY, ("W1",)),
        ("-", PlanItemStatus.UNPLANNED, ("W2",)),
    ]
    assert summarize_findings(brief, PlanWorkPair(T1, W2)) == summarize_findings(brief)


def test_pair_guessed_from_similar_words_gives_a_doubt_instead_of_a_contradiction() -> None:
    def guessed(*named: int) -> PlanItemStatus:
        line = make_task_fact(1, "Ledger", True, *named, under=0)
        brief = replace(BRIEF, theory=(line,), work=(OPEN, CLOSED))
        return compute_item_results(brief, [PlanWorkPair(T1, OPEN.id), PlanWorkPair(T1, W2)], guessed=True)[0].finding

    assert [guessed(), guessed(2), guessed(1)] == [
        PlanItemStatus.DOUBT,
        PlanItemStatus.DONE,
        PlanItemStatus.CONTRADICTION,
    ]


def test_heading_is_reported_missing_only_without_subheadings_and_plan_tasks() -> None:
    headings = tuple(
        replace(make_task_fact(nth, f"Part {nth}", None, under=0), kind=PlanLineKind.HEADING) for nth in (1, 2)
    )
    below = replace(headings[1], under=T1)

    def missing(*items: TheoryFact) -> list[str]:
        return [item for item, _, _ in summarize_findings(replace(BRIEF, theory=items, work=()))]

    assert missing(*headings) == ["T1", "T2"]
    assert missing(headings[0], below) == ["T2"]
    assert missing(*headings, make_task_fact(3, "Task", False)) == ["T3"]


def test_task_that_the_model_skips_is_listed_and_is_a_gap_if_it_has_a_box() -> None:
    lines = tuple(make_task_fact(nth, "Step", ticked, under=0) for nth, ticked in enumerate((None, None, False), 1))
    brief = replace(BRIEF, theory=lines, work=())

    findings = compute_item_results(brief, (), [Explanation(T1, missing="Nothing does it.")], names_gaps=True)

    assert [found.finding for found in findings] == ["missing", "skipped", "missing"]


def test_task_with_prose_below_it_is_a_gap_although_the_model_skips_it() -> None:
    theory = (make_task_fact(1, "Log", False, under=0), TheoryFact("T2", PlanLineKind.PASSAGE, "On disk", under=T1))

    assert summarize_findings(replace(BRIEF, theory=theory, work=())) == [("T1", PlanItemStatus.MISSING, ())]


@pytest.mark.parametrize(
    ("relation", "inverse", "is_listed"),
    [
        (Relation.PART_OF, False, True),
        (Relation.IMPLEMENTS, False, True),
        (Relation.COORDINATES, True, True),
        (Relation.PART_OF, True, False),
        (Relation.RELATES, False, False),
        (Relation.DEPENDS_ON, True, False),
    ],
)
def test_only_the_plans_own_work_is_listed_as_unplanned(relation, inverse, is_listed) -> None:
    brief = replace(BRIEF, theory=(), work=(replace(OPEN, relation=relation, inverse=inverse),))

    assert bool(compute_item_results(brief, ())) is is_listed


def test_heading_with_prose_is_a_gap_only_if_no_model_has_read_that_prose() -> None:
    theory = (
        TheoryFact(T1, PlanLineKind.HEADING, "Sources"),
        TheoryFact("T2", PlanLineKind.PASSAGE, "A book", under=T1),
    )
    brief = replace(BRIEF, theory=theory, work=())

    assert [found.item.id for found in compute_item_results(brief, (), guessed=True)] == ["T1"]
    assert compute_item_results(brief, ()) == ()


def test_part_of_a_linked_master_issue_is_never_unplanned_and_speaks_for_it() -> None:
    part = replace(CLOSED, part_of=W1, relation=Relation.RELATES)
    brief = replace(BRIEF, theory=(make_task_fact(1, "Log", None, under=0),), work=(OPEN, part))

    assert summarize_findings(brief) == [("T1", PlanItemStatus.MISSING, ()), ("-", PlanItemStatus.UNPLANNED, ("W1",))]
    assert summarize_findings(brief, PlanWorkPair(T1, W2)) == [("T1", PlanItemStatus.DONE, ("W2",))]


def test_parent_task_is_reported_only_through_its_subtasks() -> None:
    tasks = (make_task_fact(1, "Agreement", True, under=0), make_task_fact(2, "Leases", True, 1, under=1))

    assert summarize_findings(replace(BRIEF, theory=tasks, work=(replace(MERGED, id=W1),))) == [
        ("T2", PlanItemStatus.DONE, ("W1",))
    ]


def test_plain_reference_line_gets_a_finding_only_if_no_task_covers_its_work() -> None:
    line = replace(make_task_fact(1, "See a/b#1", None, 1, under=0), kind=PlanLineKind.REFERENCE)
    task = make_task_fact(2, "Log", False, 1)

    assert summarize_findings(replace(BRIEF, theory=(line,), work=(OPEN,))) == [
        ("T1", PlanItemStatus.UNDERWAY, ("W1",))
    ]
    assert summarize_findings(replace(BRIEF, theory=(line, task), work=(OPEN,))) == [
        ("T2", PlanItemStatus.UNDERWAY, ("W1",))
    ]
    dead = replace(GIVEN_UP, id=W1)
    assert summarize_findings(replace(BRIEF, theory=(line,), work=(dead,))) == [("T1", PlanItemStatus.MISSING, ("W1",))]


@pytest.mark.parametrize(
    ("ticked", "work", "is_cited", "missing", "status"),
    [
        (True, OPEN, False, "", PlanItemStatus.CONTRADICTION),
        (True, OPEN, True, "", PlanItemStatus.UNDERWAY),
        (False, CLOSED, False, "", PlanItemStatus.CONTRADICTION),
        (False, CLOSED, True, "", PlanItemStatus.DONE),
        (False, CLOSED, False, "Nothing runs on macOS.", PlanItemStatus.PARTLY),
    ],
)
def test_box_disagrees_neither_with_what_it_cites_nor_with_work_that_lacks_something(
    ticked, work, is_cited, missing, status
) -> None:
    line = replace(make_task_fact(1, "Log", ticked, under=0), cites=(work.id,) * is_cited)
    explanations = [Explanation(T1, missing=missing)]

    (found,) = compute_item_results(
        replace(BRIEF, theory=(line,), work=(work,)), [PlanWorkPair(T1, work.id)], explanations
    )

    assert (found.finding, found.contradicts_box) == (status, status is PlanItemStatus.CONTRADICTION)
