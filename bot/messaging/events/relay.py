"""Copies events to a topic of the bus. It goes on after the last one that the bus has, so a loss there is repaired."""

import asyncio
from collections.abc import Awaitable, Callable
from time import monotonic

import structlog

from bot.config.messaging import EVENTS_TOPIC
from bot.errors import Outage
from bot.messaging.bus.port import Bus, Message
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.messaging.events.reader import BEGINNING, Reader, UnknownCursor
from bot.messaging.tokens import OPERATOR
from bot.record.clients import Grant

LOOK = 1.0
"""Seconds without events after which the bus is asked whether it has lost any."""
TRIM = 3_600.0
"""Seconds between two deletions of old events."""


def topic_of(grant: Grant) -> str:
    return EVENTS_TOPIC if grant == OPERATOR else f"{EVENTS_TOPIC}:{grant.name}"


class Relay:
    """``confirm`` returns when this replica knows all events so far. It raises Outage if it is not to publish."""

    def __init__(self, reader: Reader, bus: Bus, confirm: Callable[[], Awaitable[None]]) -> None:
        self._confirm = confirm
        self._reader = reader
        self._bus = bus
        self._topic = topic_of(reader.grant)
        self._published = False
        self.fault: str | None = None

    async def run(self) -> None:
        """Raises Outage; it can then be run again."""
        news = self._reader.feed.news
        trim = monotonic()
        last = await self._resume()
        while True:
            seen = news.notification_count
            events = await self._reader.read()
            messages = [Message(one.id, CLOUD_EVENTS.write(one)) for one in events]
            if not await self._bus.publish(self._topic, last, messages):
                last = await self._resume()
                continue
            self.fault = None
            if events:
                last = events[-1].id
                self._published = True
                await asyncio.sleep(0)
            elif monotonic() >= trim:
                await self._bus.trim(self._topic)
                trim = monotonic() + TRIM
            else:
                await news.wait(seen, LOOK)

    async def _resume(self) -> str | None:
        last = await self._bus.last(self._topic)
        await self._confirm()  # another member may have published it a moment ago
        try:
            await self._reader.seek(last or BEGINNING)
        except UnknownCursor:
            if self._published:  # Two bots on one topic would repeat all their events without end.
                raise Outage(
                    "another ecos publishes there: give each its own Redis or database, and restart"
                ) from None
            structlog.get_logger().warning(
                f"{self._topic} ends with an event of another log; all events are published again"
            )
            await self._reader.seek(BEGINNING)
        return last
