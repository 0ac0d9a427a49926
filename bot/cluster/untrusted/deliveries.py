"""Reads GitHub's own record of the webhooks that it sent. Only the App's key can do that, so the executor does.

Every replica has the webhook secret, so a signature does not show that a webhook is GitHub's. This record does, and it
does not change when a comment is edited or deleted.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Coroutine
from contextlib import suppress

import structlog
from cachetools import FIFOCache

from bot.basics.errors import Outage
from bot.basics.vocabulary import AttemptId, DeliveryId
from bot.github.port import Call, GitHub
from bot.github.reader import build_next_page_call
from bot.github.reconcile import (
    DeliveryAttempt,
    build_delivery_attempts_call,
    build_delivery_call,
    read_delivery_attempts,
    read_delivery_payload,
)
from bot.system.tasks import cancel_and_wait, wait_for

MAX_PAGES_PER_REFRESH = 10
"""How many pages of GitHub's list of deliveries are read at once.

``ReconcileWorker`` finds older deliveries, and passes them to ``add_delivery``.
"""
MAX_CACHED_DELIVERIES, MAX_CACHED_PAYLOADS = 20_000, 64
"""How many deliveries are remembered, and how many of their payloads."""

log = structlog.get_logger()


class DeliveryCache:
    """Polls GitHub's list of webhook deliveries, and caches the deliveries and their payloads.

    ``on_listed`` is called once with each delivery of the list. GitHub sorts a delivery by its start, but
    lists it only after its end. So for ``listing_delay_seconds`` a delivery can appear on any page.
    """

    def __init__(
        self, github: GitHub, on_listed: Callable[[DeliveryAttempt], None], listing_delay_seconds: float
    ) -> None:
        self._github, self._on_listed, self._listing_delay_seconds = (github, on_listed, listing_delay_seconds)
        self._recent_refreshes: deque[tuple[float, AttemptId]] = deque()
        """For each recent read of the list, the time at which it ended and its newest attempt."""
        self._seen_up_to: AttemptId | None = None
        """All attempts up to this one have been seen."""
        self._attempts = FIFOCache[DeliveryId, DeliveryAttempt](MAX_CACHED_DELIVERIES)
        self._payloads = FIFOCache[DeliveryId, asyncio.Task[bytes | Outage]](MAX_CACHED_PAYLOADS)
        self._refresh_requested = asyncio.Event()
        self.last_error: str | None = None
        """The reason why the last read of the list failed, or None if it succeeded."""

    async def find(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """Return the event name and payload of ``delivery``, or None if GitHub does not list it yet.

        In that case the list is read again soon. Raises Outage.
        """
        if (attempt := self._attempts.get(delivery)) is None:
            self._refresh_requested.set()
            if self.last_error is not None:
                raise Outage(self.last_error)
            return None
        return attempt.event, await self.load_payload(attempt)

    def add_delivery(self, attempt: DeliveryAttempt, payload: bytes) -> None:
        """Cache a delivery that the executor has read elsewhere, since the replicas are about to ask for it."""

        async def return_payload() -> bytes | Outage:
            return payload

        self._attempts[attempt.delivery] = attempt
        self._start_loading_payload(attempt.delivery, return_payload)

    async def load_payload(self, attempt: DeliveryAttempt) -> bytes:
        """Return the payload of ``attempt``. Raises Outage.

        All replicas ask for the same payload, but GitHub is asked only once.
        """
        delivery = attempt.delivery
        self._start_loading_payload(delivery, lambda: self._fetch_payload(attempt))
        payload = await asyncio.shield(self._payloads[delivery])
        if isinstance(payload, Outage):
            self._payloads.pop(delivery, None)
            raise payload
        return payload

    async def run(self, pause_seconds: float, period_seconds: float) -> None:
        """Read the list every ``period_seconds``, or already after ``pause_seconds`` if a delivery was not found."""
        try:
            while True:
                self._refresh_requested.clear()
                await self._refresh_list()
                await asyncio.sleep(pause_seconds)
                with suppress(TimeoutError):
                    await wait_for(self._refresh_requested.wait(), period_seconds)
        finally:
            await cancel_and_wait(*self._payloads.values())  # shielded, so they outlive their callers

    async def _refresh_list(self) -> None:
        now = asyncio.get_running_loop().time
        started_at = now()
        try:
            attempts = await self._fetch_recent_attempts()
        except Outage as outage:
            if self.last_error != str(outage):
                log.warning("webhooks cannot be checked", why=str(outage))
            self.last_error = str(outage)
            return
        self.last_error = None
        while self._recent_refreshes and self._recent_refreshes[0][0] + self._listing_delay_seconds <= started_at:
            _, self._seen_up_to = self._recent_refreshes.popleft()
        if attempts:
            self._recent_refreshes.append((now(), attempts[0].id))
        for attempt in reversed(attempts):
            if attempt.delivery not in self._attempts:
                self._on_listed(attempt)
            self._attempts[attempt.delivery] = attempt

    def _start_loading_payload(
        self, delivery: DeliveryId, read: Callable[[], Coroutine[None, None, bytes | Outage]]
    ) -> None:
        """Start a task that reads the payload, unless the cache has one for ``delivery``."""
        if delivery not in self._payloads:
            self._payloads[delivery] = asyncio.create_task(read())

    async def _fetch_recent_attempts(self) -> list[DeliveryAttempt]:
        """Fetch the attempts, newest first, down to the page below which all have been seen. Raises Outage."""
        attempts: list[DeliveryAttempt] = []
        call: Call | None = build_delivery_attempts_call()
        for _ in range(MAX_PAGES_PER_REFRESH):
            if call is None:
                break
            outcome = await self._github.send(call)
            if (page := read_delivery_attempts(outcome)) is None:
                raise Outage("this GitHub has no list of deliveries, and PBFT needs it: use Raft")
            attempts += page
            done = any(attempt.id == self._seen_up_to for attempt in page)
            call = None if done else build_next_page_call(call, outcome)
        return attempts

    async def _fetch_payload(self, attempt: DeliveryAttempt) -> bytes | Outage:
        try:
            return read_delivery_payload(await self._github.send(build_delivery_call(attempt.id)))
        except Outage as outage:
            return outage
