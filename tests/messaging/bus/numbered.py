"""Messages whose id and body are a number."""

import asyncio
from collections.abc import Callable, Sequence

from bot.messaging.bus.port import Bus, Delivery, Message
from bot.messaging.bus.redis import RedisBus
from bot.vocabulary import DAY, Duration
from tests.messaging.redis_servers import RedisServer

TOPIC = "ecosystem_events"
FOR_EVER = 10**6
NOTHING_KEPT = Duration(-DAY)

Connect = Callable[[str], RedisBus]


def messages(*ids: int) -> list[Message]:
    return [Message(str(n), b"%d" % n) for n in ids]


def numbers(deliveries: Sequence[Delivery]) -> list[int]:
    return [int(one.body) for one in deliveries]


async def fill(bus: Bus, end: int) -> None:
    """Publish what the bus lacks of 1 to ``end``, as ecos does from its log."""
    last = await bus.get_last_id(TOPIC)
    assert await bus.publish(TOPIC, last, messages(*range(int(last or 0) + 1, end + 1)))


async def take(bus: Bus, group: str = "g", confirmed: int | None = None) -> list[int]:
    """Receive, and confirm all or the first ``confirmed``."""
    deliveries = await bus.receive(TOPIC, group, 0)
    await bus.acknowledge(TOPIC, group, deliveries[:confirmed])
    return numbers(deliveries)


async def blocked(bus: Bus, server: RedisServer) -> asyncio.Task[Sequence[Delivery]]:
    """A reader that waits in ``server``."""
    before = server.call("CLIENT", "LIST").count(b"flags=b")
    reader = asyncio.create_task(bus.receive(TOPIC, "g", FOR_EVER))
    while server.call("CLIENT", "LIST").count(b"flags=b") == before:
        assert not reader.done(), reader.result()
        await asyncio.sleep(0.001)
    return reader
