"""Compares plan and work, given a brief and the pairs that were found in it. Pure functions."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from bot.crews.brief import Brief, Pair, Theory, TheoryFact, WorkFact
from bot.vocabulary import ItemState


class Finding(StrEnum):
    """The result for an item of the plan, from its checkbox and the work that was found for it."""

    DONE = "done"
    """All of the work is closed."""
    UNDERWAY = "underway"
    """Some of the work is open."""
    MISSING = "missing"
    """No work was identified, whatever the box says."""
    CONTRADICTION = "contradiction"
    """Ticked though work is open or all was dropped, or not ticked though all of the work is closed."""
    DOUBT = "doubt"
    """The same, but only if work that has similar words is really the item's."""
    UNPLANNED = "unplanned"
    """Linked work for which no item of the plan was found."""


@dataclass(frozen=True, slots=True)
class Found:
    """``works``: everything found for ``item``. If ``item`` is None, one piece of work that matches no item."""

    finding: Finding
    item: TheoryFact | None
    works: tuple[WorkFact, ...]


def counts(work: WorkFact) -> bool:
    """False for what was dropped, since it implements nothing."""
    return not (work.not_planned or (work.pull_request and work.state is ItemState.CLOSED))


def findings(brief: Brief, pairs: Iterable[Pair], *, guessed: bool = False) -> tuple[Found, ...]:
    """One result for each item that plans something, in the plan's order, then the work that matches no item.

    Work that an item names always belongs to it; ``pairs`` adds more. ``guessed``: they come from comparing words.
    """
    paired = {*pairs, *(Pair(item.id, work) for item in brief.theory for work in item.refers)}
    matched = {pair.work for pair in paired}
    others = (work for work in brief.work if work.id not in matched and counts(work))
    return (
        *(_doubted(one) if guessed else one for one in _items(brief, paired)),
        *(Found(Finding.UNPLANNED, None, (work,)) for work in others),
    )


def _items(brief: Brief, pairs: Collection[Pair]) -> Iterator[Found]:
    lines = {item.id for item in brief.theory if item.kind is Theory.REFERENCE}
    planned = {pair.work for pair in pairs if pair.theory not in lines}
    for item in brief.theory:
        works = tuple(work for work in brief.work if Pair(item.id, work.id) in pairs)
        unplanned = any(work.id not in planned for work in works)
        if unplanned or (item.id not in lines and (works or _plans(item, brief))):
            yield Found(_finding(item, works), item, works)


def _doubted(found: Found) -> Found:
    """Only work that the plan names proves a contradiction."""
    item = found.item
    if item is None or found.finding is not Finding.CONTRADICTION:
        return found
    named = [work for work in found.works if work.id in item.refers]
    sure = _finding(item, named) is Finding.CONTRADICTION
    return found if sure else Found(Finding.DOUBT, item, found.works)


def _plans(item: TheoryFact, brief: Brief) -> bool:
    """Whether the item is work to do: it has no items below it, and is a task if the plan has tasks."""
    if any(other.under == item.id for other in brief.theory):
        return False
    return item.kind is Theory.TASK or all(one.kind is not Theory.TASK for one in brief.theory)


def _finding(item: TheoryFact, works: Collection[WorkFact]) -> Finding:
    states = {work.state for work in works if counts(work)}
    if not states:
        return Finding.CONTRADICTION if item.ticked and works else Finding.MISSING
    is_open = ItemState.OPEN in states
    if item.ticked is is_open:
        return Finding.CONTRADICTION
    return Finding.UNDERWAY if is_open else Finding.DONE
