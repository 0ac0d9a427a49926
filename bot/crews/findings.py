"""Compares a plan with its work, given a brief and the pairs that were found in it. All functions are pure."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from bot.crews.brief import Brief, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact
from bot.vocabulary import ItemState


class PlanItemVerdict(StrEnum):
    """The verdict on an item of the plan, based on its checkbox and the work that was found for it."""

    DONE = "done"
    """All of the work is closed."""
    UNDERWAY = "underway"
    """Some of the work is open."""
    MISSING = "missing"
    """No work was identified, whatever the box says."""
    CONTRADICTION = "contradiction"
    """The item is ticked though work is open or all was dropped, or is not ticked though all of the work is closed."""
    DOUBT = "doubt"
    """The item is a contradiction only if the work that has similar words really belongs to it."""
    UNPLANNED = "unplanned"
    """Linked work for which no item of the plan was found."""


@dataclass(frozen=True, slots=True)
class Found:
    """The finding for one item of the plan, or for one piece of work that matches no item."""

    finding: PlanItemVerdict
    item: TheoryFact | None
    """The item of the plan, or None for unplanned work."""
    works: tuple[WorkFact, ...]
    """All work that was found for ``item``. If ``item`` is None, this is the one piece of unplanned work."""


def counts_as_work(work: WorkFact) -> bool:
    """Return False if ``work`` was dropped (not planned, or closed without a merge), since it then implements
    nothing.
    """
    return not (work.not_planned or (work.pull_request and work.state is ItemState.CLOSED))


def compute_findings(brief: Brief, pairs: Iterable[PlanWorkPair], *, guessed: bool = False) -> tuple[Found, ...]:
    """Return a finding for each item that plans something, in the plan's order, then for the work that matches no item.

    Work that an item names always belongs to it, and ``pairs`` adds more. Set ``guessed`` if the pairs come
    from comparing words.
    """
    all_pairs = {*pairs, *(PlanWorkPair(item.id, work) for item in brief.theory for work in item.refers)}
    matched_work_ids = {pair.work for pair in all_pairs}
    unplanned_work = (work for work in brief.work if work.id not in matched_work_ids and counts_as_work(work))
    return (
        *(
            _downgrade_unproven_contradiction(item_finding) if guessed else item_finding
            for item_finding in _evaluate_plan_items(brief, all_pairs)
        ),
        *(Found(PlanItemVerdict.UNPLANNED, None, (work,)) for work in unplanned_work),
    )


def _evaluate_plan_items(brief: Brief, pairs: Collection[PlanWorkPair]) -> Iterator[Found]:
    """Yield a finding for each item of the plan that has work or is work to do.

    A plain line that only names other items gets a finding only if some of its work belongs to no task or
    heading.
    """
    reference_ids = {item.id for item in brief.theory if item.kind is PlanLineKind.REFERENCE}
    planned_work_ids = {pair.work for pair in pairs if pair.theory not in reference_ids}
    for item in brief.theory:
        works = tuple(work for work in brief.work if PlanWorkPair(item.id, work.id) in pairs)
        has_unplanned_work = any(work.id not in planned_work_ids for work in works)
        if has_unplanned_work or (item.id not in reference_ids and (works or _is_planned_work(item, brief))):
            yield Found(_classify_item(item, works), item, works)


def _downgrade_unproven_contradiction(item_finding: Found) -> Found:
    """Turn a contradiction into a doubt, unless the work that the plan itself names proves it."""
    item = item_finding.item
    if item is None or item_finding.finding is not PlanItemVerdict.CONTRADICTION:
        return item_finding
    named_work = [work for work in item_finding.works if work.id in item.refers]
    is_proven = _classify_item(item, named_work) is PlanItemVerdict.CONTRADICTION
    return item_finding if is_proven else Found(PlanItemVerdict.DOUBT, item, item_finding.works)


def _is_planned_work(item: TheoryFact, brief: Brief) -> bool:
    """Return whether ``item`` is work to do: it has no items below it, and is a task if the plan has tasks."""
    if any(other.under == item.id for other in brief.theory):
        return False
    return item.kind is PlanLineKind.TASK or all(other.kind is not PlanLineKind.TASK for other in brief.theory)


def _classify_item(item: TheoryFact, works: Collection[WorkFact]) -> PlanItemVerdict:
    states = {work.state for work in works if counts_as_work(work)}
    if not states:
        return PlanItemVerdict.CONTRADICTION if item.ticked and works else PlanItemVerdict.MISSING
    is_open = ItemState.OPEN in states
    if item.ticked is is_open:
        return PlanItemVerdict.CONTRADICTION
    return PlanItemVerdict.UNDERWAY if is_open else PlanItemVerdict.DONE
