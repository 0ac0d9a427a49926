"""What is ready for a caller. Callers who see the same repositories share one board."""

import asyncio
from collections import Counter, deque
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from heapq import nsmallest
from itertools import chain
from operator import itemgetter

from bot.api.arguments import ItemRow
from bot.api.caller import Caller
from bot.api.staleness import StaleWork
from bot.features.claims.barriers import Barrier, Barriers
from bot.features.claims.facts import ClaimEnded, ItemClaimed, LapsesCleared
from bot.features.claims.repairs.facts import RepairNoted
from bot.features.claims.teams.offers import OFFERS, obstacle
from bot.features.claims.texts import why
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.repairs import repairable, repairs_for, why_repair
from bot.features.claims.tools.screening import Screening, explained
from bot.features.claims.tools.waiting import WaitingCalls
from bot.messaging.events.formats import timestamp
from bot.orchestrator.runtime.freshness import Freshness
from bot.record.payload import Decided, Payload
from bot.record.policy import AgentRules
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, list_issues_closed_by
from bot.state.feature_tables.holds import find_newly_answered_issues
from bot.state.feature_tables.repairs import get_repair_state
from bot.state.model import State
from bot.text.skills import label_digest
from bot.vocabulary import IssueId, RepoId
from bot.work.board import StatusBoard
from bot.work.changes import find_touched_items
from bot.work.order import ItemFilter, ItemsByStatus, RankedItem, Ranker
from bot.work.reasons import TAKEN_STATUSES, Status
from bot.work.status import Work

KEPT = 64
"""Boards that are kept up to date."""
BEHIND = 20_000
"""A board that nobody asked while so many items changed is dropped."""
RELEASED = 50
"""So many of the issues that an agent gave back are not offered to it again: until it claims them, a person
deals with them, or ecos restarts."""


