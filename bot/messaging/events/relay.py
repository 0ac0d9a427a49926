"""Copies events to a topic of the bus. It continues after the last event that the bus has, which repairs a
loss there.
"""

import asyncio
from collections.abc import Awaitable, Callable
from time import monotonic

import structlog

from bot.basics.errors import Outage
from bot.config.messaging import EVENTS_TOPIC
from bot.messaging.bus.port import Bus, BusMessage
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.messaging.events.reader import CURSOR_BEGINNING, EventReader, UnknownCursor
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant

LOSS_CHECK_SECONDS = 1.0
"""The time without events after which the bus is asked whether it has lost any."""
TRIM_INTERVAL_SECONDS = 3_600.0
"""The time between two deletions of old events."""


def get_topic_name(grant: ApiTokenGrant) -> str:
    """Return the name of the topic on which the events for ``grant`` are published."""
    return EVENTS_TOPIC if grant == OPERATOR_GRANT else f"{EVENTS_TOPIC}:{grant.name}"


class EventRelay:
    """Publishes the events of one reader on a topic of the bus.

    ``confirm_publisher`` returns when this replica knows all events so far. It raises Outage if the replica
    must not publish.
    """

    def __init__(self, reader: EventReader, bus: Bus, confirm_publisher: Callable[[], Awaitable[None]]) -> None:
        self._confirm_publisher = confirm_publisher
        self._reader = reader
        self._bus = bus
        self._topic = get_topic_name(reader.grant)
        self._has_published = False
        self.fault: str | None = None

    async def run(self) -> None:
        """Publish new events and delete old ones until cancelled. Raises Outage, after which it can be run again."""
        news = self._reader.feed.news
        next_trim_at = monotonic()
        last_id = await self._seek_to_last_published()
        while True:
            seen_notifications = news.notification_count
            events = await self._reader.read()
            messages = [BusMessage(event.id, CLOUD_EVENTS.encode(event)) for event in events]
            if not await self._bus.publish(self._topic, last_id, messages):
                last_id = await self._seek_to_last_published()
                continue
            self.fault = None
            if events:
                last_id = events[-1].id
                self._has_published = True
                await asyncio.sleep(0)
            elif monotonic() >= next_trim_at:
                await self._bus.trim_topic(self._topic)
                next_trim_at = monotonic() + TRIM_INTERVAL_SECONDS
            else:
                await news.wait(seen_notifications, LOSS_CHECK_SECONDS)

    async def _seek_to_last_published(self) -> str | None:
        """Move the reader past the last event that the topic has, and return that event's id.

        If the event is from another log, the reader starts at the beginning. If that happens after this relay
        has published, another ecos uses the topic and Outage is raised.
        """
        last_id = await self._bus.get_last_id(self._topic)
        await self._confirm_publisher()  # another member may have published it a moment ago
        try:
            await self._reader.seek(last_id or CURSOR_BEGINNING)
        except UnknownCursor:
            if self._has_published:  # Two bots on one topic would repeat all their events without end.
                raise Outage("another ecos publishes there: give each its own Redis or database, and restart") from None
            structlog.get_logger().warning(
                f"{self._topic} ends with an event of another log; all events are published again"
            )
            await self._reader.seek(CURSOR_BEGINNING)
        return last_id
