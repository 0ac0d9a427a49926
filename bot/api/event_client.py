"""Reads events in another process: from ``/events``, or as a consumer group of the bus."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field

import httpx2

from bot.api.rpc.caller import BotAddress, build_response_error
from bot.api.rpc.client import build_unreachable_error, convert_httpx_response, create_http_client
from bot.basics.errors import Outage, UserMistake
from bot.config.messaging import EVENTS_TOPIC
from bot.messaging.bus.port import Bus
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.formats import CLOUD_EVENTS

READ_TIMEOUT_SECONDS = 60.0
"""A connection counts as dead after this time without an event or a heartbeat."""
RETRY_DELAY_SECONDS = 1.0


@dataclass(slots=True)
class EventFollower:
    """Reads events from the bot or the bus, and passes each to ``handle``."""

    handle: Callable[[FeedEvent], None]
    warn: Callable[[str], None]
    follow: bool
    """Whether to keep waiting for new events. The follower then reports an outage to ``warn``, and tries again."""
    _cursor: str = field(default="", init=False)
    _is_failing: bool = field(default=False, init=False)

    async def read_from_server(self, find_address: Callable[[], BotAddress], query: Sequence[tuple[str, str]]) -> None:
        """Read the events from the bot's ``/events``.

        ``find_address`` is called for each connection, since a bot that starts again may have another
        address.
        """
        await self._retry_after_outages(lambda: self._connect_and_read(find_address(), query))

    async def read_from_bus(self, bus: Bus, name: str) -> None:
        """Read the events from ``bus`` as the consumer group ``name``."""
        await self._retry_after_outages(lambda: self._consume_messages(bus, name))

    async def _retry_after_outages(self, read: Callable[[], Awaitable[None]]) -> None:
        while True:
            try:
                return await read()
            except Outage as outage:
                if not self.follow:
                    raise
                if not self._is_failing:
                    self.warn(f"{outage} (trying again until it works)")
                self._is_failing = True
            await asyncio.sleep(RETRY_DELAY_SECONDS)

    async def _connect_and_read(self, address: BotAddress, query: Sequence[tuple[str, str]]) -> None:
        params = (*query, ("follow", str(self.follow).lower()))
        resume_headers = {"last-event-id": self._cursor}
        try:
            async with (
                create_http_client(address, READ_TIMEOUT_SECONDS) as client,
                client.stream("GET", "events", params=params, headers=resume_headers) as response,
            ):
                if not response.headers.get("content-type", "").startswith("text/event-stream"):
                    await response.aread()
                    raise build_response_error(convert_httpx_response(response))
                await self._parse_event_stream(response)
        except httpx2.RequestError as error:
            raise build_unreachable_error(address, error) from None

    async def _parse_event_stream(self, response: httpx2.Response) -> None:
        """Parse server-sent events and handle each. This expects the format that ecos writes, with each field
        on one line.
        """
        fields: dict[str, str] = {}
        async for line in response.aiter_lines():
            if line:
                name, _, fields[name] = line.partition(": ")
                continue
            if fields.get("event") == "end":
                return
            if fields.get("event") == "interrupted":
                raise Outage(fields.get("data", ""))
            if "data" in fields and "event" not in fields:
                self.handle(CLOUD_EVENTS.decode(fields["data"]))
            self._is_failing = self._is_failing and "retry" in fields
            self._cursor = fields.get("id", self._cursor)
            fields = {}
        raise Outage("the connection to ecos ended")

    async def _consume_messages(self, bus: Bus, group: str) -> None:
        while True:
            messages = await bus.receive(EVENTS_TOPIC, group, RETRY_DELAY_SECONDS if self.follow else 0)
            self._is_failing = False
            if not messages and not self.follow:
                return
            for message in messages:
                try:
                    if message.fault is not None:
                        raise UserMistake(message.fault)
                    self.handle(CLOUD_EVENTS.decode(message.body))
                except UserMistake as error:
                    self.warn(f"skipped entry {message.position} of {EVENTS_TOPIC}: {error}")
            await bus.acknowledge(EVENTS_TOPIC, group, messages)
