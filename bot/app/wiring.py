"""The composition root: the only file that builds the production objects and connects them. It makes no decisions.

``replica_lifecycle.py`` starts and stops these objects.
"""

import os
import sys
from collections.abc import Callable
from copy import replace
from functools import partial

import apsw
from prometheus_client import CollectorRegistry
from starlette.applications import Starlette
from starlette.routing import Route, WebSocketRoute

from bot.api.at_leader import LeaderHandlers
from bot.api.calls import Calls, OperationRunner
from bot.api.freshness_relay import FreshnessRelay
from bot.api.handlers import MessagingHandlers, OperatorHandlers
from bot.api.health import Check, HealthEndpoints, check_log_health, check_task_health
from bot.api.mcp_route import McpEndpoint
from bot.api.operation import HandlerParts
from bot.api.operator import OperatorEndpoint, dispatch_operator_request
from bot.api.routes import WebhookRouter, build_messaging_routes, build_operator_routes
from bot.api.rpc.version_guard import VersionGuard
from bot.app.adapters import ReplicaAdapters, ReplicaTimeouts
from bot.app.operations import MESSAGING_OPERATIONS, OPERATIONS, OPERATOR_OPERATIONS, TOOLS
from bot.app.restore import revoke_restored_access
from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant
from bot.cluster.group import policy
from bot.cluster.group.ownership import require_standalone_ledger
from bot.cluster.group.service import GroupService
from bot.cluster.group.status import GroupMetricsCollector
from bot.cluster.untrusted.service import PbftService
from bot.cluster.untrusted.status import DroppedMessagesCollector
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.config.folder import get_own_writes_path, get_sessions_path, get_sleeps_path, load_or_create_replica_id
from bot.config.settings import Settings
from bot.config.variables import CREWS_QUEUE, IMPORTS_QUEUE
from bot.crews.matching import WordMatcher
from bot.crews.port import Crews
from bot.crews.settings import EXTRACTIVE
from bot.crews.shell import CrewPool
from bot.features.agents.runs.service.activities import list_running_programs
from bot.features.agents.runs.service.bindings import bind_runner_operations
from bot.features.agents.runs.service.handlers import RunService
from bot.features.agents.sessions.route import SessionEndpoint
from bot.features.agents.sessions.tools.service import SessionTools
from bot.features.agents.sessions.tools.view import format_context_sessions
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.agents.split.filing_pace import estimate_filing
from bot.features.agents.teams.planner import TeamPlanner
from bot.features.agents.teams.roster import WorkerRoster
from bot.features.agents.teams.solver_process import SolverProcess
from bot.features.agents.teams.staffing import StaffingService
from bot.features.agents.tools.registry import AgentRegistry
from bot.features.agents.tools.service import ClaimTools
from bot.features.oversight.preflight.tools.server_checks import ServerChecks
from bot.features.oversight.preflight.tools.service import PreflightService
from bot.features.oversight.preflight.tools.thread_checks import ThreadChecks
from bot.features.plans.drafts.research.shell import PaperServices
from bot.github.app_auth import AppAuth, UserAuth, load_private_key
from bot.github.client import HttpGitHub
from bot.github.own.attribution import AuthorRewriter
from bot.github.own.authorship import AuthorshipResolver
from bot.github.own.journal import RECOVERY_ADVICE, SCHEMA, OwnWriteJournal
from bot.github.own.port import AttributingGitHub, SealingGitHub
from bot.github.pacer import Pacer
from bot.github.port import GitHub
from bot.github.user_token import UserTokenGitHub
from bot.log.ledger import Ledger
from bot.log.port import ConsensusLog, Log
from bot.log.salts import generate_salt
from bot.log.schema import describe_read_error
from bot.log.solo import SoloLog
from bot.messaging.access import RepositoryAccess
from bot.messaging.bus.port import Bus
from bot.messaging.database import LazyDatabase
from bot.messaging.jobs.crews import QueuedCrews, build_crew_performer
from bot.messaging.jobs.pages import QueuedPages
from bot.messaging.jobs.worker import JobPerformer
from bot.messaging.service import MessagingDependencies, MessagingService
from bot.messaging.tokens import build_token_import
from bot.orchestrator.inputs.name_lookup import list_ecosystem_owners
from bot.orchestrator.runtime.limits import ReplicaLimits as LoopLimits
from bot.orchestrator.runtime.paper_library import PaperLibrary
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import refuse_newer_ledger
from bot.orchestrator.why.bot_report import BotReport, PollingReport
from bot.record.payload import Payload
from bot.record.plain import to_plain
from bot.replica.assembly import App, LeaderDuty, Replica
from bot.state.model import State
from bot.system.checked_clock import TOLERANCE_MS, CheckedClock
from bot.system.clock import wall_clock
from bot.system.garbage_collector import pause_garbage_collector
from bot.system.sleeps import Sleep, save_sleep
from bot.system.supervisor import TaskSupervisor
from bot.webhooks.metrics import RequestMetrics


