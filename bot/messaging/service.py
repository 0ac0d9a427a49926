"""Connects the parts of messaging in a running bot. If one fails it is started again; webhooks go on meanwhile."""

import asyncio
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, Protocol

import structlog
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.cluster.history import Reading
from bot.config.clock import wall_clock
from bot.config.folder import events_in, tokens_in
from bot.config.messaging import QUEUES
from bot.errors import Outage
from bot.messaging.access import Access
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import JobState, Queue, Terms
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.feed import Feed
from bot.messaging.events.reader import Reader
from bot.messaging.events.relay import Relay, topic_of
from bot.messaging.events.store import Store
from bot.messaging.jobs.dispatcher import LOCAL, Dispatcher
from bot.messaging.jobs.worker import SLOTS, Perform, Worker
from bot.messaging.tokens import OPERATOR, Grant, Tokens

PAUSE = 1.0
"""Seconds before a part that failed is started again."""


class Part(Protocol):
    fault: str | None
    """Why it does not work. It clears this itself."""

    async def run(self) -> None: ...


class Messaging(Collector):
    def __init__(
        self, folder: Path, bus: Bus, history: Reading, access: Access, terms: Terms
    ) -> None:
        self.bus = bus
        self.feed = Feed(history, Store(events_in(folder), history), access.state)
        self.access = access
        self.tokens = Tokens(tokens_in(folder))
        self.dispatchers = {one: Dispatcher(Queue(bus, one, wall_clock, terms)) for one in QUEUES}
        self._parts: dict[str, tuple[Part, asyncio.Task[None]]] = {}

    def start(self, performers: Mapping[str, Perform], local: tuple[str, ...]) -> None:
        """``local``: the queues on which this process works, too."""
        for name in performers.keys() & local:
            for nth in range(SLOTS):
                worker = Worker(LOCAL, self.dispatchers[name], performers[name])
                self._start(f"worker {nth + 1} for {name}", worker)
        for name, dispatcher in self.dispatchers.items():
            self._start(f"queue {name}", dispatcher)
        self._start("events", self.feed)
        for grant in (OPERATOR, *(one for one in self.tokens.grants() if one.stream)):
            self.publish(grant)

    def publish(self, grant: Grant) -> None:
        self._start(topic_of(grant), Relay(Reader(self.feed, self.access, grant), self.bus))

    async def unpublish(self, grant: Grant) -> None:
        """Raises Outage."""
        await self._stop(topic_of(grant))
        await self.bus.delete(topic_of(grant))

    async def close(self) -> None:
        await self._stop(*self._parts)
        try:
            self.feed.save()
        except Outage as outage:
            structlog.get_logger().warning(f"events: {outage}")
        self.feed.store.close()

    def report(self) -> dict[str, Any]:
        """For ``ecos doctor``, as JSON."""
        return {
            "bus": "SQLite" if isinstance(self.bus, SqliteBus) else "Redis",
            "faults": {name: part.fault for name, (part, _) in self._parts.items() if part.fault},
            "jobs": {
                name: {state: sum(job.state is state for job in one.listed) for state in JobState}
                for name, one in self.dispatchers.items()
            },
        }

    def collect(self) -> Iterator[Metric]:
        jobs = GaugeMetricFamily("ecos_jobs", "Jobs in the queues.", labels=["queue", "state"])
        report = self.report()
        for name, counts in report["jobs"].items():
            for state, count in counts.items():
                jobs.add_metric([name, state], count)
        yield jobs
        yield GaugeMetricFamily(
            "ecos_messaging_faults", "Topics and queues that do not work.", len(report["faults"])
        )

    def _start(self, name: str, part: Part) -> None:
        self._parts[name] = part, asyncio.create_task(_keep_running(name, part))

    async def _stop(self, *names: str) -> None:
        tasks = {self._parts.pop(name)[1] for name in names if name in self._parts}
        while tasks:  # a library may swallow a cancellation
            for task in tasks:
                task.cancel()
            _, tasks = await asyncio.wait(tasks, timeout=PAUSE)


async def _keep_running(name: str, part: Part) -> None:
    while True:
        try:
            await part.run()
        except Exception as error:  # noqa: BLE001 it works on copies: even a bug here must not stop the replica
            bug = not isinstance(error, Outage)
            fault = f"a bug in ecos: {type(error).__name__}, see its log" if bug else str(error)
            if fault != part.fault:
                structlog.get_logger().warning(f"{name}: {fault}", exc_info=bug)
            part.fault = fault
        await asyncio.sleep(PAUSE)
