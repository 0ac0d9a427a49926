"""Helpers that publish and receive test messages whose id and body are a number."""

import asyncio
from collections.abc import Callable, Sequence

from bot.basics.vocabulary import DAY, Duration
from bot.messaging.bus.port import Bus, BusMessage, ReceivedMessage
from bot.messaging.bus.redis import RedisBus
from tests.messaging.redis_servers import RedisServer

TOPIC = "ecosystem_events"
ENDLESS_WAIT = 10**6
"""A timeout so long that it never expires during a test."""
NO_RETENTION = Duration(-DAY)
"""A negative retention period, with which trimming treats every message as old."""

RedisBusFactory = Callable[[str], RedisBus]


def make_messages(*ids: int) -> list[BusMessage]:
    """Return one message for each number, with that number as its id and its body."""
    return [BusMessage(str(n), b"%d" % n) for n in ids]


def parse_numbers(deliveries: Sequence[ReceivedMessage]) -> list[int]:
    """Return the number in the body of each delivery."""
    return [int(delivery.body) for delivery in deliveries]


async def publish_up_to(bus: Bus, end: int) -> None:
    """Publish those of the messages 1 to ``end`` that the bus lacks, as ecos does from its log."""
    last = await bus.get_last_id(TOPIC)
    assert await bus.publish(TOPIC, last, make_messages(*range(int(last or 0) + 1, end + 1)))


async def receive_and_confirm(bus: Bus, group: str = "g", confirmed: int | None = None) -> list[int]:
    """Receive one batch of messages for the consumer group ``group``, confirm them, and return their numbers.

    If ``confirmed`` is given, only that many messages at the start of the batch are confirmed.
    """
    deliveries = await bus.receive(TOPIC, group, 0)
    await bus.acknowledge(TOPIC, group, deliveries[:confirmed])
    return parse_numbers(deliveries)


async def start_blocked_reader(bus: Bus, server: RedisServer) -> asyncio.Task[Sequence[ReceivedMessage]]:
    """Start a task that receives from ``bus``, and return the task once it is blocked in the Redis ``server``."""
    before = server.call("CLIENT", "LIST").count(b"flags=b")
    reader = asyncio.create_task(bus.receive(TOPIC, "g", ENDLESS_WAIT))
    while server.call("CLIENT", "LIST").count(b"flags=b") == before:
        assert not reader.done(), reader.result()
        await asyncio.sleep(0.001)
    return reader
