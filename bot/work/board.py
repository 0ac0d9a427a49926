"""The open issues of one viewer by status, updated incrementally."""

from bisect import bisect_left, insort
from collections.abc import Collection, Iterable
from functools import partial
from operator import is_

from bot.state.model import State
from bot.vocabulary import DAY, Instant, IssueId, RepoId
from bot.work.changes import affected, changed, setting, shape
from bot.work.order import Ranked, Ranker, Sorted, is_backlog, open_items, sort_out
from bot.work.plan import scope
from bot.work.reasons import Status
from bot.work.status import Work

PLANS = 64
"""The number of plans whose open items are cached."""


class Board:
    """To update the board, add the items that each new entry touches to ``touched``, then call :meth:`advance`."""

    def __init__(self, state: State, sees: Collection[RepoId], now: Instant) -> None:
        self.touched = set[IssueId]()
        self._sees = sees
        self._fill(Work(state, sees.__contains__, now))

    def advance(self, state: State, now: Instant) -> None:
        before = self.work
        if state is before.state and now // DAY == before.today:
            return
        work = Work(state, self._sees.__contains__, now)
        touched = self.touched
        self.touched = set()
        if work.today != before.today or not all(map(is_, setting(state), setting(before.state))):
            self._fill(work)
        elif seeds := changed(touched, before.state, state):
            work.reuse(before, (item for item, spreads in seeds.items() if spreads))
            self._update(affected(seeds, partial(shape, work=before), work), work)

    def sorted(self, plan: IssueId | None = None) -> Sorted:
        """What :func:`sort_out` gives for the same items. It is valid until the next :meth:`advance`."""
        if plan is None:
            return Sorted(self._ready, self._others)
        if plan not in self._sorted:
            self._sorted[plan] = self._sort_plan(plan)
        return self._sorted[plan]

    def _sort_plan(self, plan: IssueId) -> Sorted:
        if plan not in self._scopes:
            if len(self._scopes) >= PLANS:
                self._scopes.clear()
                self._sorted.clear()
            self._scopes[plan] = scope(plan, self.work)
        items = self._scopes[plan]
        ready = sorted((self._ranks[one] for one in items if one in self._ranks), key=Ranked.order)
        others = (one for one in items if one not in self._ranks)
        return Sorted(
            ready, {one: self._others.get(one) or self.work.status(one) for one in others}
        )

    def _fill(self, work: Work) -> None:
        found = sort_out(open_items(work), work)
        self.work = work
        self._ready = [*found.ready]
        self._others = {**found.others}
        self._ranks = {one.item: one for one in found.ready}
        self._scopes: dict[IssueId, set[IssueId]] = {}
        self._sorted: dict[IssueId, Sorted] = {}

    def _update(self, found: dict[IssueId, bool], work: Work) -> None:
        self._sorted.clear()
        reshaped = [item for item, differs in found.items() if differs]
        if reshaped:
            self._scopes.clear()
        ranker = Ranker(work)
        for item in {*found, *_earlier(reshaped, self.work), *_earlier(reshaped, work)}:
            self._others.pop(item, None)
            if (old := self._ranks.pop(item, None)) is not None:
                del self._ready[bisect_left(self._ready, old.order(), key=Ranked.order)]
            if not is_backlog(item, work):
                continue
            if (status := work.status(item)) is Status.READY:
                self._ranks[item] = ranker.ranked(item)
                insort(self._ready, self._ranks[item], key=Ranked.order)
            else:
                self._others[item] = status
        self.work = work


def _earlier(items: Iterable[IssueId], work: Work) -> set[IssueId]:
    """All items that ``items`` wait for, transitively. Their ranks depend on ``items``."""
    found = set[IssueId]()
    ahead = [*items]
    while ahead:
        new = {*work.awaited(ahead.pop())} - found
        found |= new
        ahead += new
    return found
