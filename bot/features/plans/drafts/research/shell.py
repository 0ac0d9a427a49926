"""Asks arXiv and Crossref: one request at a time for each, in a thread, within their rate limits, with a cache."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from threading import Thread

from cachetools import TTLCache

from bot.basics.backoff import compute_backoff
from bot.config.research import ResearchSettings
from bot.features.plans.drafts.research.clients import fetch_papers
from bot.orchestrator.runtime.paper_library import (
    REQUEST_INTERVAL_SECONDS,
    Paper,
    PaperQuery,
    PaperService,
    ServiceUnavailable,
)
from bot.system.tasks import wait_for

MAX_CACHED_ANSWERS = 500
"""The maximum number of answers in the cache."""
SECONDS_PER_DAY = 86_400
"""An answer stays in the cache for this long, and no pause between requests is longer."""
MAX_ATTEMPTS = 3
MAX_RETRY_WAIT_SECONDS = 30
"""The longest Retry-After that a query waits for. With a longer one, the service is unavailable until then."""


class PaperServices:
    """Sends queries to arXiv and Crossref, with a cache, rate limits and retries."""

    def __init__(
        self,
        settings: ResearchSettings,
        now: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], Awaitable[None]] = asyncio.sleep,
    ) -> None:
        self._settings = settings
        self._now = now
        self._sleep = sleep
        self._cache = TTLCache[PaperQuery, tuple[Paper, ...]](MAX_CACHED_ANSWERS, SECONDS_PER_DAY, now)
        self._locks = {service: asyncio.Lock() for service in PaperService}
        self._next_request_at = dict.fromkeys(PaperService, 0.0)

    async def query_papers(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Return the papers for ``query``, from the cache if possible.

        Raises ServiceUnavailable or IdRefused. Failures are not cached.
        """
        async with self._locks[query.service]:
            papers = self._cache.get(query)
            if papers is None:
                papers = self._cache[query] = await self._fetch_with_retry(query)
            return papers

    async def _fetch_with_retry(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Fetch ``query`` once the service's rate limit allows it, and retry with backoff while the service
        is unavailable.
        """
        service = query.service
        last_failure = ""
        for attempt in range(MAX_ATTEMPTS):
            wait = self._next_request_at[service] - self._now()
            pause = REQUEST_INTERVAL_SECONDS[service]
            if wait > MAX_RETRY_WAIT_SECONDS:
                raise ServiceUnavailable(f"it asks to wait {wait:.0f} s")
            await self._sleep(max(0, wait))
            try:
                return await self._fetch_in_thread(query)
            except ServiceUnavailable as error:
                last_failure = str(error)
                pause = max(min(error.wait, SECONDS_PER_DAY), compute_backoff(pause, attempt))
            finally:
                self._next_request_at[service] = self._now() + pause
        raise ServiceUnavailable(last_failure)

    async def _fetch_in_thread(self, query: PaperQuery) -> tuple[Paper, ...]:
        """Fetch ``query`` in a daemon thread, since a pool's thread would delay the exit of the process."""
        answer: Future[tuple[Paper, ...]] = Future()
        answer.set_running_or_notify_cancel()

        def fetch_into_future() -> None:
            try:
                answer.set_result(fetch_papers(query, self._settings))
            except Exception as error:  # noqa: BLE001 raised where it is awaited
                answer.set_exception(error)

        Thread(target=fetch_into_future, name="research", daemon=True).start()
        try:  # the clients' timeouts do not end an answer that comes byte by byte
            return await wait_for(asyncio.wrap_future(answer), 2 * self._settings.timeout)
        except TimeoutError:
            raise ServiceUnavailable("no answer in time") from None
