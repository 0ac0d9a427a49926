"""Computes in which order open pull requests can merge, and what stops the others, as far as the readers may know.

All functions are pure.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from copy import replace
from functools import partial
from graphlib import CycleError, TopologicalSorter
from itertools import islice
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import DependencyEntry, build_dependency_report, list_dependencies
from bot.state.cycles import ItemPath, find_cycles
from bot.work.endings import is_open_by_revert
from bot.work.graph import find_reachable
from bot.work.merged_work import list_contributing_items
from bot.work.status import WorkModel

MAX_REPORTED_CYCLES = 10
"""The maximum number of cycles that are reported. Each takes a search, and further ones show once these are gone."""
ItemSortKey = Callable[[IssueId], Any]


class MergeStep(Record):
    """An open item in a merge order, with what it waits for."""

    item: IssueId
    waits: tuple[DependencyEntry, ...]
    """The item's dependencies that are neither met nor waived."""
    unread: int
    """The number of dependencies in the item's description that name no item."""
    first: tuple[IssueId, ...]
    """The item's prerequisites: all that a pull request waits for, or the pull requests that close an issue."""


class MergeSequence(Record):
    """The order in which a set of pull requests can merge, and what stops those that cannot."""

    free: tuple[MergeStep, ...]
    """The pull requests that can merge, in order."""
    stopped: tuple[MergeStep, ...]
    """The other pull requests, each with what stops it."""
    circles: tuple[ItemPath, ...]
    """The dependency cycles among the stopped items."""
    halves: tuple[ItemPath, ...]
    """The dependency cycles that are partly merged."""


def compute_merge_sequence_around(item: IssueId, audience: Audience, others: Iterable[IssueId] = ()) -> MergeSequence:
    """Return the merge order of a pull request and its dependents, or of the pull requests that work on an issue.

    It also has ``others``, and the dependencies of all these.
    """
    work = audience.work
    list_successors = _list_waiting_items if is_pull(item, audience) else list_contributing_items
    successors = find_reachable(item, partial(list_successors, work=work))
    return compute_merge_sequence([item, *successors, *others], audience)


def compute_merge_sequence(
    items: Iterable[IssueId], audience: Audience, rank: ItemSortKey = lambda item: item
) -> MergeSequence:
    """Return the merge order of ``items`` and their dependencies. ``rank`` sorts those that can merge at the
    same time.
    """
    steps = _collect_steps(items, audience)
    finishable = dict.fromkeys(_sort_finishable_items(steps, audience, rank))
    blocked_items = steps.keys() - finishable.keys()
    stopped = [
        replace(step, waits=tuple(wait for wait in step.waits if wait.item not in finishable))
        for item, step in sorted(steps.items())
        if item in blocked_items and is_pull(item, audience)
    ]
    free = tuple(steps[item] for item in finishable if is_pull(item, audience))
    stopped.sort(key=lambda step: _waits_only_for_open_pulls(step, audience))
    cycles = find_cycles(blocked_items, lambda item: blocked_items.intersection(steps[item].first))
    pulls = filter(lambda item: is_pull(item, audience), steps)
    return MergeSequence(
        free=free,
        stopped=tuple(stopped),
        circles=tuple(islice(cycles, MAX_REPORTED_CYCLES)),
        halves=tuple(_find_partly_merged_cycles(pulls, audience)),
    )


def is_pull(item: IssueId, audience: Audience) -> bool:
    snapshot = audience.state.items.get(item)
    return snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST


def _list_waiting_items(item: IssueId, work: WorkModel) -> Iterator[IssueId]:
    """Yield the items that wait for ``item``: the issues that it closes, and its dependents.

    A pull request also waits for what blocks the issues that it closes, so those that close a dependent are
    included.
    """
    yield from work.get_neighbours(item).closes
    for dependent in {*work.find_stated_dependents(item), *work.list_items_blocked_by(item)}:
        yield from (dependent, *work.get_neighbours(dependent).closed_by)


def _collect_steps(starts: Iterable[IssueId], audience: Audience) -> dict[IssueId, MergeStep]:
    """Return a step for each open item of ``starts``, and for each open item that they depend on."""
    steps: dict[IssueId, MergeStep] = {}
    pending = [*starts]
    while pending:
        item = pending.pop()
        if item not in steps and _can_be_finished(item, audience):
            step = _build_step(item, audience)
            steps[item] = step
            pending += (*step.first, *(wait.item for wait in step.waits))
    return steps


def _can_be_finished(item: IssueId, audience: Audience) -> bool:
    """Return whether ``item`` is open, or a reverted issue, which the merge of another pull request finishes."""
    return audience.is_open(item) or (not is_pull(item, audience) and is_open_by_revert(item, audience.state))


def _build_step(item: IssueId, audience: Audience) -> MergeStep:
    work = audience.work
    waits = tuple(
        dependency for dependency in list_dependencies(item, audience) if not dependency.done and not dependency.waived
    )
    if not is_pull(item, audience):
        closers = work.get_neighbours(item).closed_by
        return MergeStep(item, waits, 0, tuple(closer for closer in closers if audience.is_open(closer)))
    # a short name such as #12 means an item of the repository where it was written
    home_audience = audience.move_to_repo(item.repo)
    misread = build_dependency_report(
        item, home_audience, {dependency.item for dependency in list_dependencies(item, home_audience)}
    ).misread
    return MergeStep(item, waits, len(misread), tuple(wait.item for wait in waits))


def _sort_finishable_items(steps: dict[IssueId, MergeStep], audience: Audience, rank: ItemSortKey) -> Iterator[IssueId]:
    """Yield the items that can be finished, in topological order."""
    sorter = TopologicalSorter({item: step.first for item, step in steps.items()})
    with suppress(CycleError):  # it sorts what is in no cycle all the same
        sorter.prepare()
    while ready := sorter.get_ready():
        for item in sorted(filter(steps.__contains__, ready), key=rank):
            step = steps[item]
            if not step.unread and (step.first or is_pull(item, audience)):
                sorter.done(item)
                yield item


def _waits_only_for_open_pulls(step: MergeStep, audience: Audience) -> bool:
    """Return whether only other open pull requests stop ``step``."""
    return not step.unread and all(wait.state is ItemState.OPEN and is_pull(wait.item, audience) for wait in step.waits)


def _find_partly_merged_cycles(pulls: Iterable[IssueId], audience: Audience) -> Iterator[ItemPath]:
    """Yield the dependency cycles that have both merged and open items, each starting at a merged item."""
    list_targets = audience.build_successor_lookup(Relation.DEPENDS_ON)
    open_or_merged = {ItemState.OPEN, ItemState.MERGED}
    paths = find_cycles(
        pulls,
        lambda item: (target for target in list_targets(item) if audience.get_item_state(target) in open_or_merged),
    )
    for path in islice(paths, MAX_REPORTED_CYCLES):
        states = [audience.get_item_state(item) for item in path]
        if open_or_merged == {*states}:
            start = states.index(ItemState.MERGED)
            yield (*path[start:-1], *path[: start + 1])
