"""What follows from a plan, its work and the pairs of both, one rule at a time."""

from dataclasses import replace

import pytest

from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.crews.findings import Finding, compute_findings
from bot.vocabulary import FactId, ItemState
from tests.crews.plan import BRIEF, theory, work

T1, W1, W2 = FactId("T1"), FactId("W1"), FactId("W2")


def found(brief: Brief, *pairs: Pair) -> list[tuple[str, Finding, tuple[str, ...]]]:
    """Each finding as its item or ``-``, what it is, and its work."""
    return [
        (one.item.id if one.item else "-", one.finding, tuple(work.id for work in one.works))
        for one in compute_findings(brief, pairs)
    ]


def of_one(item: TheoryFact, *works: WorkFact) -> Finding:
    """The finding of the one item, whose work all of ``works`` is."""
    pairs = [Pair(item.id, work.id) for work in works]
    (one,) = compute_findings(replace(BRIEF, theory=(item,), work=works), pairs)
    return one.finding


def test_a_plan_as_a_whole() -> None:
    assert found(BRIEF) == [
        ("T2", Finding.DONE, ("W1", "W2")),
        ("T3", Finding.UNDERWAY, ("W3", "W4", "W5")),
        ("T4", Finding.MISSING, ()),
        ("T5", Finding.CONTRADICTION, ("W6",)),
        ("T6", Finding.CONTRADICTION, ("W1",)),
        ("T7", Finding.MISSING, ()),
        ("T8", Finding.MISSING, ()),
        ("-", Finding.UNPLANNED, ("W7",)),
    ]


OPEN = work(1, "a/b#1", "Ledger", ItemState.OPEN)
CLOSED = work(2, "a/b#2", "Ledger", ItemState.CLOSED)
MERGED = work(3, "a/b#3", "Ledger", ItemState.MERGED, pull=True)
GIVEN_UP = work(4, "a/b#4", "Ledger", ItemState.CLOSED, pull=True)


@pytest.mark.parametrize(
    ("works", "ticked", "unticked", "without_box"),
    [
        ((), Finding.MISSING, Finding.MISSING, Finding.MISSING),
        ((GIVEN_UP,), Finding.CONTRADICTION, Finding.MISSING, Finding.MISSING),
        ((OPEN,), Finding.CONTRADICTION, Finding.UNDERWAY, Finding.UNDERWAY),
        ((OPEN, CLOSED), Finding.CONTRADICTION, Finding.UNDERWAY, Finding.UNDERWAY),
        ((CLOSED, MERGED), Finding.DONE, Finding.CONTRADICTION, Finding.DONE),
        ((MERGED, GIVEN_UP), Finding.DONE, Finding.CONTRADICTION, Finding.DONE),
    ],
    ids=["no work", "given up", "open", "partly open", "closed", "closed and given up"],
)
def test_a_box_is_held_against_the_work(
    works: tuple[WorkFact, ...], ticked: Finding, unticked: Finding, without_box: Finding
) -> None:
    assert of_one(theory(1, "Ledger", True, under=0), *works) is ticked
    assert of_one(theory(1, "Ledger", False, under=0), *works) is unticked
    assert of_one(theory(1, "Ledger", None, under=0), *works) is without_box


def test_what_the_plan_names_is_its_work_whatever_a_crew_says() -> None:
    brief = replace(BRIEF, theory=(theory(1, "Ledger", False, 1, under=0),), work=(OPEN, CLOSED))

    assert found(brief) == [("T1", Finding.UNDERWAY, ("W1",)), ("-", Finding.UNPLANNED, ("W2",))]
    assert found(brief, Pair(T1, W2)) == [("T1", Finding.UNDERWAY, ("W1", "W2"))]


def test_similar_words_prove_no_contradiction() -> None:
    def guessed(*named: int) -> Finding:
        line = theory(1, "Ledger", True, *named, under=0)
        brief = replace(BRIEF, theory=(line,), work=(OPEN, CLOSED))
        return compute_findings(brief, [Pair(T1, OPEN.id), Pair(T1, W2)], guessed=True)[0].finding

    assert [guessed(), guessed(2), guessed(1)] == [
        Finding.DOUBT,
        Finding.DOUBT,
        Finding.CONTRADICTION,
    ]


def test_headings_are_missing_only_in_a_plan_that_has_nothing_below_them() -> None:
    headings = tuple(
        replace(theory(nth, f"Part {nth}", None, under=0), kind=Theory.HEADING) for nth in (1, 2)
    )
    below = replace(headings[1], under=T1)

    def missing(*items: TheoryFact) -> list[str]:
        return [item for item, _, _ in found(replace(BRIEF, theory=items, work=()))]

    assert missing(*headings) == ["T1", "T2"]
    assert missing(headings[0], below) == ["T2"]
    assert missing(*headings, theory(3, "Task", False)) == ["T3"]


def test_a_task_with_tasks_in_it_is_told_by_these() -> None:
    tasks = (theory(1, "Agreement", True, under=0), theory(2, "Leases", True, 1, under=1))

    assert found(replace(BRIEF, theory=tasks, work=(replace(MERGED, id=W1),))) == [
        ("T2", Finding.DONE, ("W1",))
    ]


def test_a_line_that_merely_names_is_told_only_where_nothing_else_is() -> None:
    line = replace(theory(1, "See a/b#1", None, 1, under=0), kind=Theory.REFERENCE)
    task = theory(2, "Log", False, 1)

    assert found(replace(BRIEF, theory=(line,), work=(OPEN,))) == [
        ("T1", Finding.UNDERWAY, ("W1",))
    ]
    assert found(replace(BRIEF, theory=(line, task), work=(OPEN,))) == [
        ("T2", Finding.UNDERWAY, ("W1",))
    ]
    dead = replace(GIVEN_UP, id=W1)
    assert found(replace(BRIEF, theory=(line,), work=(dead,))) == [("T1", Finding.MISSING, ("W1",))]
