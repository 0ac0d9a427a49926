"""Connects the parts of messaging in a running bot. A part that fails is restarted, and webhooks go on meanwhile."""

import asyncio
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from pathlib import Path

import structlog
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.config.folder import get_events_path
from bot.config.variables import QUEUES
from bot.log.history import HistoryReader
from bot.log.port import Log
from bot.messaging.access import RepositoryAccess
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import JobQueue, JobState, QueueLimits
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.reader import EventReader
from bot.messaging.events.relay import EventRelay, get_topic_name
from bot.messaging.events.store import EventStore
from bot.messaging.group import LEADER_POLL_SECONDS, ReplicaGroup
from bot.messaging.jobs.board import LOCAL_WORKER_NAME, InProcessJobSource, JobBoard
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.worker import JOBS_PER_QUEUE, JobPerformer, JobWorker
from bot.messaging.jsonrpc import Nothing
from bot.messaging.peers import GroupView
from bot.messaging.tokens import OPERATOR_GRANT, TokenManager
from bot.orchestrator.why.bot_report import MessagingReport
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.record.payload import Payload
from bot.state.model import State
from bot.system.supervisor import RestartablePart, TaskSupervisor


class MessagingDependencies(Record):
    """The parts of the replica that messaging builds on."""

    history: HistoryReader
    """The entries that ``log`` has committed, on this replica's disk."""
    log: Log
    now: Callable[[], Instant]
    supervisor: TaskSupervisor


