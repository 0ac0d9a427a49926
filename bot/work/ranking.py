"""Ranks the items that are ready to start, and groups open items by their status."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cache
from itertools import islice

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, RepoId
from bot.record.snapshots import DEFAULT_PRIORITY, ItemSnapshot
from bot.state.cycles import find_strongly_connected_components
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.model import State
from bot.work.changes import WORK_MODEL_TABLES
from bot.work.endings import is_open_by_revert
from bot.work.graph import find_reachable
from bot.work.plan import find_remaining_items
from bot.work.reasons import TAKEN_STATUSES, WorkStatus
from bot.work.references import find_items_whose_texts_state_blockers
from bot.work.status import WorkModel, is_open_issue_in_served_repo

MAX_COUNTED_DEPENDENTS = 100
"""When the items that wait for one item are counted, counting stops at this number."""
IDLE_AFTER_DAYS = 365
"""An item ranks as idle once it has had no activity for more than this many days."""


class RankedItem(Record):
    """A ready item with the figures that decide how soon it should be started."""

    item: IssueId
    frees: int
    """The number of open items that the item blocks, directly or indirectly."""
    path: int
    """The length of the item's longest path to a master issue."""
    plan: IssueId | None
    """The master issue at the end of that longest path, if there is one."""
    priority: int
    """The item's own priority, or a higher one that it inherits from an item that waits for it. 0 is the highest."""
    created: Instant
    idle: bool = False
    """Whether the item has had no activity for a year."""

    def get_urgency_key(self) -> tuple[int, ...]:
        """Return the part of the sort key that ignores the item's age. More urgent items have smaller keys."""
        return self.priority > 0, -self.frees, -self.path, self.priority

    def get_sort_key(self) -> tuple[int, ...]:
        """Return the key that sorts items by urgency, then active before idle, then the oldest first."""
        return *self.get_urgency_key(), self.idle, self.created, self.item.repo, self.item.number


class ItemsByStatus(Record):
    """Open items, divided into the ranked ready ones and all others."""

    ready: Sequence[RankedItem]
    """The ready items, the best one to start first."""
    others: Mapping[IssueId, WorkStatus]
    """The items that are not ready, each with its status."""

    def list_with_status(self, *statuses: WorkStatus) -> list[IssueId]:
        """List the items that are not ready and have one of ``statuses``."""
        return [item for item, status in self.others.items() if status in statuses]

    def count_by_status(self) -> dict[str, int]:
        """Return the numbers of ready, taken and blocked items, as replies and tools show them.

        The key ``on_hold`` is present only if any item is on hold.
        """
        statuses = [*self.others.values()]
        on_hold_count = statuses.count(WorkStatus.ON_HOLD)
        return {
            "ready": len(self.ready),
            "taken": sum(map(statuses.count, TAKEN_STATUSES)),
            "blocked": statuses.count(WorkStatus.BLOCKED),
            **({"on_hold": on_hold_count} if on_hold_count else {}),
        }


class ItemFilter(Record):
    """A filter that selects items by repository and labels."""

    repos: Collection[RepoId] | None = None
    """The repositories in which an item must be, or None for any repository."""
    labels: tuple[str, ...] = ()
    """The digests of the labels that an item must all have."""
    without: tuple[str, ...] = ()
    """The digests of the labels that an item must not have."""
    only: IssueId | None = None
    """If this is set, no item other than this one is selected."""
    unblocked: tuple[IssueId, ...] = ()
    """Blocked issues that a runner may take, since they can begin in a shared run."""

    def matches(self, item: IssueId, state: State) -> bool:
        """Return whether ``item`` passes the filter."""
        if self.only not in (None, item):
            return False
        if self.repos is not None and item.repo not in self.repos:
            return False
        if not self.labels and not self.without:
            return True
        marks = get_stored_marks(item, state).marks
        item_labels = {*marks.labels, *marks.skills}
        return item_labels.issuperset(self.labels) and item_labels.isdisjoint(self.without)

    def filter_items(self, groups: ItemsByStatus, state: State) -> ItemsByStatus:
        """Return ``groups`` with only the items that pass the filter."""
        if self == ItemFilter():
            return groups
        ready = [rank for rank in groups.ready if self.matches(rank.item, state)]
        return ItemsByStatus(
            ready, {item: status for item, status in groups.others.items() if self.matches(item, state)}
        )


_PathToMaster = tuple[int, IssueId]
"""The distance to a master issue, and that issue."""


