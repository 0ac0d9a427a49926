"""Sends server-sent events that tell an open page the version of its data.

A change that the page's viewer cannot see causes no event.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from itertools import count

import structlog
from starlette.responses import StreamingResponse
from starlette.types import Receive, Scope, Send

from bot.api.connection import STREAMING_SCOPE_KEY
from bot.basics.errors import Outage, UserMistake
from bot.dashboard.cache import PageCache
from bot.dashboard.page import BotParts
from bot.system.tasks import wait_for
from bot.webhooks.client_limits import ClientQuota, get_client_address

TICK_SECONDS = 1.0
"""The time between two checks of whether the log has changed."""
TICKS_PER_FORCED_CHECK = 16
"""After this many ticks the data is read anyway, since rights, presence and queues change without the log."""
VERSION_CHECK_GAP_SECONDS = 0.1
"""The time between the starts of two version checks, across all streams. No check waits for another to end."""
STREAM_QUOTA = ClientQuota(in_all=128, by_address=32)
GONE_VERSION = "gone"
"""The version of a page that its viewer may not see any more."""
FetchVersion = Callable[[], Awaitable[str]]


@dataclass(eq=False, slots=True)
class _StreamUse:
    """One open stream, as ``STREAM_QUOTA`` counts it."""

    address: str
    size: int = 1


class LiveUpdates:
    """Produces the event streams of all open pages, and paces their version checks."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._pacing_lock = asyncio.Lock()
        self.closed = asyncio.Event()
        self.open_streams: set[_StreamUse] = set()

    async def stream_versions(self, fetch_version: FetchVersion) -> AsyncIterator[str]:
        """Yield an event whenever the page's version changes, until the page is gone, a check fails or the
        dashboard closes.
        """
        sent_version = ""
        seen_changes = None
        cache = self._parts.get_shared(PageCache)
        for tick in count():
            if is_check_due := tick % TICKS_PER_FORCED_CHECK == 0:
                yield ":\n\n"  # proxies close silent connections
            report_count = self._parts.reports.change_count + self._parts.job_board.activity_count
            changes = (self._parts.state.applied_index, report_count, cache.refresh_count)
            if is_check_due or changes != seen_changes:
                seen_changes = changes
                if (version := await self._fetch_version_paced(fetch_version)) is None:
                    return
                if version != sent_version:
                    yield f"data: {version}\n\n"
                sent_version = version
            if sent_version == GONE_VERSION or await self._wait_for_close():
                return

    async def _fetch_version_paced(self, fetch_version: FetchVersion) -> str | None:
        """Wait for a turn, then return the page's version. Return ``GONE_VERSION`` if it is refused, and None
        after an error.
        """
        await self._pacing_lock.acquire()
        asyncio.get_running_loop().call_later(VERSION_CHECK_GAP_SECONDS, self._pacing_lock.release)
        try:
            return await fetch_version()
        except UserMistake:
            return GONE_VERSION
        except Exception as error:  # noqa: BLE001 the browser connects again
            if not isinstance(error, Outage):
                structlog.get_logger().exception("dashboard: a bug in a page")
            return None

    async def _wait_for_close(self) -> bool:
        """Wait for up to one tick, and tell whether the dashboard was closed."""
        try:
            return await wait_for(self.closed.wait(), TICK_SECONDS)
        except TimeoutError:
            return False


class LiveUpdateResponse(StreamingResponse):
    """The streaming response that sends the version events of one open page.

    The constructor raises Outage if too many streams are open. Streams do not count against the connection
    limit of other requests.
    """

    def __init__(self, live: LiveUpdates, fetch_version: FetchVersion, scope: Scope) -> None:
        self._open_streams = live.open_streams
        self._use = _StreamUse(get_client_address(scope["client"], scope["server"]))
        if STREAM_QUOTA.find_uses_over_limit(self._use, {self._use, *live.open_streams}):
            raise Outage("too many pages are open")
        super().__init__(live.stream_versions(fetch_version), 200, {"x-accel-buffering": "no"}, "text/event-stream")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        scope[STREAMING_SCOPE_KEY] = True
        self._open_streams.add(self._use)
        try:
            await super().__call__(scope, receive, send)
        finally:
            self._open_streams.remove(self._use)
