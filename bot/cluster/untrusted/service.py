"""Connects the parts of a PBFT member in a running bot, and answers ``ecos group``."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from copy import replace
from dataclasses import dataclass

import structlog

from bot.api.health import Check
from bot.api.operator import OperatorPayload
from bot.basics.errors import Outage, UserMistake
from bot.basics.record import replace as changed
from bot.basics.vocabulary import Index, Instant
from bot.cluster.group.checkpoints import StateCheckpoints
from bot.cluster.group.member import REPORT_INTERVAL_SECONDS
from bot.cluster.group.reports import Report, ReportExchange, SettingsHashes
from bot.cluster.group.service import TerminalHandler, listen_for_members
from bot.cluster.group.status import GroupStatus, has_pbft_quorum, render_group_summary
from bot.cluster.mesh.mesh import Mesh
from bot.cluster.pbft.engine import PbftEngine
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.cluster.untrusted.founding import enrol_ledger, load_member_credentials
from bot.cluster.untrusted.gateway import AppliedIndexWatcher, ExecutorClient, ExecutorGateway
from bot.cluster.untrusted.intake import MissedWebhookSweeper, WebhookIntake
from bot.cluster.untrusted.review import RequestReviewer
from bot.cluster.untrusted.status import build_pbft_status
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.cluster.untrusted.watchdog import watch_primary
from bot.config.pbft import PbftFile
from bot.config.settings import Settings
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.ed25519 import Ed25519Keys
from bot.consensus.quorum import NodeId
from bot.github.port import GitHub
from bot.log.errors import Refused
from bot.log.history import History
from bot.log.port import Fence, Log, Receipt
from bot.orchestrator.why.bot_report import PendingWorkReport
from bot.record import codec
from bot.record.entry import CommittedEntry, Proposal
from bot.record.payload import Decided, Parked, Payload
from bot.record.plain import to_plain
from bot.replica.assembly import LeaderDuty, Replica
from bot.state.model import State
from bot.webhooks.endpoint import WebhookEndpoint

log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class _DecisionsOnlyLog:
    """The ``Log`` of a PBFT replica, which takes only decisions and parked events.

    It refuses at once what the other replicas would refuse.
    """

    log: Log

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        if any(proposal.kind not in (codec.get_kind_name(Decided), codec.get_kind_name(Parked)) for proposal in batch):
            raise Refused("a replica of a PBFT group takes no commands: run this at the executor")
        return await self.log.append(batch)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self.log.follow_entries(after)

    async def confirm_leadership(self, fence: Fence) -> None:
        await self.log.confirm_leadership(fence)


class PbftService:
    """Builds and runs the mesh, the engine and the checks of a PBFT member, and answers questions about the group.

    It implements ``LaggingMember``: ``starting`` is true until the member has caught up with the group after its start,
    and until then an executor does not act. The constructor raises Misconfigured. The caller closes
    ``engine`` and ``listening``.
    """

    def __init__(
        self, file: PbftFile, history: History, settings: Settings, now: Callable[[], Instant], timeouts: PbftTimeouts
    ) -> None:
        self._file, self._now, self._timeouts = file, now, timeouts
        credentials = load_member_credentials(file)
        enrol_ledger(history, file, settings.ledger_path)
        self.listening = listen_for_members(*file.listen, settings)
        members = {NodeId(number): party for number, party in enumerate(file.members)}
        ids = {party.name: to_pbft_replica_id(node) for node, party in members.items()}
        self.mesh = Mesh(file.group, to_pbft_replica_id(file.me), credentials, ids)
        self.mesh.update_connections_and_revocations({party.name: party.address for party in file.members}, ())
        keys = Ed25519Keys(file.key, {node: party.public_key for node, party in members.items()})
        committee = Committee(file.group, len(members) - 1, file.me, keys)
        self.engine = PbftEngine(history, committee, self.mesh, now, timeouts.pace)
        self.engine.set_request_check(self._check_request)
        self.starting, self.member_count = True, len(members)
        self.duty = LeaderDuty.EXECUTE if file.is_executor else LeaderDuty.DECIDE
        self._progress = AppliedIndexWatcher()
        self._connected = asyncio.Event()
        self._executor_client = ExecutorClient(self.mesh, self._progress)
        self.relay = None if file.is_executor else self._executor_client.send_as_app
        self._reports, self._checkpoints = (ReportExchange(self.mesh), StateCheckpoints())
        self._settings_hashes = SettingsHashes.from_settings(settings)

    def restrict_log(self, agreement: Log) -> Log:
        """Return the log that this member's ``Replica`` may append to. Only the executor gets the unrestricted one."""
        return agreement if self._file.is_executor else _DecisionsOnlyLog(agreement)

    def attach_replica(
        self, replica: Replica, agreement: Log, github: GitHub, endpoint: WebhookEndpoint
    ) -> WebhookEndpoint:
        """Build the parts that need the replica, and return the webhook endpoint to use. Call it before :meth:`run`."""
        public_endpoint, sweeper_endpoint = (
            replace(endpoint, propose=WebhookIntake(agreement, replica).enqueue) for _ in range(2)
        )
        self._replica = replica
        self._reviewer = RequestReviewer(replica, github, endpoint, self._executor_client, self._timeouts)
        self._sweeper = MissedWebhookSweeper(replica, github, sweeper_endpoint, self._now, self._timeouts)
        if self._file.is_executor:
            ExecutorGateway(self.mesh, replica, github, self._progress, self._sweeper.deliveries.find)
        self._progress.set_applied(replica.state.applied_index)
        self._connected.set()
        return public_endpoint

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        self._progress.set_applied(after.applied_index)
        self._checkpoints.on_entry_folded(before, after, payload)

    async def catch_up(self) -> None:
        """Wait until the state includes everything that the group has committed. Raises Outage."""
        await self._progress.wait_until_applied(await self.engine.fetch_read_index())

    async def run(self, claim: Callable[[], Awaitable[None]]) -> None:
        """Start this member and send its reports until the task is cancelled.

        The executor calls ``claim`` to begin its term.
        """
        try:
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._checkpoints.run())
                tasks.create_task(self._start_up(claim))
                while True:
                    self._exchange_reports()
                    await asyncio.sleep(REPORT_INTERVAL_SECONDS)
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None

    def build_status(self) -> GroupStatus:
        return build_pbft_status(self._file, self.engine.member, self._reports.current, self.mesh.connection_problems)

    def check_readiness(self) -> Check:
        """Report whether the webhooks that this member takes can be committed."""
        status = self.build_status()
        if self.starting or not status.acting:
            return Check(ok=False, detail="the group does not work: see `ecos group status`")
        return Check(ok=True, detail=f"view {status.term}, led by {status.leader}")

    def wrap_terminal_handler(self, _: Replica, replica_handler: TerminalHandler) -> TerminalHandler:
        """Return a handler that answers ``ecos group`` requests, and passes all others to a single replica's
        handler.
        """

        async def handle_request(request: OperatorPayload) -> OperatorPayload:
            if request.get("group") == "current":
                await self.catch_up()
            elif request.get("group", "status") != "status":
                raise UserMistake(
                    "a PBFT group has fixed members, which choose their primary: "
                    "see docs/reference/machines.md to replace one"
                )
            if request.keys() & {"words", "erase", "unpark"} and not has_pbft_quorum(status := self.build_status()):
                raise Outage(f"{render_group_summary(status)} The command was not sent: try again later.")
            if "group" in request:
                return dict(to_plain(self.build_status()))
            if "report" in request:
                status = self.build_status()
                group_fields = {"group": to_plain(status), "group_summary": render_group_summary(status)}
                return {**await replica_handler(request), **group_fields}
            return await replica_handler(request)

        return handle_request

    async def fetch_leader_work_report(self) -> PendingWorkReport:
        """Return an empty report. The primary may lie, so it is not asked what it works on."""
        return {}

    async def _start_up(self, claim: Callable[[], Awaitable[None]]) -> None:
        """Claim a term or catch up, retrying after outages. Then run the executor's sweeper or a replica's watchdog."""
        last_warning = ""
        while self.starting:
            try:
                await (claim() if self._file.is_executor else self.catch_up())
                self.starting = False
            except Outage as outage:
                if last_warning != str(outage):
                    last_warning = str(outage)
                    log.warning("waiting for the group: see `ecos group status`", why=last_warning)
                await asyncio.sleep(REPORT_INTERVAL_SECONDS)
        log.info("caught up with the group", entry=self._progress.applied)
        if self._file.is_executor:
            # not earlier: a replica needs the policy in the log to check a delivery
            await self._sweeper.run()
        else:
            self.engine.on_lead(self._decide_if_primary)
            self._decide_if_primary()
            await watch_primary(self.engine, self._replica, self._timeouts.overdue)

    def _decide_if_primary(self) -> None:
        """Let the replica decide if it is the primary, and stop it otherwise."""
        shell, fence = self._replica.shell, self.engine.fence
        shell.step_down()
        if fence is not None:
            shell.lead(fence, self.engine.get_status().committed)

    async def _check_request(self, origin: NodeId, batch: Sequence[Proposal]) -> str | None:
        """Return why a request must not enter the log, or None if this replica approves it.

        A replica approves its own decisions unchecked. It does check its own webhooks, since they may be
        forged.
        """
        if origin == self._file.me and all(proposal.term is not None for proposal in batch):
            return None
        await self._connected.wait()
        await self._progress.wait_until_applied(self.engine.get_status().committed)
        return await self._reviewer.check(origin, batch)

    def _exchange_reports(self) -> None:
        applied, digests, able = (self._progress.applied, self._checkpoints.digests, not self.starting)
        own_report = Report(applied, self.starting, able, digests, self._settings_hashes)
        trouble = self._sweeper.deliveries.last_error or self._reviewer.last_error or ""
        refused = tuple((origin, *refusal) for origin, refusal in self._reviewer.refusals_by_origin.items())
        self._reports.exchange(changed(own_report, trouble=trouble, refused=refused))
