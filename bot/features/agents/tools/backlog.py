"""Finds and ranks the issues that are ready for a caller.

Callers who see the same repositories share one cached board of issues.
"""

import asyncio
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import lru_cache
from heapq import nsmallest
from itertools import chain
from operator import itemgetter

from cachetools import FIFOCache

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.api.staleness import StalenessChecker
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.claims.barriers import AgentBarrier, BarrierChecker
from bot.features.agents.claims.offers import OFFERS, find_offer_end_reason
from bot.features.agents.claims.texts import render_rank_reasons
from bot.features.agents.tools.repairs import explain_repair_need, find_repairable_pull, list_issues_to_repair
from bot.features.agents.tools.screening import IssueScreener, summarise_barriers
from bot.features.agents.tools.waiting_calls import WaitingCalls
from bot.messaging.events.formats import format_timestamp
from bot.orchestrator.runtime.freshness import FreshnessTracker
from bot.record.payload import Payload
from bot.record.policy import AgentRules
from bot.runner_api import agent_tools as tools
from bot.state.feature_tables.claims import CLAIMS, has_given_back, list_issues_closed_by
from bot.state.feature_tables.holds import find_newly_answered_issues
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.model import State
from bot.text.skills import hash_label_as_skill
from bot.text.templates import Markdown
from bot.work.board import StatusBoard
from bot.work.changes import find_items_touched_by_log_entry
from bot.work.ranking import ItemFilter, ItemsByStatus, RankedItem, Ranker
from bot.work.reasons import TAKEN_STATUSES, WorkStatus
from bot.work.status import WorkModel

MAX_CACHED_BOARDS = 64
"""The maximum number of boards that are kept up to date."""
MAX_PENDING_BOARD_CHANGES = 20_000
"""A cached board is dropped if more than this many items have changed since anybody used it."""


