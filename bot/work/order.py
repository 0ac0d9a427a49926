"""The order of ready work, and open items sorted by their status."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cache
from itertools import islice

from bot.frozen import dataclass
from bot.record.snapshots import USUAL_PRIORITY, ItemSnapshot
from bot.state.cycles import components
from bot.state.feature_tables.claims import marked
from bot.state.feature_tables.plans import DIGESTS
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, ItemKind, ItemState, RepoId
from bot.work.changes import TABLES
from bot.work.graph import reached
from bot.work.plan import scope
from bot.work.reasons import TAKEN, Status
from bot.work.references import find_items_with_references
from bot.work.status import Work, is_workable

COUNTED = 100
"""The cap on the count of items that wait for one item."""
IDLE_DAYS = 365


@dataclass(frozen=True, slots=True)
class Ranked:
    """``frees``: how many open items it blocks, transitively. ``path``: the length of its longest path to a master
    issue, ``plan``. ``priority``: its own, or a higher one inherited from an item that waits for it. ``idle``: it had
    no activity for a year.
    """

    item: IssueId
    frees: int
    path: int
    plan: IssueId | None
    priority: int
    created: Instant
    idle: bool = False

    def urgency(self) -> tuple[int, ...]:
        """The sort key, without age."""
        return self.priority > 0, -self.frees, -self.path, self.priority

    def order(self) -> tuple[int, ...]:
        return *self.urgency(), self.idle, self.created, self.item.repo, self.item.number


@dataclass(frozen=True, slots=True)
class Sorted:
    """Open items: the ``ready`` ones, the best first, and the ``others`` with their status."""

    ready: Sequence[Ranked]
    others: Mapping[IssueId, Status]

    def having(self, *statuses: Status) -> list[IssueId]:
        return [item for item, status in self.others.items() if status in statuses]

    def counts(self) -> dict[str, int]:
        """As replies and tools show them; ``on_hold`` only if there are any."""
        statuses = [*self.others.values()]
        held = statuses.count(Status.ON_HOLD)
        return {
            "ready": len(self.ready),
            "taken": sum(map(statuses.count, TAKEN)),
            "blocked": statuses.count(Status.BLOCKED),
            **({"on_hold": held} if held else {}),
        }


@dataclass(frozen=True, slots=True)
class Selection:
    """The items in ``repos`` that have all ``labels`` and none of those ``without``; labels are digests."""

    repos: Collection[RepoId] | None = None
    labels: tuple[str, ...] = ()
    without: tuple[str, ...] = ()
    only: IssueId | None = None
    """If set, no other item is selected."""
    unblocked: tuple[IssueId, ...] = ()
    """Blocked issues that a runner may take, since they can begin in a joint run."""

    def has(self, item: IssueId, state: State) -> bool:
        if self.only not in (None, item):
            return False
        if self.repos is not None and item.repo not in self.repos:
            return False
        if not self.labels and not self.without:
            return True
        marks = marked(item, state).marks
        own = {*marks.labels, *marks.skills}
        return own.issuperset(self.labels) and own.isdisjoint(self.without)

    def of(self, found: Sorted, state: State) -> Sorted:
        if self == Selection():
            return found
        ready = [one for one in found.ready if self.has(one.item, state)]
        return Sorted(
            ready, {one: its for one, its in found.others.items() if self.has(one, state)}
        )


_Way = tuple[int, IssueId]
"""The distance to a master issue, and that issue."""


class Ranker:
    """Urgency propagates from an item to its work and its dependencies. Paths within a cycle do not count."""

    def __init__(self, work: Work) -> None:
        self._work = work
        dependents = self._dependents = cache(work.dependents)
        self._later = cache(lambda item: (*dependents(item), *work.served(item)))
        self._numbered: dict[IssueId, int] = {}
        self._passed: dict[IssueId, tuple[int, _Way | None]] = {}

    def ranked(self, item: IssueId) -> Ranked:
        state = self._work.state
        frees = 0
        priority = marked(item, state).marks.priority
        way = None
        if item in state.links_of:
            for group in components((item,), self._later, self._numbered):
                self._pass_on(group)
            passed, way = self._passed[item]
            priority = passed if passed < USUAL_PRIORITY else priority
            frees = len([*islice(reached(item, self._dependents), COUNTED)])
        idle = self._work.idle_days(item) > IDLE_DAYS
        path, plan = way or (0, None)
        return Ranked(
            item=item,
            frees=frees,
            path=path,
            plan=plan,
            priority=priority,
            created=state.items[item].created_at,
            idle=idle,
        )

    def _pass_on(self, group: list[IssueId]) -> None:
        work = self._work
        propagated = self._passed
        inherited_by_item = {
            item: [propagated[waiting] for waiting in self._later(item) if waiting in propagated]
            for item in group
        }
        own_priorities = (marked(item, work.state).marks.priority for item in group)
        inherited_priorities = (
            priority for urgencies in inherited_by_item.values() for priority, _ in urgencies
        )
        top_priority = min([*own_priorities, *inherited_priorities])
        for item, urgencies in inherited_by_item.items():
            paths = [(path[0] + 1, path[1]) for _, path in urgencies if path]
            own_path = (0, item) if item in work.masters else None
            propagated[item] = top_priority, max(paths, default=own_path)


def is_backlog(item: IssueId, work: Work) -> bool:
    """Whether ``item`` is listed when no plan is named: an open issue, but no master issue or digest thread."""
    special = item in work.masters or item in DIGESTS.of(work.state)
    return not special and is_workable(item, work.state) and work.sees(item.repo)


def open_items(work: Work, plan: IssueId | None = None) -> Iterable[IssueId]:
    """The open items of ``plan``; without a plan, the whole backlog."""
    if plan is not None:
        return scope(plan, work)
    return (one for one in work.state.items if is_backlog(one, work))


def may_have(status: Status, items: Iterable[ItemSnapshot], work: Work) -> Iterable[ItemSnapshot]:
    """``items`` without most of those that lack ``status``. It is much faster than to ask for the status of each."""
    state = work.state
    states = {
        Status.DONE: (ItemState.CLOSED, ItemState.MERGED),
        Status.DROPPED: (ItemState.CLOSED,),
        Status.IN_REVIEW: (ItemState.OPEN, ItemState.MERGED),
    }.get(status, (ItemState.OPEN,))
    items = (one for one in items if one.state in states)
    if status in (Status.DONE, Status.READY):
        return items
    if status is Status.BLOCKED:
        stating = find_items_with_references(state)
        linked = state.with_out_of_reach().links_of
        return (item for item in items if item.id in linked or item.id in stating)
    # Without links and rows in these tables, an issue in a usual repository is ready or done.
    special = {*state.links_of, *work.masters}.union(*(table.of(state) for table in TABLES))
    homes = state.repositories.items()
    usual = {repo for repo, one in homes if one.installation and not one.snapshot.archived}
    issue = ItemKind.ISSUE
    return (
        one
        for one in items
        if one.kind is not issue or one.id in special or one.id.repo not in usual
    )


def sort_out(items: Iterable[IssueId], work: Work) -> Sorted:
    ranker = Ranker(work)
    statuses = {one: work.status(one) for one in items}
    ready = [ranker.ranked(one) for one, status in statuses.items() if status is Status.READY]
    for one in ready:
        del statuses[one.item]
    return Sorted(sorted(ready, key=Ranked.order), statuses)
