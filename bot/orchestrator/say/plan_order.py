"""In which order open pull requests can merge, and where that stops, as far as the readers may know it. Pure."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import partial
from graphlib import CycleError, TopologicalSorter
from itertools import islice
from typing import Any

from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import Dependency, findings, needs
from bot.state.cycles import ItemPath, find_cycles
from bot.vocabulary import IssueId, ItemKind, ItemState, Relation
from bot.work.graph import find_reachable
from bot.work.status import Work

CYCLES = 10
"""The most cycles that are reported. Each takes a search; further ones show once these are gone."""
Rank = Callable[[IssueId], Any]


@dataclass(frozen=True, slots=True)
class Step:
    """An open item and its dependencies. ``unread``: how many dependencies in its description name nothing.

    ``first``: its prerequisites: all that a pull request waits for, or the pull requests that close an issue.
    """

    item: IssueId
    waits: tuple[Dependency, ...]
    unread: int
    first: tuple[IssueId, ...]


@dataclass(frozen=True, slots=True)
class MergeOrder:
    """``free``: the pull requests that can merge, in order. ``stopped``: the others, with what stops them.

    ``circles``: the cycles among the stopped. ``halves``: cycles that are partly merged.
    """

    free: tuple[Step, ...]
    stopped: tuple[Step, ...]
    circles: tuple[ItemPath, ...]
    halves: tuple[ItemPath, ...]


def merge_order(item: IssueId, audience: Audience) -> MergeOrder:
    """The order for a pull request's dependencies and dependents, or for the pull requests that work on an issue.

    Their own dependencies are always included.
    """
    work = audience.work
    onward = _later if is_pull(item, audience) else list_below
    return order_of([item, *find_reachable(item, partial(onward, work=work))], audience)


def order_of(
    items: Iterable[IssueId], audience: Audience, rank: Rank = lambda item: item
) -> MergeOrder:
    """The order for ``items`` and their dependencies. ``rank`` sorts those that can merge at the same time."""
    steps = _steps(items, audience)
    done = dict.fromkeys(_done(steps, audience, rank))
    left = steps.keys() - done.keys()
    stopped = [
        replace(step, waits=tuple(wait for wait in step.waits if wait.item not in done))
        for one, step in sorted(steps.items())
        if one in left and is_pull(one, audience)
    ]
    free = tuple(steps[one] for one in done if is_pull(one, audience))
    stopped.sort(key=lambda step: _only_behind(step, audience))
    cycles = find_cycles(left, lambda one: left.intersection(steps[one].first))
    pulls = filter(lambda one: is_pull(one, audience), steps)
    return MergeOrder(
        free=free,
        stopped=tuple(stopped),
        circles=tuple(islice(cycles, CYCLES)),
        halves=tuple(_halves(pulls, audience)),
    )


def is_pull(item: IssueId, audience: Audience) -> bool:
    known = audience.state.items.get(item)
    return known is not None and known.kind is ItemKind.PULL_REQUEST


def list_below(item: IssueId, work: Work) -> Iterator[IssueId]:
    """The work of ``item``, the pull requests that its entries cite, and those that close it."""
    yield from (*work.find_work_items(item), *work.get_neighbours(item).closed_by)
    cited = (one for entry in work.list_entries(item) for one in entry.cites)
    known = (work.state.items.get(one) for one in cited if one in work.get_neighbours(item).named)
    yield from (one.id for one in known if one and one.is_open_pull)


def _later(item: IssueId, work: Work) -> Iterator[IssueId]:
    """What waits for ``item``. A pull request also waits for what blocks the issues that it closes."""
    yield from work.get_neighbours(item).closes
    for one in {*work.find_stated_dependents(item), *work.list_blocked_items(item)}:
        yield from (one, *work.get_neighbours(one).closed_by)


def _steps(starts: Iterable[IssueId], audience: Audience) -> dict[IssueId, Step]:
    """The open ones of ``starts``, and the open items that they depend on."""
    steps: dict[IssueId, Step] = {}
    ahead = [*starts]
    while ahead:
        one = ahead.pop()
        if one not in steps and audience.open(one):
            step = _step(one, audience)
            steps[one] = step
            ahead += (*step.first, *(wait.item for wait in step.waits))
    return steps


def _step(item: IssueId, audience: Audience) -> Step:
    state = audience.state
    work = audience.work
    waits = tuple(one for one in needs(item, audience) if not one.done and not one.waived)
    if not is_pull(item, audience):
        closers = work.get_neighbours(item).closed_by
        return Step(item, waits, 0, tuple(one for one in closers if audience.open(one)))
    # a short name such as #12 means an item of the repository where it was written
    home = replace(audience, where=state.repositories[item.repo].snapshot)
    misread = findings(item, home, {one.item for one in needs(item, home)}).misread
    return Step(item, waits, len(misread), tuple(wait.item for wait in waits))


def _done(steps: dict[IssueId, Step], audience: Audience, rank: Rank) -> Iterator[IssueId]:
    """The items that can be finished, in topological order."""
    sorter = TopologicalSorter({one: step.first for one, step in steps.items()})
    with suppress(CycleError):  # it sorts what is in no cycle all the same
        sorter.prepare()
    while ready := sorter.get_ready():
        for one in sorted(filter(steps.__contains__, ready), key=rank):
            step = steps[one]
            if not step.unread and (step.first or is_pull(one, audience)):
                sorter.done(one)
                yield one


def _only_behind(step: Step, audience: Audience) -> bool:
    """Whether only other open pull requests stop ``step``."""
    return not step.unread and all(
        wait.state is ItemState.OPEN and is_pull(wait.item, audience) for wait in step.waits
    )


def _halves(pulls: Iterable[IssueId], audience: Audience) -> Iterator[ItemPath]:
    """The partly merged cycles, each starting at a merged item."""
    onward = audience.onward(Relation.DEPENDS_ON)
    both = {ItemState.OPEN, ItemState.MERGED}
    paths = find_cycles(
        pulls, lambda one: (to for to in onward(one) if audience.state_of(to) in both)
    )
    for path in islice(paths, CYCLES):
        states = [audience.state_of(one) for one in path]
        if both == {*states}:
            start = states.index(ItemState.MERGED)
            yield (*path[start:-1], *path[: start + 1])