class Ranker:
    """Computes the ranks of ready items.

    Urgency propagates from an item to its work and to its dependencies. Paths within a cycle do not count.
    """

    def __init__(self, work: WorkModel) -> None:
        self._work = work
        dependents = self._list_blocked_items = cache(work.list_items_blocked_by)
        self._list_waiting_items = cache(lambda item: (*dependents(item), *work.list_open_containing_items(item)))
        self._low_links: dict[IssueId, int] = {}
        self._propagated_urgency: dict[IssueId, tuple[int, _PathToMaster | None]] = {}

    def rank_item(self, item: IssueId) -> RankedItem:
        """Return ``item`` with the figures that decide its rank."""
        state = self._work.state
        blocked_count = 0
        priority = get_stored_marks(item, state).marks.priority
        path_to_master = None
        if item in state.links_of:
            for component in find_strongly_connected_components((item,), self._list_waiting_items, self._low_links):
                self._propagate_urgency(component)
            inherited_priority, path_to_master = self._propagated_urgency[item]
            priority = inherited_priority if inherited_priority < DEFAULT_PRIORITY else priority
            blocked_count = len([*islice(find_reachable(item, self._list_blocked_items), MAX_COUNTED_DEPENDENTS)])
        idle = self._work.count_idle_days(item) > IDLE_AFTER_DAYS
        path, plan = path_to_master or (0, None)
        return RankedItem(
            item=item,
            frees=blocked_count,
            path=path,
            plan=plan,
            priority=priority,
            created=state.items[item].created_at,
            idle=idle,
        )

    def _propagate_urgency(self, component: list[IssueId]) -> None:
        """Store the priority and the longest path to a master issue for each item of a strongly connected component.

        Both are derived from the items that wait for the component, which must have been handled before.
        """
        work = self._work
        propagated = self._propagated_urgency
        inherited_by_item = {
            item: [propagated[waiting] for waiting in self._list_waiting_items(item) if waiting in propagated]
            for item in component
        }
        own_priorities = (get_stored_marks(item, work.state).marks.priority for item in component)
        inherited_priorities = (priority for urgencies in inherited_by_item.values() for priority, _ in urgencies)
        top_priority = min([*own_priorities, *inherited_priorities])
        for item, urgencies in inherited_by_item.items():
            paths = [(path[0] + 1, path[1]) for _, path in urgencies if path]
            own_path = (0, item) if item in work.masters else None
            propagated[item] = top_priority, max(paths, default=own_path)


def is_in_backlog(item: IssueId, work: WorkModel) -> bool:
    """Return whether ``item`` is listed as work when no plan is named.

    That is so for a visible, workable issue that is neither a master issue nor the thread of a digest.
    """
    is_special = item in work.masters or item in DIGEST_DUE_TIMES.of(work.state)
    return not is_special and is_open_issue_in_served_repo(item, work.state) and work.sees(item.repo)


def find_open_items(work: WorkModel, plan: IssueId | None = None) -> Iterable[IssueId]:
    """Return the open items of ``plan``, or the whole backlog if no plan is given."""
    if plan is not None:
        return find_remaining_items(plan, work)
    return (item for item in work.state.items if is_in_backlog(item, work))


def prefilter_by_status(status: WorkStatus, items: Iterable[ItemSnapshot], work: WorkModel) -> Iterable[ItemSnapshot]:
    """Return ``items`` without most of those that cannot have ``status``.

    This is much faster than computing the status of each item, but the result may still contain items with
    another status.
    """
    state = work.state
    possible_states = {
        WorkStatus.DONE: (ItemState.CLOSED, ItemState.MERGED),
        WorkStatus.DROPPED: (ItemState.CLOSED, ItemState.MERGED),
        WorkStatus.IN_REVIEW: (ItemState.OPEN, ItemState.MERGED),
    }.get(status, (ItemState.OPEN,))
    may_be_reverted = status is WorkStatus.ON_HOLD
    items = (
        item
        for item in items
        if item.state in possible_states or (may_be_reverted and is_open_by_revert(item.id, state))
    )
    if status in (WorkStatus.DONE, WorkStatus.READY):
        return items
    if status is WorkStatus.BLOCKED:
        items_with_references = find_items_whose_texts_state_blockers(state)
        linked = state.include_unreachable_repos().links_of
        return (item for item in items if item.id in linked or item.id in items_with_references)
    # Without links and rows in these tables, an issue in a usual repository is ready or done.
    special_items = {*state.links_of, *work.masters}.union(*(table.of(state) for table in WORK_MODEL_TABLES))
    repositories = state.repositories.items()
    usual_repos = {
        repo for repo, repository in repositories if repository.installation and not repository.snapshot.archived
    }
    issue_kind = ItemKind.ISSUE
    return (
        item
        for item in items
        if item.kind is not issue_kind or item.id in special_items or item.id.repo not in usual_repos
    )


def group_by_status(items: Iterable[IssueId], work: WorkModel) -> ItemsByStatus:
    """Compute the status of each of ``items``, and rank those that are ready."""
    ranker = Ranker(work)
    statuses = {item: work.get_status(item) for item in items}
    ready = [ranker.rank_item(item) for item, status in statuses.items() if status is WorkStatus.READY]
    for rank in ready:
        del statuses[rank.item]
    return ItemsByStatus(sorted(ready, key=RankedItem.get_sort_key), statuses)
