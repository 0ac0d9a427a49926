"""Readers that each get every message. Prints the delay of each delivery in ms, as JSON.

``fanout KIND ADDRESS PLACE READERS MESSAGES``. The publisher's ``PLACE`` is ``here``, or the core of another process,
which is ``fanout KIND ADDRESS``. The interpreter of taskiq runs this too, so it imports nothing of ecos at the top.
"""

import asyncio
import gc
import json
import os
import random
import sys
from collections.abc import AsyncIterator, Callable
from functools import partial
from importlib import import_module
from pathlib import Path
from time import monotonic, process_time

import uvloop

SIZE = 600
"""Bytes of a message, about those of an event."""
WARM_UP = 2
TIMEOUT = 60.0


class Ecos:
    def __init__(self, kind: str, address: str) -> None:
        if kind == "redis":
            self._bus = import_module("bot.messaging.bus.redis").RedisBus(address)
        else:
            path = Path(address) if kind == "sqlite" else None
            self._bus = import_module("bot.messaging.bus.sqlite").SqliteBus(path)
        self._message = import_module("bot.messaging.bus.port").BusMessage
        self._last: str | None = None

    async def publish(self, body: bytes) -> None:
        after, self._last = self._last, str(int(self._last or 0) + 1)
        assert await self._bus.publish("topic", after, [self._message(self._last, body)])

    async def read(self, group: str) -> AsyncIterator[bytes]:
        while True:
            deliveries = await self._bus.receive("topic", group, TIMEOUT)
            for one in deliveries:
                yield one.body
            await self._bus.acknowledge("topic", group, deliveries)


class Taskiq:
    """Its broker alone, without tasks and their serialisation."""

    def __init__(self, kind: str, address: str) -> None:
        self._address = address
        self._broker = import_module("taskiq_redis").RedisStreamBroker
        self._message = import_module("taskiq").BrokerMessage
        self._publisher = self._broker(address)

    async def publish(self, body: bytes) -> None:
        await self._publisher.kick(self._message(task_id="", task_name="", message=body, labels={}))

    async def read(self, group: str) -> AsyncIterator[bytes]:
        broker = self._broker(self._address, consumer_group_name=group, consumer_id="0", socket_timeout=TIMEOUT)
        await broker.startup()
        async for one in broker.listen():
            yield one.data
            await one.ack()


async def publish(bus: Ecos | Taskiq) -> None:
    await asyncio.sleep(random.uniform(0.002, 0.010))  # not in step with a reader that polls
    await bus.publish(str(monotonic()).encode().ljust(SIZE))


async def delays(bus: Ecos | Taskiq, ask: Callable[[], object], readers: int, messages: int) -> list[float]:
    """``ask`` has one message published. The next comes when all readers have had time to wait again."""
    taken: list[float] = []
    complete = asyncio.Semaphore(0)

    async def read(group: str) -> None:
        async for body in bus.read(group):
            taken.append((monotonic() - float(body)) * 1000)
            if len(taken) % readers == 0:
                complete.release()

    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(read(str(nth))) for nth in range(readers)]
        for nth in range(WARM_UP + messages):
            if nth == WARM_UP:  # as ecos serve does
                gc.freeze()
                gc.set_threshold(20_000, 20, 20)
            ask()
            await asyncio.wait_for(complete.acquire(), TIMEOUT)
            await idle()
        for task in tasks:
            task.cancel()
    return taken[WARM_UP * readers :]


async def idle() -> None:
    """Return when this process has used almost no CPU for 10 ms."""
    while True:
        spent = process_time()
        await asyncio.sleep(0.01)
        if process_time() - spent < 0.002:
            return


async def main(kind: str, address: str, place: str = "", *counts: str) -> None:
    bus = (Taskiq if kind == "taskiq" else Ecos)(kind, address)
    if not place:
        while os.read(0, 1):
            await publish(bus)
    elif place == "here":
        print(json.dumps(await delays(bus, lambda: asyncio.create_task(publish(bus)), *map(int, counts))))
    else:
        command = (sys.executable, "-m", "benchmarks.servers.fanout", kind, address)
        other = await asyncio.create_subprocess_exec(*command, stdin=asyncio.subprocess.PIPE)
        os.sched_setaffinity(other.pid, {int(place)})
        assert other.stdin is not None
        print(json.dumps(await delays(bus, partial(other.stdin.write, b"."), *map(int, counts))))
        other.stdin.close()
        await other.wait()


if __name__ == "__main__":
    uvloop.run(main(*sys.argv[1:]))
