"""Server-sent events that tell an open page the version of its data. What its viewer cannot see causes no event."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from itertools import count

import structlog
from starlette.responses import StreamingResponse
from starlette.types import Receive, Scope, Send

from bot.api.connection import STREAMS
from bot.dashboard.cache import Cache
from bot.dashboard.page import Parts
from bot.errors import Outage, UserMistake
from bot.system.tasks import wait_for
from bot.webhooks.client_limits import Quota, get_client_address

TICK = 1.0
"""Seconds between two looks at the log."""
ROUND = 16
"""Ticks after which the data is read anyway: rights, presence and queues change without the log."""
PAUSE = 0.1
"""Seconds between the starts of two looks, of all streams together. None waits for another to end."""
ROOM = Quota(in_all=128, by_address=32)
GONE = "gone"
"""The version of a page that its viewer may not see any more."""
Look = Callable[[], Awaitable[str]]


@dataclass(eq=False, slots=True)
class _Use:
    address: str
    size: int = 1


class Live:
    def __init__(self, parts: Parts) -> None:
        self._parts = parts
        self._turn = asyncio.Lock()
        self.closed = asyncio.Event()
        self.uses: set[_Use] = set()

    async def events(self, look: Look) -> AsyncIterator[str]:
        sent = ""
        seen = None
        cache = self._parts.kept(Cache)
        for tick in count():
            if due := tick % ROUND == 0:
                yield ":\n\n"  # proxies close silent connections
            changes = self._parts.state.applied, self._parts.reports.change_count, cache.renewals
            if due or changes != seen:
                seen = changes
                if (version := await self._look(look)) is None:
                    return
                if version != sent:
                    yield f"data: {version}\n\n"
                sent = version
            if sent == GONE or await self._closes():
                return

    async def _look(self, look: Look) -> str | None:
        await self._turn.acquire()
        asyncio.get_running_loop().call_later(PAUSE, self._turn.release)
        try:
            return await look()
        except UserMistake:
            return GONE
        except Exception as error:  # noqa: BLE001 the browser connects again
            if not isinstance(error, Outage):
                structlog.get_logger().exception("dashboard: a bug in a page")
            return None

    async def _closes(self) -> bool:
        try:
            return await wait_for(self.closed.wait(), TICK)
        except TimeoutError:
            return False


class Stream(StreamingResponse):
    """Raises Outage if too many are open. They take no room from other requests."""

    def __init__(self, live: Live, look: Look, scope: Scope) -> None:
        self._uses = live.uses
        self._use = _Use(get_client_address(scope["client"], scope["server"]))
        if ROOM.find_uses_over_limit(self._use, {self._use, *live.uses}):
            raise Outage("too many pages are open")
        super().__init__(live.events(look), 200, {"x-accel-buffering": "no"}, "text/event-stream")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        scope[STREAMS] = True
        self._uses.add(self._use)
        try:
            await super().__call__(scope, receive, send)
        finally:
            self._uses.remove(self._use)