class OpenedResources(Record):
    """The ledger, the bus and the clock, which are created before the other parts of a replica."""

    ledger: Ledger
    bus: Bus
    clock: CheckedClock | None


def _build_github_auth(
    settings: Settings, pbft: PbftService | None, machine_clock: Callable[[], Instant]
) -> AppAuth | UserAuth:
    if settings.user is not None:
        return settings.user
    key = (pbft and pbft.relay) or load_private_key(settings.private_key, settings.key_variable)
    # AppAuth gets the uncorrected clock, since it learns GitHub's time by itself.
    return AppAuth(str(settings.app_id), key, machine_clock)


def _build_loop_limits(timeouts: ReplicaTimeouts, settings: Settings, clock: CheckedClock | None) -> LoopLimits:
    """Return the loop's limits, with the polling mode and the budgets for language models taken from ``settings``."""
    polling = timeouts.polling if settings.poll else timeouts.slow_polling
    limits = replace(timeouts.loop, polling=polling, asleep=TOLERANCE_MS if clock else None)
    if settings.pbft is not None:
        # With a limit on superseded decisions, a lying replica could park a cause by superseding its decision.
        # Polling is off, since the replicas accept only what GitHub signed.
        limits = replace(limits, superseded=sys.maxsize, polling=None)
    else:
        limits = replace(limits, finds_plan_files=True)
    crews = settings.crews
    if crews is None:
        return limits
    return replace(limits, run=crews.run, split_run=crews.split_run, day=crews.day, model_reads_code=crews.reads_code)


def _may_have_model(settings: Settings) -> bool:
    """Return whether a language model is set, or the crews are left to workers, which have their own settings."""
    if settings.crews is None:
        return False
    return settings.crews.model.name != EXTRACTIVE or CREWS_QUEUE not in settings.local_queues


def _build_agreement(
    settings: Settings, ledger: Ledger, timeouts: ReplicaTimeouts, adapters: ReplicaAdapters
) -> tuple[GroupService | None, PbftService | None, ConsensusLog]:
    """Return the group service (None for a single replica) and the engine through which log entries are agreed on."""
    if settings.pbft is not None:
        pbft = PbftService(settings.pbft, ledger, settings, adapters.now, timeouts.pbft or PbftTimeouts())
        return None, pbft, adapters.agreement(pbft.engine)
    if settings.group is not None:
        group = GroupService(settings.group, ledger, settings, adapters.now)
        return group, None, group.engine
    require_standalone_ledger(ledger, ledger.path)
    if ledger.is_backup():
        revoke_restored_access(ledger, settings.data_dir)
    return (None, None, adapters.agreement(SoloLog(ledger, load_or_create_replica_id(settings.data_dir), adapters.now)))