class Backlog:
    """Call :meth:`folded` with each entry of the log."""

    def __init__(self, freshness: Freshness | None = None) -> None:
        self._boards: dict[frozenset[RepoId], StatusBoard] = {}
        self.waiting = WaitingCalls()
        self.stale = StaleWork(freshness)
        if freshness is not None:
            freshness.listeners.append(self.waiting.note_change)
        self.screening = Screening()
        self._asked = Counter[IssueId]()
        self._released: dict[str, deque[IssueId]] = {}

    def sorted(self, caller: Caller, plan: IssueId | None, wanted: ItemFilter) -> ItemsByStatus:
        """Use it before the next ``await``."""
        return wanted.filter_items(self._board(caller).get_items_by_status(plan), caller.state)

    def screened(
        self, caller: Caller, plan: IssueId | None, wanted: ItemFilter
    ) -> tuple[ItemsByStatus, dict[IssueId, Barrier]]:
        """Like :meth:`sorted`, but the ready issues that the caller may not take are apart."""
        backlog = self.sorted(caller, plan, wanted)
        barrier = self.screening.known(caller)
        ranks = backlog.ready if caller.state.policy.agent_rules != AgentRules() else ()
        barriers = {rank.item: its for rank in ranks if (its := barrier(rank.item))}
        if not barriers:
            return backlog, barriers
        allowed = [rank for rank in backlog.ready if rank.item not in barriers]
        return ItemsByStatus(allowed, backlog.others), barriers

    def repairs(self, caller: Caller, plan: IssueId | None, wanted: ItemFilter) -> list[IssueId]:
        """The issues whose repair is the caller's turn, whether or not it may take them."""
        board = self._board(caller)
        items = (
            item for item in repairs_for(caller, board.work) if wanted.matches(item, caller.state)
        )
        return [item for item in items if item in board.get_items_by_status(plan).others]

    def work(self, caller: Caller) -> Work:
        return self._board(caller).work

    def best(
        self,
        caller: Caller,
        plan: IssueId | None,
        wanted: ItemFilter,
        skip: Callable[[IssueId], bool] = lambda _: False,
        of_runner: Barriers | None = None,
    ) -> RankedItem | None:
        """The first that nobody is asking for: repairs, the caller's answers and offers, the rest, those of others."""
        state = caller.state
        name = str(caller.holder)
        skipped = {*self.released(caller.holder.agent)}
        offers = OFFERS.of(state)
        own = any(one.worker == name for one in offers.values())
        best: tuple[int, RankedItem | None] = 2, None
        board = self._board(caller)
        barrier = self.screening.known(caller, of_runner)
        items = board.get_items_by_status(plan)
        repairs = self.repairs(caller, plan, wanted)
        answered, others = find_newly_answered_issues(caller.holder, state, caller.ports.now())
        ranker = Ranker(board.work)
        ready = items.ready
        if wanted.unblocked:
            ready = sorted(
                (*ready, *map(ranker.rank_item, wanted.unblocked)), key=RankedItem.get_sort_key
            )
        resumed = [rank for rank in ready if rank.item in answered] if answered else []
        for rank in chain(map(ranker.rank_item, repairs), resumed, ready):
            # Others who ask for the caller's own repair are refused, so it does not wait for them.
            asked = rank.item in self._asked and not (
                rank.item in repairs and rank.item in caller.claims()
            )
            if asked or rank.item in skipped or not wanted.matches(rank.item, state):
                continue
            if skip(rank.item) or barrier(rank.item) or self.stale.is_stale(rank.item, board.work):
                continue
            if rank.item in others:
                best = min(best, (1, rank), key=itemgetter(0))
                continue
            if rank.item in repairs or rank.item in answered:
                return rank
            offer = offers.get(rank.item)
            if (offer is None and not own) or (offer is not None and offer.worker == name):
                return rank
            best = min(best, (offer is not None, rank), key=itemgetter(0))
        return best[1]

    def _board(self, caller: Caller) -> StatusBoard:
        state = caller.state
        now = caller.ports.now()
        board = self._boards.pop(caller.sees, None) or StatusBoard(state, caller.sees, now)
        if len(self._boards) >= KEPT:
            del self._boards[next(iter(self._boards))]
        board.advance_to(state, now)
        self._boards[caller.sees] = board
        return board

    def released(self, agent: str) -> Collection[IssueId]:
        return self._released.get(agent, ())

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Note what may have changed, and what agents give back, at whichever member."""
        self.waiting.folded(payload)
        if self._boards and (named := [*find_touched_items(before, payload)]):
            for sees, board in [*self._boards.items()]:
                board.touched_items.update(named)
                if len(board.touched_items) > BEHIND:
                    del self._boards[sees]
        if not isinstance(payload, Decided):
            return
        for fact in payload.facts:
            if isinstance(fact, ClaimEnded) and fact.given_back:
                claim = CLAIMS.of(before).get(fact.item)
                ended = fact.item not in CLAIMS.of(after)
                if claim and ended and claim.holder.agent and claim.holder != TERMINAL_HOLDER:
                    items = self._released.setdefault(claim.holder.agent, deque(maxlen=RELEASED))
                    items.append(fact.item)
            elif isinstance(fact, LapsesCleared):
                self._forget(fact.item, *self._released)
            elif isinstance(fact, RepairNoted) and _has_new_request(fact, before):
                for item in list_issues_closed_by(fact.item, after):
                    self._forget(item, *self._released)
            elif isinstance(fact, ItemClaimed):
                self._forget(fact.item, fact.holder.agent)

    def _forget(self, item: IssueId, *agents: str) -> None:
        for agent in agents:
            while item in self.released(agent):
                self._released[agent].remove(item)

    @contextmanager
    def asking(self, item: IssueId) -> Iterator[None]:
        """Others are offered the next item meanwhile. That saves refusals; the log alone decides who gets one."""
        self._asked[item] += 1
        try:
            yield
        finally:
            self._asked[item] -= 1
            if not self._asked[item]:
                del self._asked[item]
                self.waiting.wake()  # it may still be ready


def _has_new_request(noted: RepairNoted, before: State) -> bool:
    earlier = {request.key for request in get_repair_state(noted.item, before).requests}
    return bool(noted.repair and {request.key for request in noted.repair.requests} - earlier)


async def ready(backlog: Backlog, caller: Caller, asked: tools.Ready) -> tools.ReadyList:
    """It only reads, so it also answers from the data folder of a scan."""
    plan, wanted = await scope(caller, asked)
    staleness = backlog.stale.check_plan(caller, plan, wanted.repos)
    candidates = backlog.sorted(caller, plan, wanted).ready
    await backlog.screening.learn(caller, (rank.item for rank in candidates))
    (found, barriers) = backlog.screened(caller, plan, wanted)
    claims = CLAIMS.of(caller.state)
    free = [*found.ready]
    counts = found.count_by_status()
    if own := {*offers_to(caller)}:
        free.sort(key=lambda one: one.item not in own)
    work = backlog.work(caller)
    held = nsmallest(
        asked.limit,
        found.list_with_status(*TAKEN_STATUSES),
        key=lambda one: (one not in claims, one),
    )
    listed: tools.ReadyList = {
        "ok": True,
        "taken": [caller.status(one, work) for one in held],
        "counts": counts,
        "ready": await asyncio.gather(*(described(caller, rank) for rank in free[: asked.limit])),
    }
    if barriers:
        listed["skipped"], listed["message"] = explained(backlog.screening, caller, barriers)
    if staleness:
        listed["stale"] = staleness.message
    return listed


async def scope(
    caller: Caller, asked: tools.Ready | tools.Next
) -> tuple[IssueId | None, ItemFilter]:
    """The plan, repositories and labels that are asked for. Raises UserMistake."""
    repos = caller.works
    if asked.repository:
        repos &= {await caller.access.repository(caller.grant, asked.repository)}
    labels, without = (tuple(map(label_digest, one)) for one in (asked.label, asked.without_label))
    wanted = ItemFilter(None if repos == caller.sees else repos, labels, without)
    return caller.item(asked.plan) if asked.plan else None, wanted


async def described(caller: Caller, rank: RankedItem) -> ItemRow:
    if pull := repairable(caller, rank.item):
        repair: ItemRow = {"why": why_repair(caller, pull), **caller.status(rank.item)}
        return {**await caller.titled(rank.item), **repair}
    return {
        **await offered(caller, rank.item),
        "why": str(why(rank, caller.name)),
        "status": Status.READY.value,
        "reasons": [],
    }


async def offered(caller: Caller, item: IssueId) -> ItemRow:
    """The item with its title, and with its offer if it has one."""
    row = await caller.titled(item)
    if offer := OFFERS.of(caller.state).get(item):
        row |= {"offered_to": offer.worker, "offered_until": timestamp(offer.until)}
    return row


def offers_to(caller: Caller) -> list[IssueId]:
    """Those that it can take now."""
    state = caller.state
    work = caller.work()
    barriers = Barriers(caller.holder, state)
    return sorted(
        item
        for item, offer in OFFERS.of(state).items()
        if offer.worker == str(caller.holder) and item.repo in caller.works
        if work.get_status(item) is Status.READY
        and not obstacle(item, state)
        and not barriers.at(item)
    )