class RankedBacklog:
    """The cached, ranked view of the open issues from which callers get their next work.

    Call :meth:`on_entry_folded` with each entry of the log.
    """

    def __init__(self, freshness: FreshnessTracker | None = None) -> None:
        self._boards = FIFOCache[frozenset[RepoId], StatusBoard](MAX_CACHED_BOARDS)
        self.waiting_calls = WaitingCalls()
        self.stale_work = StalenessChecker(freshness)
        if freshness is not None:
            freshness.listeners.append(self.waiting_calls.note_change)
        self.screening = IssueScreener()
        self._pending_claims = Counter[IssueId]()

    def sort_items(self, caller: Caller, plan: IssueId | None, selection: ItemFilter) -> ItemsByStatus:
        """Return the selected open items of ``plan``: the ready ones, the best first, and the others with their status.

        The result is valid for the current state only, so use it before the next ``await``.
        """
        return selection.filter_items(self._get_current_board(caller).get_items_by_status(plan), caller.state)

    def sort_and_screen_items(
        self, caller: Caller, plan: IssueId | None, selection: ItemFilter
    ) -> tuple[ItemsByStatus, dict[IssueId, AgentBarrier]]:
        """Return the items as :meth:`sort_items` does, but without the ready issues that the caller may not take.

        Those issues are returned separately, each with its barrier.
        """
        sorted_items = self.sort_items(caller, plan, selection)
        find_barrier = self.screening.build_barrier_finder(caller)
        ranks = sorted_items.ready if caller.state.policy.agent_rules != AgentRules() else ()
        barriers = {rank.item: barrier for rank in ranks if (barrier := find_barrier(rank.item))}
        if not barriers:
            return sorted_items, barriers
        allowed = [rank for rank in sorted_items.ready if rank.item not in barriers]
        return ItemsByStatus(allowed, sorted_items.others), barriers

    def list_repair_issues(self, caller: Caller, plan: IssueId | None, selection: ItemFilter) -> list[IssueId]:
        """Return the selected issues whose repair is the caller's turn, even if a barrier keeps it from taking them."""
        board = self._get_current_board(caller)
        items = (item for item in list_issues_to_repair(caller, board.work) if selection.matches(item, caller.state))
        return [item for item in items if self._is_in_scope(item, plan, board)]

    @staticmethod
    def _is_in_scope(item: IssueId, plan: IssueId | None, board: StatusBoard) -> bool:
        """Return whether ``item`` is work of ``plan``, or of the backlog. A person's pull request is on no board."""
        state = board.work.state
        open_items = board.get_items_by_status(plan).others
        if not is_persons_pull(item, state):
            return item in open_items
        return plan is None or any(part in open_items for part in (item, *list_issues_closed_by(item, state)))

    def get_work_view(self, caller: Caller) -> WorkModel:
        """Return the cached model of work for the repositories that the caller sees."""
        return self._get_current_board(caller).work

    def get_or_build_work(self, caller: Caller) -> WorkModel:
        """Return the caller's model of work: that of its board, which has read the links already, or else a new one."""
        return self.get_work_view(caller) if caller.sees in self._boards else caller.build_work_model()

    def find_best_issue(
        self,
        caller: Caller,
        plan: IssueId | None,
        selection: ItemFilter,
        skip: Callable[[IssueId], bool] = lambda _: False,
        runner_barriers: BarrierChecker | None = None,
    ) -> RankedItem | None:
        """Return the best issue for the caller that nobody else is claiming at this moment, or None.

        Repairs come first, then the issues with an answer or an offer for the caller, then the remaining
        issues, and last those with an answer or an offer for others.
        """
        state = caller.state
        name = str(caller.holder)
        offers = OFFERS.of(state)
        has_own_offers = any(offer.worker == name for offer in offers.values())
        best: tuple[int, RankedItem | None] = 2, None
        board = self._get_current_board(caller)
        find_barrier = self.screening.build_barrier_finder(caller, runner_barriers)
        items = board.get_items_by_status(plan)
        repairs = self.list_repair_issues(caller, plan, selection)
        answered, answered_for_others = find_newly_answered_issues(caller.holder, state, caller.ports.now())
        ranker = Ranker(board.work)
        ready = items.ready
        if selection.unblocked:
            ready = sorted((*ready, *map(ranker.rank_item, selection.unblocked)), key=RankedItem.get_sort_key)
        resumed = [rank for rank in ready if rank.item in answered] if answered else []
        for rank in chain(map(ranker.rank_item, repairs), resumed, ready):
            # Others who ask for the caller's own repair are refused, so it does not wait for them.
            is_being_claimed = rank.item in self._pending_claims and not (
                rank.item in repairs and rank.item in caller.list_own_claims()
            )
            was_given_back = has_given_back(caller.holder.agent, rank.item, state)
            if is_being_claimed or was_given_back or not selection.matches(rank.item, state):
                continue
            if skip(rank.item) or find_barrier(rank.item) or self.stale_work.is_stale(rank.item, board.work):
                continue
            if rank.item in answered_for_others:
                best = min(best, (1, rank), key=itemgetter(0))
                continue
            if rank.item in repairs or rank.item in answered:
                return rank
            offer = offers.get(rank.item)
            if (offer is None and not has_own_offers) or (offer is not None and offer.worker == name):
                return rank
            best = min(best, (offer is not None, rank), key=itemgetter(0))
        return best[1]

    def _get_current_board(self, caller: Caller) -> StatusBoard:
        """Return the board for the repositories that the caller sees, taken from the cache and brought up to date."""
        state = caller.state
        now = caller.ports.now()
        board = self._boards.pop(caller.sees, None) or StatusBoard(state, caller.sees, now)
        board.update_to_state(state, now)
        self._boards[caller.sees] = board
        return board

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Note which items a log entry may have changed.

        This also covers the calls that another member of the group has received.
        """
        self.waiting_calls.on_entry_folded(payload)
        if self._boards and (touched_items := [*find_items_touched_by_log_entry(before, payload)]):
            for sees, board in [*self._boards.items()]:
                board.touched_items.update(touched_items)
                if len(board.touched_items) > MAX_PENDING_BOARD_CHANGES:
                    self._boards.pop(sees, None)

    @contextmanager
    def mark_claim_pending(self, item: IssueId) -> Iterator[None]:
        """Mark ``item`` as being claimed for the duration of the block, so that other callers are offered the
        next item.

        This only saves refusals. The log alone decides who gets an item.
        """
        self._pending_claims[item] += 1
        try:
            yield
        finally:
            self._pending_claims[item] -= 1
            if not self._pending_claims[item]:
                del self._pending_claims[item]
                self.waiting_calls.wake()  # it may still be ready


async def list_ready_issues(backlog: RankedBacklog, caller: Caller, params: tools.Ready) -> tools.ReadyList:
    """Handle the tool ``ready``: list the issues that can start now, the best first, and those that are taken.

    The tool only reads, so it also answers from the data folder of a scan.
    """
    plan, selection = await resolve_scope(caller, params)
    staleness = backlog.stale_work.check_plan(caller, plan, selection.repos)
    candidates = backlog.sort_items(caller, plan, selection).ready
    await backlog.screening.prefetch_author_rights(caller, (rank.item for rank in candidates))
    (sorted_items, barriers) = backlog.sort_and_screen_items(caller, plan, selection)
    ready_items = [*sorted_items.ready]
    counts = sorted_items.count_by_status()
    if own_offers := {*list_open_offers(caller)}:
        ready_items.sort(key=lambda rank: rank.item not in own_offers)
    work = backlog.get_work_view(caller)
    taken_items = _list_first_taken_items(sorted_items, caller.state, params.limit)
    result: tools.ReadyList = {
        "ok": True,
        "taken": [caller.describe_status(item, work) for item in taken_items],
        "counts": counts,
        "ready": await asyncio.gather(*(describe_ranked_issue(caller, rank) for rank in ready_items[: params.limit])),
    }
    if barriers:
        result["skipped"], result["message"] = summarise_barriers(backlog.screening, caller, barriers)
    if staleness:
        result["stale"] = staleness.message
    return result


def _list_first_taken_items(items: ItemsByStatus, state: State, limit: int) -> list[IssueId]:
    """List up to ``limit`` of the taken ``items``, the claimed ones first."""
    claimed = nsmallest(limit, (item for item in CLAIMS.of(state) if items.others.get(item) in TAKEN_STATUSES))
    if len(claimed) == limit:
        return claimed
    first_taken = nsmallest(limit, items.list_with_status(*TAKEN_STATUSES))
    return [*dict.fromkeys(claimed + first_taken)][:limit]


async def resolve_scope(caller: Caller, params: tools.Ready | tools.Next) -> tuple[IssueId | None, ItemFilter]:
    """Return the plan, and the selection of repositories and labels, that the arguments ask for. Raises UserMistake."""
    repos = caller.works
    if params.repository:
        repos &= {await caller.access.resolve_repository(caller.grant, params.repository)}
    labels, excluded_labels = (
        tuple(map(hash_label_as_skill, label_names)) for label_names in (params.label, params.without_label)
    )
    selection = ItemFilter(None if repos == caller.sees else repos, labels, excluded_labels)
    return caller.resolve_item(params.plan) if params.plan else None, selection


async def describe_ranked_issue(caller: Caller, rank: RankedItem) -> ItemRow:
    """Return the row for a ready issue or a repair, with its title, its status and why it is next."""
    if pull := find_repairable_pull(caller, rank.item):
        repair: ItemRow = {"why": explain_repair_need(caller, pull), **caller.describe_status(rank.item)}
        return {**await caller.describe_item(rank.item), **repair}
    return {
        **await describe_item_with_offer(caller, rank.item),
        "why": _explain_rank(rank, caller.format_item_name(rank.plan) if rank.plan else Markdown()),
        "status": WorkStatus.READY.value,
        "reasons": [],
    }


@lru_cache(maxsize=256)  # Agents ask for the same first issues again and again.
def _explain_rank(rank: RankedItem, plan_name: Markdown) -> str:
    return str(render_rank_reasons(rank, lambda _: plan_name))


async def describe_item_with_offer(caller: Caller, item: IssueId) -> ItemRow:
    """Return the row for ``item`` with its title, and with its offer if it has one."""
    row = await caller.describe_item(item)
    if offer := OFFERS.of(caller.state).get(item):
        row |= {"offered_to": offer.worker, "offered_until": format_timestamp(offer.until)}
    return row


def list_open_offers(caller: Caller) -> list[IssueId]:
    """Return the issues that are offered to the caller and that it can take now."""
    state = caller.state
    work = caller.build_work_model()
    barriers = BarrierChecker(caller.holder, state)
    return sorted(
        item
        for item, offer in OFFERS.of(state).items()
        if offer.worker == str(caller.holder) and item.repo in caller.works
        if work.get_status(item) is WorkStatus.READY
        and not find_offer_end_reason(item, state)
        and not barriers.find_barrier(item)
    )
