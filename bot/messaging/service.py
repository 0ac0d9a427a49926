"""Connects the parts of messaging in a running bot. If one fails it is started again; webhooks go on meanwhile."""

import asyncio
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import Any

import structlog
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.config.folder import get_events_path
from bot.config.messaging import QUEUES
from bot.errors import Outage
from bot.frozen import dataclass
from bot.log.history import Reading
from bot.log.port import Log
from bot.messaging.access import Access
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import JobState, Queue, QueueLimits
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.feed import Feed
from bot.messaging.events.reader import Reader
from bot.messaging.events.relay import Relay, topic_of
from bot.messaging.events.store import Store
from bot.messaging.group import LOOK, Group
from bot.messaging.jobs.board import LOCAL, Board, OwnSource
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.worker import SLOTS, Perform, Worker
from bot.messaging.jsonrpc import Nothing
from bot.messaging.peers import GroupView
from bot.messaging.tokens import OPERATOR, Tokens
from bot.record.clients import Grant, TokenChanged
from bot.record.payload import Payload
from bot.state.model import State
from bot.system.supervisor import RestartablePart, Supervisor
from bot.vocabulary import Instant


@dataclass(frozen=True, slots=True)
class Basis:
    """``history``: what ``log`` committed, on this replica's disk."""

    history: Reading
    log: Log
    now: Callable[[], Instant]
    supervisor: Supervisor


class Messaging(Collector):
    """``unpublish`` deletes the topic of a name that no token has. It raises Outage."""

    def __init__(
        self, folder: Path, bus: Bus, basis: Basis, access: Access, terms: QueueLimits
    ) -> None:
        self.bus = bus
        self.feed = Feed(basis.history, Store(get_events_path(folder), basis.history), access.state)
        self.access = access
        self.group = group = Group(self.feed.news)
        self.tokens = Tokens(basis.history, basis.log, group, access.state)
        self.dispatchers = {
            one: Dispatcher(Queue(bus, one, basis.now, terms), group) for one in QUEUES
        }
        self.board = Board(self.dispatchers, group)
        self.unpublish = group.at_leader("topics.delete", str, Nothing, self._unpublish)
        self.fault: str | None = None
        self._shared = not isinstance(bus, SqliteBus)
        self._supervisor = basis.supervisor
        self._parts: dict[str, RestartablePart] = {}
        self._published: set[Grant] = set()
        self._arranging = asyncio.Lock()

    def join(self, view: GroupView | None) -> None:
        """Call it before :meth:`start`."""
        if view is not None:
            self.group.join(view)
            for dispatcher in self.dispatchers.values():
                view.peers.on_lost(dispatcher.lost)

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        self.feed.folded(before, after, payload)
        if isinstance(payload, TokenChanged):
            self.tokens.fold(after.applied, payload)
            self.feed.news.notify_all()  # open streams check their tokens

    def start(
        self, performers: Mapping[str, Perform], local: tuple[str, ...], **more: RestartablePart
    ) -> None:
        """``local``: the queues on which this process works, too. Call ``tokens.read`` before any entry is folded."""
        view = self.group.view
        me = view.peers.me.name if view else LOCAL
        for name in performers.keys() & local:
            for nth in range(SLOTS):
                worker = Worker(me, OwnSource(self.board, name), performers[name])
                self._start(f"worker {nth + 1} for {name}", worker)
        for name, dispatcher in self.dispatchers.items():
            self._start(f"queue {name}", dispatcher)
        for name, part in more.items():
            self._start(name, part)
        self._start("events", self.feed)
        self._start("topics", self)
        if view is not None:
            self._start("group", self.group)

    async def run(self) -> None:
        """Follows the tokens and the lead."""
        group = self.group
        notifier = self.tokens.changed
        while True:
            seen = notifier.notification_count
            role = (group.leads, group.follows)
            await self._arrange()
            for name, dispatcher in self.dispatchers.items():
                dispatcher.look()
                if group.follows and not self._shared:  # the leader has queues of its own
                    await self.bus.swap(name, await self.bus.load(name), b"")
            self.fault = None
            while (seen, role) == (notifier.notification_count, (group.leads, group.follows)):
                await notifier.wait(seen, LOOK if group.view else None)

    def _to_publish(self) -> set[Grant]:
        if self._shared and not self.group.leads:
            return set()
        return {OPERATOR, *(one for one in self.tokens.grants() if one.stream)}

    async def _arrange(self) -> None:
        async with self._arranging:
            wanted = self._to_publish()
            old = self._published - wanted
            self._published = self._published & wanted
            await self._stop(*map(topic_of, old))
            for grant in wanted - self._published:
                reader = Reader(self.feed, self.access, grant)
                self._start(topic_of(grant), Relay(reader, self.bus, partial(self._confirm, grant)))
            self._published = wanted

    async def _confirm(self, grant: Grant) -> None:
        await self.group.catch_up()
        if grant not in self._to_publish():
            raise Outage("this member does not publish it any more")

    async def _unpublish(self, name: str) -> Nothing:
        await self.group.confirm()
        await self._arrange()
        if not self.tokens.named(name):
            await self.bus.delete(topic_of(Grant(name)))
        return Nothing()

    async def close(self) -> None:
        await self._stop("topics")
        await self._stop(*self._parts)
        try:
            self.feed.save()
        except Outage as outage:
            structlog.get_logger().warning(f"events: {outage}")
        self.feed.store.close()

    def report(self) -> dict[str, Any]:
        """For ``ecos doctor``, as JSON."""
        return {
            "bus": "Redis" if self._shared else "SQLite",
            "faults": {name: part.fault for name, part in self._parts.items() if part.fault},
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

    def _start(self, name: str, part: RestartablePart) -> None:
        self._parts[name] = part
        self._supervisor.keep_running(name, part)

    async def _stop(self, *names: str) -> None:
        await self._supervisor.stop_parts(*[name for name in names if self._parts.pop(name, None)])
