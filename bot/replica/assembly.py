"""Defines one replica, which connects the log, the orchestrator and the endpoint for webhooks.

Production, the simulation and tests use the same code; they differ in the ports that they pass in.
"""

from collections.abc import Callable, Iterator, Mapping
from copy import replace
from enum import Enum, auto
from functools import partial

from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, InstallationId, TextId
from bot.config.policy import compute_policy_hash, describe_policy_deletions, refuse_emptied_policy
from bot.github.pacer import Pacer
from bot.github.reconcile import DeliveryAttempt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.leader import Leader
from bot.orchestrator.primary import PbftPrimary
from bot.orchestrator.runtime.context import ERASING_INBOUNDS, WorkerContext
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import get_entry_time, load_waiting_inbounds, recover_state
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.log_upgrade import build_reimport_request
from bot.orchestrator.sync.reconcile_worker import WebhookInbox
from bot.orchestrator.verify_decision import DecisionVerifier, SendCalls
from bot.orchestrator.why.bot_report import AllowanceReport, PendingWorkReport, PollingProgress
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.inbound import Inbound
from bot.record.observed import PLACEHOLDER_USER_ID, SCANNER_USER_ID
from bot.record.payload import PolicyAdopted, Received, WebhookDeliveriesReconciled, make_webhook_cause
from bot.record.policy import Policy
from bot.record.text import Place
from bot.state.backlog import BacklogKind, list_backlogs
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.agents import is_registered_bot
from bot.state.imports import is_synthetic_installation
from bot.state.model import State
from bot.webhooks.endpoint import LaggingMember, WebhookEndpoint, WebhookSettings
from bot.webhooks.metrics import BacklogAndRefusalCollector, BacklogSize
from bot.webhooks.translate import Texts, TranslatedDelivery
from bot.webhooks.translate.table import has_translator

MIN_REPORTED_PAUSE_MS = Duration(5_000)
"""Calls to GitHub are reported as held back only if they wait longer than this. Shorter pauses are usual."""
DEDUPLICATED_KINDS = frozenset({codec.get_kind_name(Received)})
"""The kinds of entries that have no effect if their key is in the log already."""
_FINAL_KINDS = DEDUPLICATED_KINDS | {codec.get_kind_name(WebhookDeliveriesReconciled)}
"""The kinds of log entries that settle a delivery: once one has its key, the delivery is not looked for any more."""


class LeaderDuty(Enum):
    """What a process does while it leads. In a PBFT group the primary decides, and the executor does the rest."""

    ALL = auto()
    DECIDE = auto()
    EXECUTE = auto()


class App(Record):
    """The GitHub App that a replica acts as, and the GitHub server that it uses."""

    id: int
    pages: str = "https://github.com"
    """The address of GitHub's web pages."""
    host: str = "github.com"
    duty: LeaderDuty = LeaderDuty.ALL
    is_sandbox: bool = False


