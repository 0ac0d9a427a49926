"""Compares a plan with its work, given a brief and the pairs that were found in it. All functions are pure."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from copy import replace
from dataclasses import dataclass
from enum import StrEnum

from bot.basics.vocabulary import FactId, ItemState, Relation
from bot.crews.brief import Brief, Explanation, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact


class PlanItemStatus(StrEnum):
    """The status of an item of the plan, based on its checkbox and the work that was found for it."""

    DONE = "done"
    """All of the work is closed."""
    UNDERWAY = "underway"
    """Some of the work is open."""
    MISSING = "missing"
    """No work was identified, whatever the box says."""
    PERHAPS = "perhaps"
    """The item has no linked work, but an unlinked item has similar words, and nobody has judged that."""
    PARTLY = "partly"
    """The item has work, but a model says that something is still missing."""
    CONTRADICTION = "contradiction"
    """The item's box does not fit the state of its work, or a model says that the work does something else."""
    DOUBT = "doubt"
    """The item is a contradiction only if the work that has similar words really belongs to it."""
    OUTSIDE = "outside"
    """The item names work that is not in the brief: it is not linked, or unknown to the draft's readers."""
    SKIPPED = "skipped"
    """A model that names the gaps has said nothing about a task without a box, which may ask for no work at all."""
    UNPLANNED = "unplanned"
    """Work of the plan for which no item of the plan was found."""


@dataclass(frozen=True, slots=True)
class Found:
    """The result for one item of the plan, or for one piece of work that matches no item."""

    finding: PlanItemStatus
    item: TheoryFact | None
    """The item of the plan, or None for unplanned work."""
    works: tuple[WorkFact, ...]
    """All work that was found for ``item``. If ``item`` is None, this is the one piece of unplanned work."""
    explanation: Explanation | None = None
    guess: WorkFact | None = None
    """An item that may be the work of an ``item`` without any, although only words or a citation suggest that."""

    @property
    def contradicts_box(self) -> bool:
        """Whether the item is ticked though work is open or all was dropped, or is not ticked though all is done."""
        return self.item is not None and _contradicts_box(self.item, self.works, self.explanation)

    @property
    def is_known_to_readers(self) -> bool:
        """Whether the item names its own work and agrees with it, so that the plan says all of this itself."""
        agrees = self.finding in (PlanItemStatus.DONE, PlanItemStatus.UNDERWAY)
        return agrees and self.item is not None and self.item.names_its_work and not self.item.confirmed


def counts_as_work(work: WorkFact) -> bool:
    """Return False if ``work`` was dropped (not planned, or closed without a merge), since it then implements
    nothing.
    """
    return not (work.not_planned or work.is_reverted or (work.pull_request and work.state is ItemState.CLOSED))


def _is_linked_as_work(work: WorkFact) -> bool:
    """Return whether a link makes ``work`` a piece of the plan, unlike a mention, a blocker or the plan's parent."""
    if work.inverse:
        return work.relation is Relation.COORDINATES
    return work.relation in (Relation.PART_OF, Relation.IMPLEMENTS, Relation.CLOSES)


def compute_item_results(
    brief: Brief,
    pairs: Iterable[PlanWorkPair],
    explanations: Iterable[Explanation] = (),
    *,
    guessed: bool = False,
    names_gaps: bool = False,
) -> tuple[Found, ...]:
    """Return a result for each item that plans something, in the plan's order, then for the work that matches no item.

    The work of an item is what it names, or else what ``pairs`` give it. Set ``guessed`` if the pairs come
    from comparing words, and ``names_gaps`` if a model has said which lines without work are gaps.
    """
    open_ids = {item.id for item in brief.theory if not item.names_its_work}
    all_pairs = {pair for pair in pairs if pair.theory in open_ids}
    all_pairs.update(PlanWorkPair(item.id, work) for item in brief.theory for work in (*item.refers, *item.confirmed))
    matched_ids = {pair.work for pair in all_pairs}
    matched_ids.update(work_id for item in brief.theory for work_id in item.cites)
    matched_ids.update([work.part_of for work in brief.work if work.part_of and work.id in matched_ids])
    matched_ids.update([work.id for work in brief.work if not matched_ids.isdisjoint(work.solves)])
    unplanned_work = (
        work for work in brief.work if work.id not in matched_ids and _is_linked_as_work(work) and counts_as_work(work)
    )
    explanation_by_item = {explanation.theory: explanation for explanation in explanations}
    work_to_do = _find_work_to_do(brief, guessed=guessed, names_gaps=names_gaps)
    item_results = _evaluate_plan_items(brief, all_pairs, explanation_by_item, work_to_do)
    if guessed:
        item_results = map(_downgrade_unproven_contradiction, item_results)
    if names_gaps:
        item_results = map(_mark_skipped_task, item_results)
    return (
        *item_results,
        *(Found(PlanItemStatus.UNPLANNED, None, (work,)) for work in unplanned_work),
    )


