"""Asks arXiv and Crossref: one request at a time for each, in a thread, within their rate limits, with a cache."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from threading import Thread

from bot.config.research import ResearchSettings
from bot.orchestrator.runtime.library import (
    REQUEST_INTERVAL_SECONDS,
    Paper,
    PaperQuery,
    PaperService,
    ServiceUnavailable,
)
from bot.system.tasks import wait_for

CACHED = 500
DAY = 86_400
"""How many answers are kept, and for how many seconds."""
TRIES = 3
TIMEOUT = 30
"""The longest Retry-After that a query waits for, in seconds. With more, the service is unavailable until then."""


class Services:
    def __init__(
        self,
        settings: ResearchSettings,
        now: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
    ) -> None:
        self._settings = settings
        self._now = now
        self._sleep = sleep
        self._cache: dict[PaperQuery, tuple[float, tuple[Paper, ...]]] = {}
        self._turns = {service: asyncio.Lock() for service in PaperService}
        self._next = dict.fromkeys(PaperService, 0.0)

    async def ask(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Raises ServiceUnavailable or IdRefused. Failures are not cached."""
        async with self._turns[query.service]:
            now = self._now()
            self._cache = {key: kept for key, kept in self._cache.items() if kept[0] > now}
            if query not in self._cache:
                papers = await self._tried(query)
                if len(self._cache) >= CACHED:
                    del self._cache[next(iter(self._cache))]
                self._cache[query] = (now + DAY, papers)
            return self._cache[query][1]

    async def _tried(self, query: PaperQuery) -> tuple[Paper, ...]:
        service = query.service
        why = ""
        for attempt in range(TRIES):
            wait = self._next[service] - self._now()
            pause = REQUEST_INTERVAL_SECONDS[service]
            if wait > TIMEOUT:
                raise ServiceUnavailable(f"it asks to wait {wait:.0f} s")
            await self._sleep(max(0, wait))
            try:
                return await self._fetched(query)
            except ServiceUnavailable as away:
                why = str(away)
                pause = max(min(away.wait, DAY), pause * 2**attempt)
            finally:
                self._next[service] = self._now() + pause
        raise ServiceUnavailable(why)

    async def _fetched(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Fetch in a daemon thread: a pool's thread would delay the exit of the process."""
        answer: Future[tuple[Paper, ...]] = Future()
        answer.set_running_or_notify_cancel()

        def work() -> None:
            try:
                from bot.features.drafts.research.clients import fetch  # noqa: PLC0415 most replicas never need it

                answer.set_result(fetch(query, self._settings))
            except Exception as error:  # noqa: BLE001 raised where it is awaited
                answer.set_exception(error)

        Thread(target=work, name="research", daemon=True).start()
        try:  # the clients' timeouts do not end an answer that comes byte by byte
            return await wait_for(asyncio.wrap_future(answer), 2 * self._settings.timeout)
        except TimeoutError:
            raise ServiceUnavailable("no answer in time") from None
