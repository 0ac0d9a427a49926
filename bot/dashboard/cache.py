"""Computes the data of pages off the event loop, and keeps it for viewers who see the same repositories.

For a few seconds after a change, a large installation gets the last result at once, while the next one is computed. No
result is used after one of its texts was erased, or one of its items was removed.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Hashable
from dataclasses import dataclass, replace
from functools import partial
from time import monotonic, thread_time

import structlog

from bot.dashboard.page import Data, Parts, Viewer
from bot.dashboard.threads import Jobs, in_thread
from bot.dashboard.titles import Titles
from bot.features.awareness.open_work import UsualClosingDays, compute_usual_closing_days
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.vocabulary import Index, Instant, IssueId, TextId

log = structlog.get_logger()
LARGE = 2_000
"""With at least this many items, pages may lag behind the state."""
OLDEST = 60_000
"""Milliseconds after which a result is not used, even if the log has not grown: pages depend on the time."""
REST = 3
LEAST_REST = 1_500
"""A result is not renewed before ``REST`` times the CPU time that it took, nor before ``LEAST_REST`` milliseconds."""
RENEWAL = 2_500
"""Milliseconds allowed for a renewal. After a change, a result is used for this long plus its ``rest``."""
LONGEST_PAUSE = 1.5
"""A job that nobody waits for pauses for others, but only until this many seconds after its start."""
KEPT = 256
"""Results of each kind."""

Compute = Callable[[Viewer], Data]


@dataclass(frozen=True, slots=True)
class _Result:
    data: Data
    applied: Index
    at: Instant
    rest: float
    texts: set[TextId]
    items: list[IssueId]


@dataclass(eq=False, slots=True)
class _Slot:
    """``due``: the last request that the result was too old for."""

    result: _Result | None = None
    due: tuple[Viewer, Compute] | None = None
    renewing: asyncio.Task[None] | None = None


class Cache:
    """``renewals`` counts the results that were replaced in the background: open pages must look again."""

    def __init__(self, parts: Parts) -> None:
        self._parts = parts
        self._titles = parts.kept(Titles)
        self._slots: defaultdict[str, dict[Hashable, _Slot]] = defaultdict(dict)
        self._jobs = Jobs[_Result](at_once=2)
        self._turn = asyncio.Lock()
        self._oldest = Index(0)
        self._habits: tuple[Instant, UsualClosingDays] | None = None
        self.renewals = 0

    async def get(self, name: Hashable, viewer: Viewer, compute: Compute, kind: str = "") -> Data:
        """``compute`` may depend on ``name`` and on the viewer's audience alone. Do not change what is returned.

        A result evicts only others of its ``kind``.
        """
        state = viewer.audience.state
        slots = self._slots[kind]
        key = (
            name,
            frozenset(state.repositories),
            frozenset(state.include_unreachable_repos().repositories),
        )
        slots[key] = slot = slots.pop(key, None) or _Slot()
        if len(slots) > KEPT:
            slots.pop(next(iter(slots))).due = None
        while (result := slot.result) is None or not self._usable(result, viewer):
            slot.due = None
            result = await self._jobs.run(slot, partial(self._compute, slot, viewer, compute))
            if result.applied >= state.applied and not self._erased(result):
                return result.data
        if result.applied < state.applied or self._parts.now() - result.at > OLDEST / 2:
            slot.due = viewer, compute
            if slot.renewing is None or slot.renewing.done():
                slot.renewing = asyncio.create_task(self._renew(slot, result))
        return result.data

    def catch_up(self) -> None:
        """No later page lacks what is in the log now. Whoever has just acted expects to see the effect."""
        self._oldest = self._parts.state.applied

    def _usable(self, result: _Result, viewer: Viewer) -> bool:
        state = self._parts.state
        return (
            0 <= self._parts.now() - result.at < OLDEST
            and (result.applied >= viewer.audience.state.applied or self._may_lag(result))
            and all(item in state.items for item in result.items)
            and not self._erased(result)
        )

    def _may_lag(self, result: _Result) -> bool:
        if len(self._parts.state.items) < LARGE or result.applied < self._oldest:
            return False
        lacks_since = get_entry_time(self._parts.ledger, Index(result.applied + 1))
        return abs(self._parts.now() - lacks_since) < result.rest + RENEWAL

    def _erased(self, result: _Result) -> bool:
        erased = result.texts - self._parts.ledger.texts(result.texts).keys()
        self._titles.forget(erased)
        return bool(erased)

    async def _compute(self, slot: _Slot, viewer: Viewer, compute: Compute) -> _Result:
        texts: dict[TextId, str | None] = {}
        deadline = monotonic() + LONGEST_PAUSE

        def words(text: TextId) -> str | None:
            self._jobs.give_way(slot, deadline)
            if text not in texts:
                texts[text] = self._titles.known(text) or viewer.audience.words(text)
            return texts[text]

        audience = replace(viewer.audience, words=words, titled=set())
        state = audience.state
        at = audience.now or self._parts.now()
        reader = replace(viewer, audience=audience, habits=await self._shared_habits())
        data, took = await in_thread(_timed, compute, reader)
        read = {text for text, content in texts.items() if content is not None}
        items = [item for item in audience.titled if item in state.items]
        result = _Result(
            data=data,
            applied=state.applied,
            at=at,
            rest=max(LEAST_REST, REST * took),
            texts=read,
            items=items,
        )
        if slot.result is None or slot.result.applied <= state.applied:
            slot.result = result
        return result

    async def _shared_habits(self) -> UsualClosingDays | None:
        """They sum up a year, and take longer than the rest of a plan's page. So they may be as old as a result."""
        state = self._parts.state
        now = self._parts.now()
        if len(state.items) < LARGE:
            return None
        if self._habits is None or not 0 <= now - self._habits[0] < OLDEST:
            self._habits = now, await in_thread(compute_usual_closing_days, state, now)
        return self._habits[1]

    async def _renew(self, slot: _Slot, old: _Result) -> None:
        await asyncio.sleep((old.rest - max(0, self._parts.now() - old.at)) / 1000)
        async with self._turn:  # leaves a thread for those who wait for their page
            due = slot.due
            slot.due = None
            if due is None:
                return
            try:
                await self._jobs.run(slot, partial(self._compute, slot, *due), ahead=True)
            except Exception:
                slot.result = None  # the next request shows the error
                log.exception("a page could not be renewed")
            self.renewals += 1


def _timed(compute: Compute, viewer: Viewer) -> tuple[Data, float]:
    """With the milliseconds of CPU that it took."""
    start = thread_time()
    return compute(viewer), 1000 * (thread_time() - start)
