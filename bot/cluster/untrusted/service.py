"""Connects the parts of a PBFT member in a running bot, and answers ``ecos group``."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from dataclasses import dataclass, replace

import structlog

from bot import __version__
from bot.api.health import Check
from bot.api.operator import OperatorPayload
from bot.cluster.group.checkpoints import Checkpoints, in_thread
from bot.cluster.group.member import ROUND
from bot.cluster.group.reports import Report, Reports, Setup
from bot.cluster.group.service import Speak, listen_for_members
from bot.cluster.group.status import GroupStatus, has_quorum, summary
from bot.cluster.group.versions import own_version
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.pbft.engine import Pbft
from bot.cluster.pbft.requests import replica_of
from bot.cluster.untrusted.founding import credentials_of, enrol
from bot.cluster.untrusted.gateway import Gateway, Progress, Relay
from bot.cluster.untrusted.intake import Intake, Sweeper
from bot.cluster.untrusted.review import Review
from bot.cluster.untrusted.status import status_of
from bot.cluster.untrusted.times import Times
from bot.cluster.untrusted.watchdog import watch_primary
from bot.config.pbft import PbftFile
from bot.config.settings import Settings
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.ed25519 import Ed25519
from bot.consensus.quorum import NodeId
from bot.errors import Outage, UserMistake
from bot.frozen import replace as changed
from bot.github.port import GitHub
from bot.log.history import History
from bot.log.outcome import Refused
from bot.log.port import Fence, Log, Receipt
from bot.record import codec
from bot.record.entry import CommittedEntry, Proposal
from bot.record.payload import Decided, Parked, Payload
from bot.record.plain import to_plain
from bot.replica import LeaderDuty, Replica
from bot.state.model import State
from bot.vocabulary import Index, Instant
from bot.webhooks.endpoint import WebhookEndpoint

log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class _DecisionsOnly:
    """Implements ``Log`` for a replica. It refuses at once what the others would refuse."""

    log: Log

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        if any(
            one.kind not in (codec.get_kind_name(Decided), codec.get_kind_name(Parked))
            for one in batch
        ):
            raise Refused("a replica of a PBFT group takes no commands: run this at the executor")
        return await self.log.append(batch)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self.log.follow_entries(after)

    async def confirm_leadership(self, fence: Fence) -> None:
        await self.log.confirm_leadership(fence)


class PbftService:
    """Raises Misconfigured. The caller closes ``engine`` and ``listening``. Implements ``Lag``.

    ``starting``: it has not caught up with the group since its start; an executor does not act yet.
    """

    def __init__(
        self,
        file: PbftFile,
        history: History,
        settings: Settings,
        now: Callable[[], Instant],
        times: Times,
    ) -> None:
        self._file, self._now, self._times = file, now, times
        credentials = credentials_of(file)
        enrol(history, file, settings.ledger_path)
        self.listening = listen_for_members(*file.listen, settings)
        members = {NodeId(nth): one for nth, one in enumerate(file.members)}
        ids = {one.name: replica_of(node) for node, one in members.items()}
        self.mesh = Mesh(file.group, replica_of(file.me), credentials, ids)
        self.mesh.set_expected_members({one.name: one.address for one in file.members}, ())
        keys = Ed25519(file.key, {node: one.public_key for node, one in members.items()})
        committee = Committee(file.group, len(members) - 1, file.me, keys)
        self.engine = Pbft(history, committee, self.mesh, now, times.pace)
        self.engine.check_with(self._check)
        self.starting, self.size = True, len(members)
        self.duty = LeaderDuty.EXECUTE if file.is_executor else LeaderDuty.DECIDE
        self._progress = Progress()
        self._connected = asyncio.Event()
        self._relay = Relay(self.mesh, self._progress)
        self.relay = None if file.is_executor else self._relay.as_app
        self._reports, self._checkpoints = Reports(self.mesh), Checkpoints(in_thread)
        self._setup, self._version = Setup.of(settings), own_version()

    def log(self, agreement: Log) -> Log:
        """The log that this member's ``Replica`` may append to."""
        return agreement if self._file.is_executor else _DecisionsOnly(agreement)

    def connect(
        self, replica: Replica, agreement: Log, github: GitHub, endpoint: WebhookEndpoint
    ) -> WebhookEndpoint:
        """Call it before :meth:`run`. Returns the webhook endpoint to use."""
        public, own = (replace(endpoint, propose=Intake(agreement, replica).take) for _ in range(2))
        self._replica = replica
        self._review = Review(replica, github, endpoint, self._relay, self._times)
        self._sweeper = Sweeper(replica, github, own, self._now, self._times)
        if self._file.is_executor:
            Gateway(self.mesh, replica, github, self._progress, self._sweeper.deliveries.find)
        self._progress.note(replica.state.applied)
        self._connected.set()
        return public

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        self._progress.note(after.applied)
        self._checkpoints.folded(before, after, payload)

    async def catch_up(self) -> None:
        """Raises Outage."""
        await self._progress.reach(await self.engine.fetch_read_index())

    async def run(self, claim: Callable[[], Awaitable[None]]) -> None:
        """Until it is cancelled. The executor calls ``claim`` to begin its term."""
        try:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._checkpoints.run())
                tasks.create_task(self._start(claim))
                while True:
                    self._report()
                    await asyncio.sleep(ROUND)
        except ExceptionGroup as failed:
            raise failed.exceptions[0] from None

    def status(self) -> GroupStatus:
        return status_of(self._file, self.engine.member, self._reports.current, self.mesh.problems)

    def check(self) -> Check:
        """Whether webhooks that this member takes can be committed."""
        status = self.status()
        if self.starting or not status.acting:
            return Check(ok=False, detail="the group does not work: see `ecos group status`")
        return Check(ok=True, detail=f"view {status.term}, led by {status.leader}")

    def speaking(self, _: Replica, alone: Speak) -> Speak:
        """Adds the acts of ``ecos group`` to those of a single replica."""

        async def speak(act: OperatorPayload) -> OperatorPayload:
            if act.get("group") == "current":
                await self.catch_up()
            elif act.get("group", "status") != "status":
                raise UserMistake(
                    "a PBFT group has fixed members, which choose their primary: see docs/machines.md to replace one"
                )
            if act.keys() & {"words", "erase", "unpark"} and not has_quorum(
                status := self.status()
            ):
                raise Outage(f"{summary(status)} The command was not sent: try again later.")
            if "group" in act:
                return dict(to_plain(self.status()))
            if "report" in act:
                status = self.status()
                own = {"group": to_plain(status), "group_summary": summary(status)}
                return {**await alone(act), **own}
            return await alone(act)

        return speak

    async def work(self) -> OperatorPayload:
        """Empty: the primary may lie, so it is not asked what it works on."""
        return {}

    async def _start(self, claim: Callable[[], Awaitable[None]]) -> None:
        warned = ""
        while self.starting:
            try:
                await (claim() if self._file.is_executor else self.catch_up())
                self.starting = False
            except Outage as outage:
                if warned != str(outage):
                    warned = str(outage)
                    log.warning("waiting for the group: see `ecos group status`", why=warned)
                await asyncio.sleep(ROUND)
        log.info("caught up with the group", entry=self._progress.applied)
        if self._file.is_executor:
            # not earlier: a replica needs the policy in the log to check a delivery
            await self._sweeper.run()
        else:
            self.engine.on_lead(self._decide_if_primary)
            self._decide_if_primary()
            await watch_primary(self.engine, self._replica, self._times.overdue)

    def _decide_if_primary(self) -> None:
        shell, fence = self._replica.shell, self.engine.fence
        shell.step_down()
        if fence is not None:
            shell.lead(fence, self.engine.get_status().committed)

    async def _check(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        """A replica approves its own decisions unchecked. It checks its own webhooks, which may be forged."""
        if origin == self._file.me and all(one.term is not None for one in batch):
            return None
        await self._connected.wait()
        await self._progress.reach(self.engine.get_status().committed)
        return await self._review.check(origin, batch)

    def _report(self) -> None:
        applied, digests, able = (
            self._progress.applied,
            self._checkpoints.digests,
            not self.starting,
        )
        own = Report(__version__, self._version, applied, self.starting, able, digests, self._setup)
        trouble = self._sweeper.deliveries.trouble or self._review.trouble or ""
        refused = tuple((origin, *refusal) for origin, refusal in self._review.refused.items())
        self._reports.exchange(changed(own, trouble=trouble, refused=refused))
