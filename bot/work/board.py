"""Keeps the open issues that one viewer sees grouped by status, and updates the groups incrementally."""

from bisect import bisect_left, insort
from collections.abc import Collection, Iterable
from functools import partial
from operator import is_

from bot.basics.vocabulary import DAY, Instant, IssueId, RepoId
from bot.state.model import State
from bot.work.changes import (
    compute_graph_fingerprint,
    find_affected_items,
    find_changed_items,
    get_state_parts_affecting_all_items,
)
from bot.work.plan import find_remaining_items
from bot.work.ranking import ItemsByStatus, RankedItem, Ranker, find_open_items, group_by_status, is_in_backlog
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel

MAX_CACHED_PLANS = 64
"""The maximum number of plans whose open items are cached."""


class StatusBoard:
    """A cache of one viewer's open issues, grouped by status, with the ready ones ranked.

    To update the board, add the items that each new log entry touches to ``touched_items``, then call
    :meth:`update_to_state`.
    """

    work: WorkModel
    """The model of work for the state of the last update."""

    def __init__(self, state: State, visible_repos: Collection[RepoId], now: Instant) -> None:
        self.touched_items = set[IssueId]()
        self._visible_repos = visible_repos
        self._rebuild(WorkModel(state, visible_repos.__contains__, now))

    def update_to_state(self, state: State, now: Instant) -> None:
        """Bring the board up to date with ``state`` and the day of ``now``.

        Only the affected items are recomputed, unless the day or an input that concerns every item has
        changed.
        """
        previous_work = self.work
        if state is previous_work.state and now // DAY == previous_work.today:
            return
        work = WorkModel(state, self._visible_repos.__contains__, now)
        touched_items = self.touched_items
        self.touched_items = set()
        if work.today != previous_work.today or not all(
            map(
                is_,
                get_state_parts_affecting_all_items(state),
                get_state_parts_affecting_all_items(previous_work.state),
                strict=False,
            )
        ):
            self._rebuild(work)
        elif changed_items := find_changed_items(touched_items, previous_work.state, state):
            work.take_over_neighbour_cache(
                previous_work, (item for item, affects_others in changed_items.items() if affects_others)
            )
            self._update_items(
                find_affected_items(changed_items, partial(compute_graph_fingerprint, work=previous_work), work), work
            )
        else:  # No status has changed, but the users of ``work`` also read other tables of its state.
            work.take_over_neighbour_cache(previous_work, ())
            self.work = work

    def get_items_by_status(self, plan: IssueId | None = None) -> ItemsByStatus:
        """Return the open items of ``plan``, or the whole backlog, grouped by status.

        The result equals that of :func:`group_by_status` for the same items. It is valid until the next
        :meth:`update_to_state`.
        """
        if plan is None:
            return ItemsByStatus(self._ready_items, self._other_statuses)
        if plan not in self._groups_by_plan:
            self._groups_by_plan[plan] = self._group_plan_items(plan)
        return self._groups_by_plan[plan]

    def _group_plan_items(self, plan: IssueId) -> ItemsByStatus:
        """Group the open items of ``plan`` by status, reusing the board's ranks and statuses."""
        if plan not in self._open_items_by_plan:
            if len(self._open_items_by_plan) >= MAX_CACHED_PLANS:
                self._open_items_by_plan.clear()
                self._groups_by_plan.clear()
            self._open_items_by_plan[plan] = find_remaining_items(plan, self.work)
        items = self._open_items_by_plan[plan]
        ready = sorted((self._ranks[item] for item in items if item in self._ranks), key=RankedItem.get_sort_key)
        others = (item for item in items if item not in self._ranks)
        return ItemsByStatus(
            ready, {item: self._other_statuses.get(item) or self.work.get_status(item) for item in others}
        )

    def _rebuild(self, work: WorkModel) -> None:
        """Recompute the status and rank of every item from ``work``, and clear the caches of plans."""
        groups = group_by_status(find_open_items(work), work)
        self.work = work
        self._ready_items = [*groups.ready]
        self._other_statuses = {**groups.others}
        self._ranks = {rank.item: rank for rank in groups.ready}
        self._open_items_by_plan: dict[IssueId, set[IssueId]] = {}
        self._groups_by_plan: dict[IssueId, ItemsByStatus] = {}

    def _update_items(self, affected_items: dict[IssueId, bool], work: WorkModel) -> None:
        """Recompute the status and rank of ``affected_items``, and of the items whose rank depends on them."""
        self._groups_by_plan.clear()
        restructured_items = [item for item, fingerprint_differs in affected_items.items() if fingerprint_differs]
        if restructured_items:
            self._open_items_by_plan.clear()
        ranker = Ranker(work)
        for item in {
            *affected_items,
            *_find_prerequisites(restructured_items, self.work),
            *_find_prerequisites(restructured_items, work),
        }:
            self._other_statuses.pop(item, None)
            if (old_rank := self._ranks.pop(item, None)) is not None:
                del self._ready_items[
                    bisect_left(self._ready_items, old_rank.get_sort_key(), key=RankedItem.get_sort_key)
                ]
            if not is_in_backlog(item, work):
                continue
            if (status := work.get_status(item)) is WorkStatus.READY:
                self._ranks[item] = ranker.rank_item(item)
                insort(self._ready_items, self._ranks[item], key=RankedItem.get_sort_key)
            else:
                self._other_statuses[item] = status
        self.work = work


def _find_prerequisites(items: Iterable[IssueId], work: WorkModel) -> set[IssueId]:
    """Return all items that ``items`` wait for, directly or indirectly. Their ranks depend on ``items``."""
    prerequisites = set[IssueId]()
    to_visit = [*items]
    while to_visit:
        new_items = {*work.list_awaited_items(to_visit.pop())} - prerequisites
        prerequisites |= new_items
        to_visit += new_items
    return prerequisites
