"""Computes the data of pages off the event loop, and caches it for viewers who see the same repositories.

After a change, a large installation gets the last result at once while the next one is computed, for at most a
minute. No result is used after one of its texts was erased, or one of its items was removed.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Hashable
from copy import replace
from dataclasses import dataclass
from functools import partial
from time import monotonic, thread_time
from typing import cast

import structlog
from cachetools import FIFOCache

from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.threads import SharedTasks, run_in_thread
from bot.dashboard.titles import TitleCache
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.awareness.open_work import UsualClosingDays, compute_usual_closing_days
from bot.orchestrator.runtime.recovery import get_entry_time

log = structlog.get_logger()
LARGE_INSTALLATION_ITEMS = 2_000
"""With at least this many items, pages may lag behind the state."""
MAX_RESULT_AGE_MS = 60_000
"""A result of this age is not used any more, even if the log has not grown, because pages depend on the time."""
COOLDOWN_CPU_FACTOR = 3
"""A result is not refreshed before this multiple of the CPU time that it took has passed."""
MIN_COOLDOWN_MS = 1_500
"""A result is not refreshed before this time has passed, however quickly it was computed."""
REFRESH_ALLOWANCE_MS = 2_500
"""An outdated result whose refresh nobody has asked for is used for this long plus its cooldown."""
MAX_YIELD_SECONDS = 1.5
"""A task that nobody waits for pauses for others, but only until this many seconds after its start."""
MAX_RESULTS_PER_KIND = 256
"""The most results of one kind that the cache holds."""

ComputePageData = Callable[[Viewer], object]


@dataclass(frozen=True, slots=True)
class _CachedResult:
    """The computed data of a page, with all that is needed to tell whether it is still valid."""

    data: object
    applied: Index
    """The last log entry that the data reflects."""
    at: Instant
    """The time that the data reflects."""
    finished_at: Instant
    cooldown_ms: float
    """For how long after ``finished_at`` the result is not refreshed."""
    texts: set[TextId]
    """The texts that were read to compute the data."""
    items: list[IssueId]
    """The items whose titles were used for the data."""
    live: LiveFacts
    """What the bot knew about runners, which changes without a log entry."""


@dataclass(eq=False, slots=True)
class _CacheSlot:
    """The cached result for one key, and the state of its background refresh."""

    result: _CachedResult | None = None
    due: tuple[Viewer, ComputePageData] | None = None
    """The last request for which the result was too old."""
    renewing: asyncio.Task[None] | None = None

    @property
    def is_renewing(self) -> bool:
        return self.renewing is not None and not self.renewing.done()


class PageCache:
    """Caches the data of pages, and refreshes outdated results in the background."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._titles = parts.get_shared(TitleCache)
        self._slots: defaultdict[str, FIFOCache[Hashable, _CacheSlot]] = defaultdict(
            lambda: FIFOCache(MAX_RESULTS_PER_KIND)
        )
        self._shared_tasks = SharedTasks[_CachedResult](max_concurrent=2)
        self._refresh_lock = asyncio.Lock()
        self._min_applied_index = Index(0)
        self._habits: tuple[Instant, UsualClosingDays] | None = None
        self.refresh_count = 0
        """The number of results that were replaced in the background. When it changes, open pages must check
        their data again.
        """

    async def get_or_compute[Computed](
        self, name: Hashable, viewer: Viewer, compute: Callable[[Viewer], Computed], kind: str = ""
    ) -> Computed:
        """Return the cached page data for ``name`` and the viewer's repositories, or compute it in a thread.

        ``compute`` may depend only on ``name`` and on the viewer's audience and live facts. Callers must not change
        what is returned. A result evicts only other results of its ``kind``. Within a kind, a name always stands for
        the same computation, and so for one type.
        """
        state = viewer.audience.state
        slots = self._slots[kind]
        key = (name, frozenset(state.repositories), frozenset(state.include_unreachable_repos().repositories))
        slot = slots.pop(key, None) or _CacheSlot()
        if len(slots) == slots.maxsize:
            _, dropped_slot = slots.popitem()
            dropped_slot.due = None
        slots[key] = slot
        while (result := slot.result) is None or not self._is_usable(result, slot, viewer):
            slot.due = None
            result = await self._shared_tasks.run(slot, partial(self._compute_and_store, slot, viewer, compute))
            if result.applied >= state.applied_index and not self._has_erased_text(result):
                return cast("Computed", result.data)
        if result.applied < state.applied_index or self._parts.now() - result.at > MAX_RESULT_AGE_MS / 2:
            slot.due = viewer, compute
            if not slot.is_renewing:
                slot.renewing = asyncio.create_task(self._refresh_in_background(slot, result))
        return cast("Computed", result.data)

    def require_current_state(self) -> None:
        """Make sure that every later page reflects all that is in the log now.

        Whoever has just acted expects to see the effect.
        """
        self._min_applied_index = self._parts.state.applied_index

    def _is_usable(self, result: _CachedResult, slot: _CacheSlot, viewer: Viewer) -> bool:
        state = self._parts.state
        return (
            0 <= self._parts.now() - result.at < MAX_RESULT_AGE_MS
            and (result.applied >= viewer.audience.state.applied_index or self._may_serve_stale(result, slot))
            and result.live == viewer.live
            and all(item in state.items for item in result.items)
            and not self._has_erased_text(result)
        )

    def _may_serve_stale(self, result: _CachedResult, slot: _CacheSlot) -> bool:
        """Tell whether ``result`` may still be served although the log has grown since it was computed."""
        if len(self._parts.state.items) < LARGE_INSTALLATION_ITEMS or result.applied < self._min_applied_index:
            return False
        if slot.is_renewing:
            return True  # On a busy machine every refresh is late, so every visitor would wait.
        changed_at = get_entry_time(self._parts.ledger, Index(result.applied + 1))
        stale_since = max(changed_at, result.finished_at)
        return abs(self._parts.now() - stale_since) < result.cooldown_ms + REFRESH_ALLOWANCE_MS

    def _has_erased_text(self, result: _CachedResult) -> bool:
        """Tell whether a text that ``result`` used has been erased, and remove such texts from the title cache."""
        erased = result.texts - self._parts.ledger.get_texts(result.texts).keys()
        self._titles.forget(erased)
        return bool(erased)

    async def _compute_and_store(self, slot: _CacheSlot, viewer: Viewer, compute: ComputePageData) -> _CachedResult:
        """Run ``compute`` in a thread and record the texts and items that it uses. Store the result unless
        ``slot`` has a newer one.
        """
        texts: dict[TextId, str | None] = {}
        deadline = monotonic() + MAX_YIELD_SECONDS

        def read_text(text: TextId) -> str | None:
            self._shared_tasks.yield_to_awaited_tasks(slot, deadline)
            if text not in texts:
                texts[text] = self._titles.get_cached(text) or viewer.audience.words(text)
            return texts[text]

        audience = replace(viewer.audience, words=read_text, titled=set())
        state = audience.state
        computed_at = audience.now or self._parts.now()
        tracked_viewer = replace(viewer, audience=audience, habits=await self._get_shared_habits())
        data, cpu_ms = await run_in_thread(_compute_with_cpu_time, compute, tracked_viewer)
        texts_read = {text for text, content in texts.items() if content is not None}
        items = [item for item in audience.titled if item in state.items]
        result = _CachedResult(
            data=data,
            applied=state.applied_index,
            at=computed_at,
            finished_at=self._parts.now(),
            cooldown_ms=max(MIN_COOLDOWN_MS, COOLDOWN_CPU_FACTOR * cpu_ms),
            texts=texts_read,
            items=items,
            live=viewer.live,
        )
        if slot.result is None or slot.result.applied <= state.applied_index:
            slot.result = result
        return result

    async def _get_shared_habits(self) -> UsualClosingDays | None:
        """Return the cached habits of all repositories, or None in a small installation.

        Habits sum up a year, and take longer to compute than the rest of a plan's page. So they may be as old
        as a cached result.
        """
        state = self._parts.state
        now = self._parts.now()
        if len(state.items) < LARGE_INSTALLATION_ITEMS:
            return None
        if self._habits is None or not 0 <= now - self._habits[0] < MAX_RESULT_AGE_MS:
            self._habits = now, await run_in_thread(compute_usual_closing_days, state, now)
        return self._habits[1]

    async def _refresh_in_background(self, slot: _CacheSlot, old_result: _CachedResult) -> None:
        """Wait for the cooldown of ``old_result``, then recompute the result of ``slot`` if a request still
        needs that.
        """
        await asyncio.sleep((old_result.cooldown_ms - max(0, self._parts.now() - old_result.finished_at)) / 1000)
        async with self._refresh_lock:  # leaves a thread for those who wait for their page
            pending_request = slot.due
            slot.due = None
            if pending_request is None:
                return
            try:
                await self._shared_tasks.run(
                    slot, partial(self._compute_and_store, slot, *pending_request), in_background=True
                )
            except Exception:
                slot.result = None  # the next request shows the error
                log.exception("a page could not be renewed")
            self.refresh_count += 1


def _compute_with_cpu_time(compute: ComputePageData, viewer: Viewer) -> tuple[object, float]:
    """Run ``compute``, and return its data with the milliseconds of CPU time that it took."""
    start = thread_time()
    return compute(viewer), 1000 * (thread_time() - start)