class Replica:
    """One copy of the bot: it follows the log, keeps the state and accepts webhooks, and it decides while it leads.

    ``salt`` returns the salt for a text. Erased texts stay secret only if the salt is random.
    """

    def __init__(self, app: App, ports: Ports, salt: Callable[[], bytes], pacer: Pacer, limits: ReplicaLimits) -> None:
        self._ports = ports
        self._salt = salt
        self._pacer = pacer
        self.app_id = app.id
        self._context = context = WorkerContext(ports, pacer, app.pages, limits)
        self._gather_dependencies = dependencies = GatherDependencies(
            lambda: context.state,
            salt,
            app.host,
            webhooks=limits.has_webhooks,
            began=lambda: context.active_since,
            now=lambda: context.now,
            pages=app.pages,
            is_sandbox=app.is_sandbox,
        )
        self.contact = context.contact
        self.freshness = context.freshness
        self.freshness.is_exempt = app.duty is LeaderDuty.DECIDE
        self.on_delivery_fetched: Callable[[DeliveryAttempt, bytes], None] = lambda *_: None
        """A callback that gets each missed delivery that was read from GitHub, before the delivery is proposed."""
        self._own_endpoint = self._create_endpoint(WebhookSettings(app.id, ()), lambda *_: None)
        inbox = WebhookInbox(app.id, has_translator, self.is_accounted_for, self._receive_fetched_delivery)
        self.leader = (
            PbftPrimary(context, dependencies)
            if app.duty is LeaderDuty.DECIDE
            else Leader(context, dependencies, inbox, decides=app.duty is LeaderDuty.ALL)
        )
        self.shell = Shell(context, self.leader)

    @property
    def state(self) -> State:
        return self._context.state

    @property
    def inbounds(self) -> Mapping[str, Inbound]:
        """The inbound of each waiting cause, oldest first."""
        return self._context.inbounds

    async def wait_until(self, condition: Callable[[], object]) -> None:
        """Return once ``condition`` holds.

        The condition may depend only on the state and the log. The caller must limit the waiting time.
        """
        advanced = self._context.advanced
        while not condition():
            await advanced.wait(advanced.notification_count)

    def note_token_refused(self, installation: InstallationId) -> None:
        """Note that GitHub gives no token for ``installation``, which may therefore be suspended or gone."""
        self._context.on_token_refused(installation)

    async def catch_up_on_uses(self) -> None:
        """Wait a little for the manifests of recent pushes, if this replica reads them."""
        if self._context.catch_up_on_uses:
            await self._context.catch_up_on_uses()

    def build_recheck(self, send: SendCalls) -> DecisionVerifier:
        return DecisionVerifier(self._context, self._gather_dependencies, send)

    def has_received(self, cause: str) -> bool:
        """Return whether the log contains the webhook or command of this ``cause``."""
        return any(
            committed.entry.kind in DEDUPLICATED_KINDS for committed in self._ports.history.find_entries_by_key(cause)
        )

    def is_accounted_for(self, cause: str) -> bool:
        """Return whether the log contains the webhook of this ``cause``, or says that it was read and is ignored."""
        return any(committed.entry.kind in _FINAL_KINDS for committed in self._ports.history.find_entries_by_key(cause))

    def build_metrics_collector(self) -> BacklogAndRefusalCollector:
        """Return the collector for ``/metrics`` of the work that waits in this replica and the calls that
        GitHub refused.
        """
        return BacklogAndRefusalCollector(self._measure_pending_work, lambda: self._context.notices.refusal_counts)

    def _measure_pending_work(self) -> Iterator[BacklogSize]:
        """Yield, for each kind of pending work, how much of it waits and the age of the oldest in seconds.

        Work that waits on purpose is left out: that for a suspended installation, or for a list that GitHub
        does not show.
        """
        state = self.state
        now = self._context.now
        planned = [work for work, delay in self._context.delays.list_active(now).items() if delay.planned]
        groups = [
            group
            for group in list_backlogs(state, partial(get_entry_time, self._ports.history), planned)
            if group.what is BacklogKind.PARKED or not state.is_suspended(group.home)
        ]
        for kind in BacklogKind:
            groups_of_kind = [group for group in groups if group.what is kind]
            age = max(0, now - min((group.since for group in groups_of_kind), default=now))
            yield BacklogSize(kind, sum(len(group.works) for group in groups_of_kind), age / 1000)

    def build_status_report(self) -> PendingWorkReport:
        """Return as JSON what only this process knows about pending work, such as delays and rate limits."""
        context = self._context
        now = self._context.now
        staleness = self.freshness.find_staleness(self.state.repositories)
        held_until = {
            f"{'write' if writes else 'read'} {installation}": until
            for (installation, writes), until in self._pacer.get_waits().items()
            if until > now + MIN_REPORTED_PAUSE_MS
        }
        return {
            "surveyed": context.has_surveyed,
            "stale": staleness.message if staleness else None,
            "delays": {
                work: {"why": delay.why, "until": delay.until, "planned": delay.planned}
                for work, delay in context.delays.list_active(now).items()
            },
            "held": held_until,
            "missing": context.notices.missing,
            "ending": context.notices.sunset_notice,
            "refused": [(*refusal_key, count) for refusal_key, count in sorted(context.notices.refusal_counts.items())],
            "allowances": [
                AllowanceReport(
                    installation=allowance.installation,
                    limit=allowance.limit,
                    left=allowance.left,
                    most=allowance.most,
                    reset=allowance.reset,
                )
                for allowance in self._pacer.list_allowances(now)
            ],
        }

    def get_app_login(self) -> str | None:
        """Return the login under which the App writes, once GitHub has reported it."""
        app = self._gather_dependencies.app or self.state.app
        return f"{app.slug}[bot]" if app and app.user not in (SCANNER_USER_ID, PLACEHOLDER_USER_ID) else None

    def build_polling_report(self) -> PollingProgress:
        """Return the progress of polling as JSON."""
        contact = self.contact
        repositories = self.state.repositories
        polled = contact.get_poll_times()
        served = {repo for repo, repository in repositories.items() if repository.installation}
        failing = () if contact.is_offline else sorted(served & contact.poll_failures.keys())
        has_read_all = self._context.has_surveyed and contact.read_until
        return {
            "repositories": len(polled),
            "read_until": contact.oldest_poll_time if has_read_all else None,
            "unreachable": contact.outage_reason,
            "unreachable_since": contact.lost_at if contact.is_offline else None,
            "failing": {str(repositories[repo].snapshot.name): contact.poll_failures[repo] for repo in failing},
        }

    def recover(self) -> None:
        """Restore the state and the waiting causes from the log. Raises Misconfigured."""
        history = self._ports.history
        state = recover_state(history)
        if self._ports.as_user and not all(map(is_synthetic_installation, state.installations)):
            raise Misconfigured(
                "This is the data folder of an App, and a token cannot take it over: "
                "set ECOS_APP_ID and the App's key, or name another folder in ECOS_DATA_DIR"
            )
        self._context.resume(state, load_waiting_inbounds(history, state))

    async def adopt_policy(self, policy: Policy | None) -> None:
        """Append ``policy`` to the log if it differs from the current one. Raises Misconfigured if the policy
        was emptied.
        """
        if policy is None or compute_policy_hash(policy) == self.state.policy_hash:
            return
        refuse_emptied_policy(self.state.policy, policy)
        for loss in describe_policy_deletions(self.state.policy, policy):
            self._ports.warn(f"policy: {loss}")
        adopted = PolicyAdopted(compute_policy_hash(policy), policy)
        await self._ports.log.append([codec.encode_as_proposal(adopted, adopted.hash)])

    async def reimport_if_outdated(self) -> None:
        if request := build_reimport_request(self._ports.history, self.state):
            await self._ports.log.append([request])

    def build_webhook_endpoint(
        self,
        settings: WebhookSettings,
        count: Callable[[str, str], None] = lambda *_: None,
        lag: LaggingMember | None = None,
    ) -> WebhookEndpoint:
        """Return the endpoint that receives GitHub's webhooks for this replica.

        ``count`` is called with the event and the outcome of each delivery. A member of a group stores each
        text anew, since it cannot tell which texts are about to be erased.
        """
        endpoint = self._create_endpoint(settings, self._context.find_existing_text if lag is None else lambda *_: None)
        return replace(endpoint, count=count, lag=lag)

    async def _receive_fetched_delivery(self, attempt: DeliveryAttempt, payload: bytes) -> int:
        """Handle a delivery that was read from GitHub as the endpoint does, and return the HTTP status. Raises Outage.

        Such a delivery has no signature and needs none, since GitHub showed it in answer to the App's key.
        """
        self.on_delivery_fetched(attempt, payload)
        return (await self._own_endpoint.receive_delivery(attempt.event, attempt.delivery, payload)).status

    def _create_endpoint(
        self, settings: WebhookSettings, find_stored_text: Callable[[Place, str], TextId | None]
    ) -> WebhookEndpoint:
        def admits(webhook: TranslatedDelivery) -> bool:
            inbound = webhook.inbound
            if isinstance(inbound, ERASING_INBOUNDS):
                self._context.erasing_causes.add(make_webhook_cause(settings.app_id, inbound.source.delivery))
            return is_admitted(inbound, self.state, webhook.repository)

        return WebhookEndpoint(
            settings,
            self._append_proposal,
            admits,
            Texts(
                self._salt,
                find_stored_text,
                lambda bot, repo: is_registered_bot(bot, repo, self.state),
                lambda repo: find_configured_base(self.state, repo),
            ),
            lambda *_: None,
            encode=self._context.payload_cache.encode,
            attributed=self._ports.attributed,
        )

    async def _append_proposal(self, proposal: Proposal) -> None:
        self._context.words.add_texts(proposal.texts)
        await self._ports.log.append([proposal])
