"""Reads events in another process: from ``/events``, or as a consumer group of the bus."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field

import httpx

from bot.api.rpc.caller import Address, refusal
from bot.api.rpc.client import answer_in, http_client, report_unreachable
from bot.config.messaging import EVENTS_TOPIC
from bot.errors import Outage, UserMistake
from bot.messaging.bus.port import Bus
from bot.messaging.events.event import Event
from bot.messaging.events.formats import CLOUD_EVENTS

SILENCE = 60.0
"""Seconds without an event or a heartbeat after which a connection counts as dead."""
PAUSE = 1.0


@dataclass(slots=True)
class Follower:
    """Passes each event to ``handle``. With ``follow`` it never ends, and goes on after outages, of which it warns."""

    handle: Callable[[Event], None]
    warn: Callable[[str], None]
    follow: bool
    _cursor: str = field(default="", init=False)
    _failing: bool = field(default=False, init=False)

    async def stream(self, find: Callable[[], Address], query: Sequence[tuple[str, str]]) -> None:
        """``find`` is called for each connection, since a bot that starts again may have another address."""
        await self._persist(lambda: self._connection(find(), query))

    async def group(self, bus: Bus, name: str) -> None:
        await self._persist(lambda: self._receive(bus, name))

    async def _persist(self, read: Callable[[], Awaitable[None]]) -> None:
        while True:
            try:
                return await read()
            except Outage as outage:
                if not self.follow:
                    raise
                if not self._failing:
                    self.warn(f"{outage} (trying again until it works)")
                self._failing = True
            await asyncio.sleep(PAUSE)

    async def _connection(self, address: Address, query: Sequence[tuple[str, str]]) -> None:
        params = (*query, ("follow", str(self.follow).lower()))
        resume = {"last-event-id": self._cursor}
        try:
            async with (
                http_client(address, SILENCE) as client,
                client.stream("GET", "events", params=params, headers=resume) as answer,
            ):
                if not answer.headers.get("content-type", "").startswith("text/event-stream"):
                    await answer.aread()
                    raise refusal(answer_in(answer))
                await self._read(answer)
        except httpx.RequestError as error:
            raise report_unreachable(address, error) from None

    async def _read(self, answer: httpx.Response) -> None:
        """Reads the format as ecos writes it: each field on one line."""
        fields: dict[str, str] = {}
        async for line in answer.aiter_lines():
            if line:
                name, _, fields[name] = line.partition(": ")
                continue
            if fields.get("event") == "end":
                return
            if fields.get("event") == "interrupted":
                raise Outage(fields.get("data", ""))
            if "data" in fields and "event" not in fields:
                self.handle(CLOUD_EVENTS.read(fields["data"]))
            self._failing = self._failing and "retry" in fields
            self._cursor = fields.get("id", self._cursor)
            fields = {}
        raise Outage("the connection to ecos ended")

    async def _receive(self, bus: Bus, group: str) -> None:
        while True:
            deliveries = await bus.receive(EVENTS_TOPIC, group, PAUSE if self.follow else 0)
            self._failing = False
            if not deliveries and not self.follow:
                return
            for one in deliveries:
                try:
                    if one.fault is not None:
                        raise UserMistake(one.fault)
                    self.handle(CLOUD_EVENTS.read(one.body))
                except UserMistake as foreign:
                    self.warn(f"skipped entry {one.position} of {EVENTS_TOPIC}: {foreign}")
            await bus.confirm(EVENTS_TOPIC, group, deliveries)
