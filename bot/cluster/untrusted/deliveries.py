"""Reads GitHub's own record of the webhooks that it sent. Only the App's key can do that, so the executor does.

Every replica has the webhook secret, so a signature does not show that a webhook is GitHub's. This record does, and it
does not change when a comment is edited or deleted.
"""

import asyncio
from collections import OrderedDict, deque
from collections.abc import Callable, Coroutine
from contextlib import suppress

import structlog

from bot.errors import Outage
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
from bot.vocabulary import AttemptId, DeliveryId

PAGES = 10
"""Of the list, read at once. ``ReconcileWorker`` finds older deliveries, and passes them to ``learn``."""
KNOWN, PAYLOADS = 20_000, 64
"""How many deliveries are remembered, and how many payloads."""

log = structlog.get_logger()


class Deliveries:
    """``appeared`` is called once with each delivery of the list.

    A delivery is sorted by its start and listed after its end. So for ``listed`` seconds it can appear on any page.
    """

    def __init__(
        self, github: GitHub, appeared: Callable[[DeliveryAttempt], None], listed: float
    ) -> None:
        self._github, self._appeared, self._listed = github, appeared, listed
        self._newest: deque[tuple[float, AttemptId]] = deque()
        """Of each recent reading, its end and its first attempt."""
        self._complete: AttemptId | None = None
        """All attempts up to this one were seen."""
        self._known: OrderedDict[DeliveryId, DeliveryAttempt] = OrderedDict()
        self._payloads: OrderedDict[DeliveryId, asyncio.Task[bytes | Outage]] = OrderedDict()
        self._asked = asyncio.Event()
        self.trouble: str | None = None
        """Why the list could not be read the last time."""

    async def find(self, delivery: DeliveryId) -> tuple[str, bytes] | None:
        """Event and payload. ``None`` if it is not listed yet; the list is then read again soon. Raises Outage."""
        if (attempt := self._known.get(delivery)) is None:
            self._asked.set()
            if self.trouble is not None:
                raise Outage(self.trouble)
            return None
        return attempt.event, await self.payload(attempt)

    def learn(self, attempt: DeliveryAttempt, payload: bytes) -> None:
        """Keep a delivery that the executor has read elsewhere, since the replicas are about to ask for it."""

        async def given() -> bytes | Outage:
            return payload

        self._remember(attempt)
        self._load(attempt.delivery, given)

    async def payload(self, attempt: DeliveryAttempt) -> bytes:
        """All replicas ask for it, and GitHub is asked once. Raises Outage."""
        delivery = attempt.delivery
        self._load(delivery, lambda: self._fetch(attempt))
        payload = await asyncio.shield(self._payloads[delivery])
        if isinstance(payload, Outage):
            self._payloads.pop(delivery, None)
            raise payload
        return payload

    async def run(self, pause: float, period: float) -> None:
        """Read the list every ``period`` seconds, and after ``pause`` if something was not found."""
        try:
            while True:
                self._asked.clear()
                await self._list()
                await asyncio.sleep(pause)
                with suppress(TimeoutError):
                    await wait_for(self._asked.wait(), period)
        finally:
            await cancel_and_wait(
                *self._payloads.values()
            )  # shielded, so they outlive their callers

    async def _list(self) -> None:
        now = asyncio.get_running_loop().time
        began = now()
        try:
            new = await self._new()
        except Outage as outage:
            if self.trouble != str(outage):
                log.warning("webhooks cannot be checked", why=str(outage))
            self.trouble = str(outage)
            return
        self.trouble = None
        while self._newest and self._newest[0][0] + self._listed <= began:
            _, self._complete = self._newest.popleft()
        if new:
            self._newest.append((now(), new[0].id))
        for attempt in reversed(new):
            if attempt.delivery not in self._known:
                self._appeared(attempt)
            self._remember(attempt)

    def _remember(self, attempt: DeliveryAttempt) -> None:
        self._known[attempt.delivery] = attempt
        if len(self._known) > KNOWN:
            self._known.popitem(last=False)

    def _load(
        self, delivery: DeliveryId, read: Callable[[], Coroutine[None, None, bytes | Outage]]
    ) -> None:
        if delivery not in self._payloads:
            self._payloads[delivery] = asyncio.create_task(read())
            if len(self._payloads) > PAYLOADS:
                self._payloads.popitem(last=False)

    async def _new(self) -> list[DeliveryAttempt]:
        """Newest first, down to the page below which all were seen. Raises Outage."""
        found: list[DeliveryAttempt] = []
        call: Call | None = build_delivery_attempts_call()
        for _ in range(PAGES):
            if call is None:
                break
            outcome = await self._github.send(call)
            if (page := read_delivery_attempts(outcome)) is None:
                raise Outage("this GitHub has no list of deliveries, and PBFT needs it: use Raft")
            found += page
            done = any(one.id == self._complete for one in page)
            call = None if done else build_next_page_call(call, outcome)
        return found

    async def _fetch(self, attempt: DeliveryAttempt) -> bytes | Outage:
        try:
            return read_delivery_payload(await self._github.send(build_delivery_call(attempt.id)))
        except Outage as outage:
            return outage