class Bot:
    """Builds all parts of one replica and connects them.

    In a group, the bot has a ``member`` (for Raft or etcd) or a ``pbft`` service.
    """

    def __init__(
        self, settings: Settings, opened: OpenedResources, timeouts: ReplicaTimeouts, adapters: ReplicaAdapters
    ) -> None:
        ledger = opened.ledger
        machine_clock = adapters.now
        self.clock = opened.clock
        adapters = replace(adapters, now=self.clock or machine_clock)
        self.settings = settings
        self.ledger = ledger
        self.dashboard_sign_in_url = ""
        """The dashboard's address with the operator's key, once a dashboard has started."""
        self._build_webhook_settings = timeouts.hook
        self._answer_command = adapters.answer_command
        self.supervisor = TaskSupervisor()
        trusted_group, pbft, self.agreement = _build_agreement(settings, ledger, timeouts, adapters)
        self.group = trusted_group or pbft
        self.member = trusted_group.member if trusted_group else None
        self.pbft = pbft
        self.duty = pbft.duty if pbft else LeaderDuty.ALL
        self.github = HttpGitHub(
            settings.github_api_url, _build_github_auth(settings, pbft, machine_clock), timeout=timeouts.client_timeout
        )
        client = self._build_github_client(adapters.now)
        self._user_client = client if isinstance(client, UserTokenGitHub) else None
        log: Log = self.agreement
        if pbft is not None:
            log = pbft.restrict_log(log)
        basis = MessagingDependencies(ledger, log, self.clock or wall_clock, self.supervisor)
        access = RepositoryAccess(lambda: self.state, self._wrap_with_attribution(client), basis.now)
        self.messaging = MessagingService(settings.data_dir, opened.bus, basis, access, timeouts.jobs)
        self.relay = FreshnessRelay(lambda: self.replica, self.messaging.group)
        self.messaging.join(self.member)
        pages = QueuedPages(client, settings.github_api_url, self.messaging.dispatchers[IMPORTS_QUEUE], adapters.now)
        self.performers: dict[str, JobPerformer] = {IMPORTS_QUEUE: pages.perform_page_job}
        queued_crews = self._connect_crews(access)
        # GitHub cannot derive a narrower token from a user's, so with such a token no worker can read pages.
        github = adapters.github(self._wrap_with_attribution(self._user_client or pages))
        self.sessions = self._build_sessions(adapters)
        self._ports = Ports(
            adapters.now,
            ledger,
            log,
            github,
            queued_crews,
            folded=self._notify_parts_of_fold,
            session=self.sessions.read_contents,
            machine=machine_clock,
            on_sleep=self._record_sleep,
            as_user=settings.user is not None,
            pages=settings.item_link_base_url,
            lookout=self._attribution.rival_detector,
            # Only a group's first member has the file of a backup. The others get its entries from the log.
            copied_upto=max(ledger.detect_copy(), settings.group.founded if settings.group else Index(0)),
            may_have_model=_may_have_model(settings),
            planning_profile=settings.planning_profile,
            drafting_profile=settings.drafting_profile,
            pacer=Pacer(replace(timeouts.github, shared=settings.user is not None)),
        )
        if pbft is None:
            self._ports = replace(self._ports, attributed=self._attribution.attribute_webhook)
        if (research := settings.research) is not None:
            self._ports = replace(self._ports, library=PaperLibrary(PaperServices(research).query_papers, research))
        self.planner = TeamPlanner(SolverProcess(settings.crews) if settings.crews else None)
        self.replica = Replica(
            App(settings.app_id, settings.item_link_base_url, settings.github_host, self.duty, settings.is_sandbox),
            self._ports,
            generate_salt,
            self._ports.pacer,
            _build_loop_limits(timeouts, settings, self.clock),
        )
        self.shell = self.replica.shell
        self._connect_operations(access)
        self._register_metrics()
        self._connect_clock()

    def _connect_crews(self, access: RepositoryAccess) -> Crews:
        """Create the crews of this replica, and return those through which its decisions reach them or a worker's."""
        crew_settings = self.settings.crews
        self.crews: Crews = WordMatcher() if crew_settings is None else CrewPool(crew_settings)
        if crew_settings is None:
            return self.crews
        self.performers[CREWS_QUEUE] = build_crew_performer(self.crews, crew_settings.model)
        return QueuedCrews(self.messaging.dispatchers[CREWS_QUEUE], access.state)

    def _build_github_client(self, now: Callable[[], Instant]) -> GitHub:
        """Set up the attribution of ecos's own writes, and return the GitHub client for the App or the user's token.

        An App also reads the journal of own writes, if a token wrote from this data folder before.
        """
        path = get_own_writes_path(self.settings.data_dir)
        as_user = self.settings.user is not None
        self._own_writes = LazyDatabase(path, SCHEMA, RECOVERY_ADVICE)
        journal = OwnWriteJournal(self._own_writes.execute, os.urandom(32)) if as_user or path.exists() else None
        self._attribution = AuthorRewriter(AuthorshipResolver(journal, lambda: self.state))
        self._attribution.rival_detector.is_enabled = not self.settings.is_trial
        if journal is None or not as_user:
            return self.github
        sealing = SealingGitHub(self.github, self._attribution, journal, now)
        return UserTokenGitHub(sealing, list_ecosystem_owners, lambda: self.state)

    def _wrap_with_attribution(self, github: GitHub) -> GitHub:
        """Wrap ``github`` so that its answers attribute ecos's own writes to ecos.

        In a PBFT group it is returned unwrapped, since the replicas accept only what GitHub sent.
        """
        return github if self.pbft else AttributingGitHub(github, self._attribution)

    def _connect_operations(self, access: RepositoryAccess) -> None:
        messaging = self.messaging
        self.calls = calls = Calls(self.replica, self._ports, generate_salt)
        self.claims = ClaimTools(
            calls, messaging.feed, partial(format_context_sessions, self.sessions), messaging.tokens
        )
        leader = LeaderHandlers(messaging.group, access, self._ports)
        self._versions = VersionGuard(messaging.group, self._ports.now)
        self.runs = RunService(calls, self.claims, messaging.tokens, messaging.group, leader)
        self.runs.known_runners.list_refused_clients = self._versions.list_refused
        self.preflight = PreflightService(self.runs, leader)
        self._ports.job_board.draft_checker = ThreadChecks(self.preflight, access, self._ports)
        self.staffing = StaffingService(WorkerRoster(calls, access), self.planner)
        self._session_endpoint = SessionEndpoint(self.sessions, calls, access, messaging.tokens)
        parts = [
            calls,
            self.claims,
            self.runs,
            self.preflight,
            ServerChecks(self.runs, self.preflight, messaging.tokens, leader),
            self.staffing,
            AgentRegistry(calls, access, messaging.tokens),
            SessionTools(calls, self.sessions, messaging.group),
            MessagingHandlers(messaging),
            OperatorHandlers(
                self.replica,
                self._ports,
                self.settings.item_link_base_url,
                self._build_status_report,
                lambda: self.dashboard_sign_in_url,
            ),
        ]
        handler_parts = HandlerParts(parts, bind_runner_operations(self.runs, self.claims))
        self.operations = OperationRunner(
            handler_parts, access, self._ports, self.claims.renew_claims, self.runs.reports.get_fingerprints
        )

    def _connect_clock(self) -> None:
        if (clock := self.clock) is not None:
            self.github.on_date_header = clock.observe_date_header
            clock.request_github_time = self.github.request_server_date
            clock.on_correction = self.shell.handle_clock_correction
            clock.on_tick = self.shell.run_due_timers

    def _record_sleep(self, began: Instant, ended: Instant) -> None:
        # At first the clock counts from the end of the log, so its first jump only makes up for a stop.
        if self.clock is not None and self.clock.has_github_answered:
            save_sleep(get_sleeps_path(self.settings.data_dir), Sleep(began, ended))

    def _register_metrics(self) -> None:
        self.registry = CollectorRegistry()
        self.meters = RequestMetrics(self.registry)
        self.meters.track_missing_deliveries(lambda: len(self.state.missed_deliveries))
        self.registry.register(self.replica.build_metrics_collector())
        self.registry.register(self.messaging)
        if self.group is not None:
            self.registry.register(GroupMetricsCollector(self.group.build_status))
        if (pbft := self.pbft) is not None:
            self.registry.register(DroppedMessagesCollector(lambda: pbft.engine.member.dropped))

    @property
    def state(self) -> State:
        return self.replica.state

    def _build_sessions(self, adapters: ReplicaAdapters) -> SessionService:
        store = EditStore(get_sessions_path(self.settings.data_dir))
        origin = os.urandom(8).hex()
        sessions = SessionService(store, lambda: self.state, self.ledger.get_text, adapters.now, origin)
        if (member := self.member) is not None:
            sessions.join_gossip(member.peers, lambda: member.roster.seats)
        return sessions

    def _notify_parts_of_fold(self, before: State, after: State, payload: Payload | None) -> None:
        """Tell the parts that follow the state that a log entry was folded."""
        if self.member is not None:
            self.member.on_entry_folded(before, after, payload)
        if self.pbft is not None:
            self.pbft.on_entry_folded(before, after, payload)
        self.messaging.on_entry_folded(before, after, payload)
        self.claims.on_entry_folded(before, after, payload)
        self.runs.on_entry_folded(payload)
        self.runs.reports.on_entry_folded(payload)
        self.sessions.handle_folded_entry(before, after, payload)

    def close_files(self) -> None:
        """Close the files that the bot opened itself beside the ledger: the sessions and the journal of own writes."""
        self.sessions.documents.store.close()
        self._own_writes.close()

    def recover(self) -> None:
        """Restore the state and the waiting causes from the ledger."""
        try:
            refuse_newer_ledger(self.ledger.get_newest_fold_version(), self.ledger.find_newest_entry("decided"))
            with pause_garbage_collector():
                self.replica.recover()
            self.messaging.tokens.load_from_log()
        except apsw.Error as error:
            raise Misconfigured(f"{self.ledger.path}: {describe_read_error(error)}") from error

    async def take_leadership(self) -> None:
        """Become the leader, as a single replica or as the executor of a PBFT group. Raises Outage."""
        fence = await self.agreement.claim_leadership()
        if self.pbft is not None:
            await self.pbft.catch_up()
        await self.apply_policy_and_upgrade()
        await self.agreement.append(build_token_import(self.settings.data_dir, self.ledger))
        self.messaging.tokens.load_from_log()
        self.shell.lead(fence, await self.agreement.fetch_read_index())

    async def apply_policy_and_upgrade(self) -> None:
        """Append the log entries that a new policy or a new version of ecos needs."""
        if self.member is None:
            await self.replica.adopt_policy(self.settings.policy)
        else:
            await policy.adopt_policy_at_startup(self.member, self.replica, self.settings.policy)
        await self.replica.reimport_if_outdated()

    def build_router(self, token: str) -> tuple[WebhookRouter, Callable[[], None]]:
        """Return the router with all HTTP routes, and a callback that ends the open long-polling requests."""
        secrets = tuple(secret.encode() for secret in self.settings.webhook_secrets)
        webhook_settings = self._build_webhook_settings(self.settings.app_id, secrets)
        group = self.group
        endpoint = self.replica.build_webhook_endpoint(
            webhook_settings, self.meters.count_webhook, self.pbft or self.member
        )
        if self.pbft is not None:
            endpoint = self.pbft.attach_replica(self.replica, self.agreement, self._ports.github, endpoint)
        leader_check = group.check_readiness if group else self._check_leadership
        checks = {
            "log": lambda: check_log_health(self.agreement),
            "leader": leader_check,
            "tasks": lambda: check_task_health(self.supervisor),
        }
        health = HealthEndpoints(checks, self.registry)
        run_operator_act = partial(dispatch_operator_request, OPERATOR_OPERATIONS, self.operations.run)
        operator = OperatorEndpoint(
            token, group.wrap_terminal_handler(self.replica, run_operator_act) if group else run_operator_act
        )
        is_executor = self.duty is not LeaderDuty.DECIDE  # agents and sessions are the executor's
        operations = OPERATIONS.values() if is_executor else MESSAGING_OPERATIONS
        extra_routes, close_messaging = build_messaging_routes(
            self.messaging, operator, operations, self.operations.run, self._versions
        )
        if self._answer_command is not None:
            terminal = OperatorEndpoint(token, partial(self._answer_command, lambda: self.state))
            extra_routes.append(Route("/terminal", terminal.handle_request, methods=["POST"]))
        if is_executor:
            mcp = McpEndpoint(TOOLS, self.operations.run, self.messaging.tokens, operator, self.settings.mcp)
            session_route = WebSocketRoute("/sessions/{session}", self._session_endpoint.handle_connection)
            extra_routes += (Route("/mcp", mcp), session_route)

        def end_requests() -> None:
            close_messaging()
            self.claims.stop_waiting()

        return WebhookRouter(
            endpoint, Starlette(routes=build_operator_routes(health, operator) + extra_routes)
        ), end_requests

    def build_polling_report(self) -> PollingReport:
        """Return the status of polling as JSON."""
        user = self.settings.user
        writer = self._user_client.login if self._user_client else self.replica.get_app_login()
        return {"token": user.source if user else None, "writer": writer, **self.replica.build_polling_report()}

    def _build_status_report(self) -> BotReport:
        counts = self.meters.signatures
        sections: BotReport = {
            "signatures": {"valid": counts.valid, "wrong": counts.wrong, "last_valid": counts.last_valid},
            "messaging": self.messaging.build_status_report(),
        }
        sections["turns"] = to_plain(self.runs.collect_live_facts())
        programs = list_running_programs(self.replica.state, self.runs.reports, self.runs.jobs.board)
        sections["programs"] = [*map(to_plain, programs)]
        now = self._ports.now()
        filing = estimate_filing(self.replica.state, self._ports.pacer, now)
        if filing and (sentence := filing.describe(now)):
            sections["filing"] = sentence
        sections["background"] = self.supervisor.build_report()
        if self.clock is not None:
            sections["clock"] = self.clock.build_report()
        if self.settings.poll:
            sections["polling"] = self.build_polling_report()
        return {"running": True, **sections, **self.replica.build_status_report()}

    def _check_leadership(self) -> Check:
        return Check(self.shell.is_leading, f"term {self.agreement.get_status().term}")