class MessagingService(Collector):
    """Owns and runs the event feed, the tokens, the job queues and the published topics of a bot."""

    def __init__(
        self,
        folder: Path,
        bus: Bus,
        dependencies: MessagingDependencies,
        access: RepositoryAccess,
        queue_limits: QueueLimits,
    ) -> None:
        self.bus = bus
        self.feed = EventFeed(
            dependencies.history, EventStore(get_events_path(folder), dependencies.history), access.state
        )
        self.access = access
        self.group = group = ReplicaGroup(self.feed.news)
        self.tokens = TokenManager(dependencies.history, dependencies.log, group, access.state)
        self.dispatchers = {
            queue_name: JobDispatcher(JobQueue(bus, queue_name, dependencies.now, queue_limits), group)
            for queue_name in QUEUES
        }
        self.board = JobBoard(self.dispatchers, group)
        self.delete_unused_topic = group.register_leader_call("topics.delete", str, Nothing, self._delete_unused_topic)
        """Makes the leader delete the topic of a name that no token has. It raises Outage."""
        self.fault: str | None = None
        self._is_bus_shared = not isinstance(bus, SqliteBus)
        self._supervisor = dependencies.supervisor
        self._parts: dict[str, RestartablePart] = {}
        self._published_grants: set[ApiTokenGrant] = set()
        self._relay_lock = asyncio.Lock()

    def join(self, view: GroupView | None) -> None:
        """Connect messaging to the group of replicas, if there is one. Call it before :meth:`start`."""
        if view is not None:
            self.group.join(view)
            for dispatcher in self.dispatchers.values():
                view.peers.on_member_lost(dispatcher.on_member_lost)

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Pass an entry that the replica has folded to the event feed and, if it changes a token, to the tokens."""
        self.feed.on_entry_folded(before, after, payload)
        if isinstance(payload, ApiTokenAddedOrRevoked):
            self.tokens.apply_change(after.applied_index, payload)
            self.feed.news.notify_all()  # open streams check their tokens

    def start(
        self, performers: Mapping[str, JobPerformer], local_queues: tuple[str, ...], **extra_parts: RestartablePart
    ) -> None:
        """Start the workers, the dispatchers, the event feed and ``extra_parts`` under the supervisor.

        ``local_queues`` are the queues on which this process works, too. Call ``tokens.load_from_log`` before
        any entry is folded.
        """
        view = self.group.view
        worker_name = view.peers.me.name if view else LOCAL_WORKER_NAME
        for name in performers.keys() & local_queues:
            for slot in range(JOBS_PER_QUEUE):
                worker = JobWorker(worker_name, InProcessJobSource(self.board, name), performers[name])
                self._start_part(f"worker {slot + 1} for {name}", worker)
        for name, dispatcher in self.dispatchers.items():
            self._start_part(f"queue {name}", dispatcher)
        for name, part in extra_parts.items():
            self._start_part(name, part)
        self._start_part("events", self.feed)
        self._start_part("topics", self)
        if view is not None:
            self._start_part("group", self.group)

    async def run(self) -> None:
        """Update the published topics and the queues whenever the tokens or this member's role in the group change."""
        group = self.group
        notifier = self.tokens.changed
        while True:
            seen_notifications = notifier.notification_count
            role = (group.is_leader, group.is_follower)
            await self._reconcile_relays()
            for name, dispatcher in self.dispatchers.items():
                dispatcher.on_leader_change()
                if group.is_follower and not self._is_bus_shared:  # the leader has queues of its own
                    await self.bus.compare_and_swap_queue(name, await self.bus.load_queue(name), b"")
            self.fault = None
            while (seen_notifications, role) == (notifier.notification_count, (group.is_leader, group.is_follower)):
                await notifier.wait(seen_notifications, LEADER_POLL_SECONDS if group.view else None)

    def _list_grants_to_publish(self) -> set[ApiTokenGrant]:
        """Return the grants whose events this member should publish, each as a topic.

        On a shared bus, only the leader publishes.
        """
        if self._is_bus_shared and not self.group.is_leader:
            return set()
        return {OPERATOR_GRANT, *(grant for grant in self.tokens.list_grants() if grant.stream)}

    async def _reconcile_relays(self) -> None:
        """Start a relay for each topic that this member should publish, and stop the other relays."""
        async with self._relay_lock:
            grants = self._list_grants_to_publish()
            obsolete_grants = self._published_grants - grants
            self._published_grants = self._published_grants & grants
            await self._stop_parts(*map(get_topic_name, obsolete_grants))
            for grant in grants - self._published_grants:
                reader = EventReader(self.feed, self.access, grant)
                self._start_part(
                    get_topic_name(grant), EventRelay(reader, self.bus, partial(self._confirm_publisher, grant))
                )
            self._published_grants = grants

    async def _confirm_publisher(self, grant: ApiTokenGrant) -> None:
        """Catch up with the group, and raise Outage if this member should no longer publish the topic of ``grant``."""
        await self.group.catch_up()
        if grant not in self._list_grants_to_publish():
            raise Outage("this member does not publish it any more")

    async def _delete_unused_topic(self, name: str) -> Nothing:
        """On the leader, delete the topic of ``name`` unless a token has that name."""
        await self.group.confirm_leadership()
        await self._reconcile_relays()
        if not self.tokens.find_by_name(name):
            await self.bus.delete_topic(get_topic_name(ApiTokenGrant(name)))
        return Nothing()

    async def close(self) -> None:
        await self._stop_parts("topics")
        await self._stop_parts(*self._parts)
        try:
            self.feed.save_progress()
        except Outage as outage:
            structlog.get_logger().warning(f"events: {outage}")
        self.feed.store.close()

    def build_status_report(self) -> MessagingReport:
        """Return the kind of bus, the faults and the job counts as JSON, for ``ecos doctor``."""
        return {
            "bus": "Redis" if self._is_bus_shared else "SQLite",
            "faults": {name: part.fault for name, part in self._parts.items() if part.fault},
            "jobs": {
                name: {state: sum(job.state is state for job in dispatcher.cached_jobs) for state in JobState}
                for name, dispatcher in self.dispatchers.items()
            },
        }

    def collect(self) -> Iterator[Metric]:
        """Yield the Prometheus metrics of jobs and faults."""
        jobs = GaugeMetricFamily("ecos_jobs", "Jobs in the queues.", labels=["queue", "state"])
        report = self.build_status_report()
        for name, counts in report["jobs"].items():
            for state, count in counts.items():
                jobs.add_metric([name, state], count)
        yield jobs
        yield GaugeMetricFamily("ecos_messaging_faults", "Topics and queues that do not work.", len(report["faults"]))

    def _start_part(self, name: str, part: RestartablePart) -> None:
        self._parts[name] = part
        self._supervisor.keep_running(name, part)

    async def _stop_parts(self, *names: str) -> None:
        await self._supervisor.stop_parts(*[name for name in names if self._parts.pop(name, None)])