def _evaluate_plan_items(
    brief: Brief,
    pairs: Collection[PlanWorkPair],
    explanations: Mapping[FactId, Explanation],
    work_to_do: Collection[FactId],
) -> Iterator[Found]:
    """Yield a result for each item of the plan that has work or sentences, or is work to do.

    A plain line that only names other items gets a result only if some of its work belongs to no other item.
    """
    reference_ids = {item.id for item in brief.theory if item.kind is PlanLineKind.REFERENCE}
    planned_work_ids = {pair.work for pair in pairs if pair.theory not in reference_ids}
    for item in brief.theory:
        works = tuple(work for work in brief.work if PlanWorkPair(item.id, work.id) in pairs)
        explanation = explanations.get(item.id)
        has_own_work = any(item.id not in reference_ids or work.id not in planned_work_ids for work in works)
        if has_own_work or explanation or item.id in work_to_do:
            yield Found(_classify_item(item, works, explanation), item, works, explanation)


def _find_work_to_do(brief: Brief, *, guessed: bool, names_gaps: bool) -> set[FactId]:
    """Return the items that are a gap if they have no work: the tasks without subtasks, or else the empty headings.

    A task counts whatever a model says, since a model may skip it. A heading does not count if a model has read
    prose below it, or names the gaps itself.
    """
    tasks = [item for item in brief.theory if item.kind is PlanLineKind.TASK]
    if tasks or names_gaps:
        return {task.id for task in tasks} - {task.under for task in tasks}
    parent_ids = {item.under for item in brief.theory if item.kind is not PlanLineKind.PASSAGE or not guessed}
    return {item.id for item in brief.theory if item.kind is PlanLineKind.HEADING} - parent_ids


def _downgrade_unproven_contradiction(item_result: Found) -> Found:
    """Turn a contradiction into a doubt, unless the plan names the work, or a person has linked it for the item."""
    item = item_result.item
    is_named = item is not None and (
        item.names_its_work or all(work.id in item.confirmed for work in item_result.works)
    )
    if item_result.finding is PlanItemStatus.CONTRADICTION and not is_named:
        return replace(item_result, finding=PlanItemStatus.DOUBT)
    return item_result


def _mark_skipped_task(item_result: Found) -> Found:
    """Turn a gap into a skipped task if it has no box, and the model has given it neither work nor a sentence."""
    has_box = item_result.item is not None and item_result.item.ticked is not None
    if item_result.finding is PlanItemStatus.MISSING and not (has_box or item_result.works or item_result.explanation):
        return replace(item_result, finding=PlanItemStatus.SKIPPED)
    return item_result


def _classify_item(item: TheoryFact, works: Collection[WorkFact], explanation: Explanation | None) -> PlanItemStatus:
    if item.names_other_work:
        return PlanItemStatus.OUTSIDE
    if _contradicts_box(item, works, explanation):
        return PlanItemStatus.CONTRADICTION
    status = _classify_by_states(works)
    if explanation is None or status not in (PlanItemStatus.DONE, PlanItemStatus.UNDERWAY):
        return status
    if explanation.conflict:
        return PlanItemStatus.CONTRADICTION
    return PlanItemStatus.PARTLY if explanation.missing else status


def _contradicts_box(item: TheoryFact, works: Collection[WorkFact], explanation: Explanation | None) -> bool:
    """Return whether the box of ``item`` does not fit its work. What the item only cites contradicts nothing."""
    statuses = {_classify_by_states(works), _classify_by_states([work for work in works if work.id not in item.cites])}
    if item.ticked:
        has_own_work = any(work.id not in item.cites for work in works)
        return has_own_work and PlanItemStatus.DONE not in statuses
    lacks_something = explanation is not None and bool(explanation.missing)
    return item.ticked is False and statuses == {PlanItemStatus.DONE} and not lacks_something


def _classify_by_states(works: Collection[WorkFact]) -> PlanItemStatus:
    states = {work.state for work in works if counts_as_work(work)}
    if not states:
        return PlanItemStatus.MISSING
    return PlanItemStatus.UNDERWAY if ItemState.OPEN in states else PlanItemStatus.DONE
