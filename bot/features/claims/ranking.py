"""The issues that nothing blocks, the best first. Pure; what is hidden from the asker changes nothing."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from itertools import islice

from bot.frozen import dataclass
from bot.record.link import Link
from bot.state.claims import marked, taken
from bot.state.events import state_of
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, Relation, RepoId

COUNTED = 100
"""Of the items that wait for one, so many are counted."""
IDLE = 365 * DAY

_SOURCE_IS_FIRST = {Relation.DEPENDS_ON: False, Relation.COORDINATES: False, Relation.PART_OF: True}

Edges = Mapping[IssueId, Sequence[IssueId]]


@dataclass(frozen=True, slots=True)
class Ranked:
    """``frees``: the open items that depend on it, also through others. ``path``: the steps of its longest way to a
    master issue, which is ``plan``. ``idle``: nothing happened in it for a year.
    """

    item: IssueId
    frees: int
    path: int
    plan: IssueId | None
    priority: int
    created: Instant
    idle: bool = False

    def urgency(self) -> tuple[object, ...]:
        """The order without age."""
        return self.priority > 0, -self.frees, -self.path, self.priority

    def order(self) -> tuple[object, ...]:
        return *self.urgency(), self.idle, self.created, self.item


@dataclass(frozen=True, slots=True)
class Ranking:
    """``startable`` includes issues that somebody has taken. ``blocked``: all other open ones."""

    startable: Sequence[Ranked]
    blocked: Sequence[IssueId]

    def within(self, repos: Collection[RepoId]) -> "Ranking":
        return Ranking(
            [one for one in self.startable if one.item.repo in repos],
            [one for one in self.blocked if one.repo in repos],
        )

    def ready(self, state: State) -> list[Ranked]:
        """What can start and nobody has taken."""
        return [one for one in self.startable if taken(one.item, state) is None]


def is_work(item: IssueId, state: State) -> bool:
    """Whether it is an open issue in which people can work, and of which ecos hears."""
    known, home = state.items.get(item), state.repositories.get(item.repo)
    if known is None or home is None or home.installation is None or home.snapshot.archived:
        return False
    return known.kind is ItemKind.ISSUE and known.state is ItemState.OPEN


def awaited(item: IssueId, state: State, seen: Collection[RepoId]) -> list[IssueId]:
    """The open blockers and parts of ``item``."""
    edges = (_edge(link, state, seen) for link in state.links_of.get(item, ()))
    return sorted({edge[0] for edge in edges if edge and edge[1] == item})


def served(item: IssueId, state: State, seen: Collection[RepoId]) -> list[IssueId]:
    """The open items that wait for ``item``, as a blocker or as a part."""
    edges = (_edge(link, state, seen) for link in state.links_of.get(item, ()))
    return sorted({edge[1] for edge in edges if edge and edge[0] == item})


def ranking(state: State, seen: Collection[RepoId], plan: IssueId | None = None) -> Ranking:
    """For somebody who sees these repositories. With a ``plan``, only what that waits for, also through others."""
    before, dependants = (defaultdict[IssueId, list[IssueId]](list) for _ in range(2))
    for link in state.links:
        if edge := _edge(link, state, seen):
            before[edge[1]].append(edge[0])
            if link.relation is Relation.DEPENDS_ON:
                dependants[edge[0]].append(edge[1])
    plans = masters(state)
    paths = _paths(before, plans)
    scope = state.items if plan is None else reached(plan, lambda one: before.get(one, ()))
    work = [one for one in scope if one.repo in seen and one not in plans and is_work(one, state)]

    def ranked(item: IssueId) -> Ranked:
        waiting = reached(item, lambda one: dependants.get(one, ())) if item in dependants else ()
        frees, (path, master) = len([*islice(waiting, COUNTED)]), paths.get(item, (0, None))
        priority = marked(item, state).marks.priority
        known = state.items[item]
        idle = known.updated_at < state.recorded_at - IDLE
        return Ranked(item, frees, path, master, priority, known.created_at, idle)

    startable = sorted((ranked(one) for one in work if one not in before), key=Ranked.order)
    return Ranking(startable, sorted(one for one in work if one in before))


def reached(start: IssueId, onward: Callable[[IssueId], Sequence[IssueId]]) -> Iterator[IssueId]:
    """Each item once, the nearest first."""
    found, queue = {start}, [start]
    for item in queue:
        for one in onward(item):
            if one not in found:
                found.add(one)
                queue.append(one)
                yield one


def ends(link: Link) -> tuple[IssueId, IssueId] | None:
    """What must be done first and what waits for it, if ``link`` orders work."""
    forward = _SOURCE_IS_FIRST.get(link.relation)
    if forward is None:
        return None
    return (link.source, link.target) if forward else (link.target, link.source)


def _edge(link: Link, state: State, seen: Collection[RepoId]) -> tuple[IssueId, IssueId] | None:
    """The open item that must be done first, and the open one that waits for it."""
    edge, source, target = ends(link), link.source, link.target
    if edge is None or source.repo not in seen or target.repo not in seen:
        return None
    both_open = state_of(state, source) is state_of(state, target) is ItemState.OPEN
    return edge if both_open and state.links[link].confirmed else None


def _paths(before: Edges, plans: frozenset[IssueId]) -> dict[IssueId, tuple[int, IssueId]]:
    """For each item, the longest way to a master issue. Ways through a circle do not count."""
    left = Counter(one for items in before.values() for one in items)
    paths = {plan: (0, plan) for plan in plans}
    todo = [item for item in before if not left[item]]
    while todo:
        item = todo.pop()
        for one in before.get(item, ()):
            if item in paths:
                way = paths[item][0] + 1, paths[item][1]
                paths[one] = max(way, paths.get(one, way))
            left[one] -= 1
            if not left[one]:
                todo.append(one)
    return paths
