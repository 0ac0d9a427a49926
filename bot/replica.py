"""One replica: connects the log, the orchestrator and the endpoint for webhooks.

Production, the simulation and tests use the same code; they differ in the ports that they pass in.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import asdict, dataclass, replace
from enum import Enum, auto
from functools import partial
from typing import Any

from bot.config.policy import check_change, losses, policy_hash
from bot.errors import Misconfigured
from bot.github.pacer import Pacer
from bot.github.reconcile import Attempt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.leader import Leader
from bot.orchestrator.primary import Primary
from bot.orchestrator.runtime.context import ERASING_INBOUNDS, Context
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.recovery import get_entry_time, load_waiting_inbounds, recover_state
from bot.orchestrator.shell import Shell
from bot.orchestrator.sync.earlier_entries import is_log_older_than_rules
from bot.orchestrator.sync.reconcile_worker import WebhookInbox
from bot.orchestrator.verify_decision import DecisionVerifier, SendCalls
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.inbound import Inbound
from bot.record.observed import SCANNER_USER_ID, STAND_IN_USER_ID
from bot.record.payload import PolicyAdopted, Received, Reconciled, make_webhook_cause
from bot.record.policy import Policy
from bot.record.text import Place
from bot.state.backlog import BacklogKind, list_backlogs
from bot.state.feature_tables.agents import is_registered_bot
from bot.state.imports import is_synthetic_installation
from bot.state.model import State
from bot.vocabulary import Duration, InstallationId, TextId
from bot.webhooks.endpoint import LaggingMember, WebhookEndpoint, WebhookSettings
from bot.webhooks.metrics import BacklogSize, WorkMetricsCollector
from bot.webhooks.translate import Texts, Translated
from bot.webhooks.translate.table import has_translator

NOTICEABLE = Duration(5_000)
"""Shorter pauses between calls are usual."""
COMPLETE_SINCE = 8
"""The version of the rules from which on an import reads assignees, labels and GitHub's own relations."""
ONCE_KINDS = frozenset({codec.get_kind_name(Received)})
"""The kinds of entries that have no effect if their key is in the log already."""
_FINAL_KINDS = ONCE_KINDS | {codec.get_kind_name(Reconciled)}
"""After one of these under its key, a delivery is not looked for any more."""


class Duty(Enum):
    """What a process does while it leads. In a PBFT group the primary decides, and the executor does the rest."""

    ALL = auto()
    DECIDE = auto()
    EXECUTE = auto()


@dataclass(frozen=True, slots=True)
class App:
    """The GitHub App that a replica acts as, and its GitHub server: ``pages`` is the address of the web pages."""

    id: int
    pages: str = "https://github.com"
    host: str = "github.com"
    duty: Duty = Duty.ALL


class Replica:
    """``salt`` returns the salt of a text. Erased texts stay secret only if it is random.

    ``fetched`` is called with each missed delivery that was read from GitHub, before it is proposed.
    """

    def __init__(
        self, app: App, ports: Ports, salt: Callable[[], bytes], pacer: Pacer, limits: Limits
    ) -> None:
        self._ports = ports
        self._salt = salt
        self._pacer = pacer
        self.app_id = app.id
        self._context = context = Context(ports, pacer, app.pages, limits)
        self._around = around = GatherDependencies(
            lambda: context.state,
            salt,
            app.host,
            webhooks=limits.has_webhooks,
            began=lambda: context.active_since,
            now=lambda: context.now,
        )
        self.contact = context.contact
        self.freshness = context.freshness
        self.freshness.is_exempt = app.duty is Duty.DECIDE
        self.fetched: Callable[[Attempt, bytes], None] = lambda *_: None
        self._own_endpoint = self._endpoint(WebhookSettings(app.id, ()), lambda *_: None)
        inbox = WebhookInbox(app.id, has_translator, self.accounted_for, self._take)
        self.leader = (
            Primary(context, around)
            if app.duty is Duty.DECIDE
            else Leader(context, around, inbox, decides=app.duty is Duty.ALL)
        )
        self.shell = Shell(context, self.leader)

    @property
    def state(self) -> State:
        return self._context.state

    @property
    def inbounds(self) -> Mapping[str, Inbound]:
        """What each waiting cause received, oldest first."""
        return self._context.inbounds

    async def wait_until(self, condition: Callable[[], object]) -> None:
        """Return when ``condition`` holds. It may depend only on the state and the log. The caller limits the time."""
        advanced = self._context.advanced
        while not condition():
            await advanced.wait(advanced.rung)

    def shut_out(self, installation: InstallationId) -> None:
        """GitHub gives no token for it, so it may be suspended or gone."""
        self._context.on_token_refused(installation)

    def recheck(self, send: SendCalls) -> DecisionVerifier:
        return DecisionVerifier(self._context, self._around, send)

    def received(self, cause: str) -> bool:
        """Whether the log contains the webhook or command of this ``cause``."""
        return any(one.entry.kind in ONCE_KINDS for one in self._ports.history.by_key(cause))

    def accounted_for(self, cause: str) -> bool:
        """Whether the log contains the webhook of this ``cause``, or says that it was read and is ignored."""
        return any(one.entry.kind in _FINAL_KINDS for one in self._ports.history.by_key(cause))

    def meters(self) -> WorkMetricsCollector:
        """What waits in this replica, and what GitHub refused it, for ``/metrics``."""
        return WorkMetricsCollector(self._waiting, lambda: self._context.notices.refused)

    def _waiting(self) -> Iterator[BacklogSize]:
        """Without what waits by intention: for a suspended installation, or for a list that GitHub does not show."""
        state = self.state
        now = self._context.now
        planned = [
            work for work, one in self._context.delays.list_active(now).items() if one.planned
        ]
        groups = [
            one
            for one in list_backlogs(state, partial(get_entry_time, self._ports.history), planned)
            if one.what is BacklogKind.PARKED or not state.is_suspended(one.home)
        ]
        for what in BacklogKind:
            mine = [one for one in groups if one.what is what]
            age = max(0, now - min((one.since for one in mine), default=now))
            yield BacklogSize(what, sum(len(one.works) for one in mine), age / 1000)

    def report(self) -> Mapping[str, Any]:
        """What only this process knows of work that waits, as JSON."""
        context = self._context
        now = self._context.now
        staleness = self.freshness.find_staleness(self.state.repositories)
        held = {
            f"{'write' if writes else 'read'} {home}": until
            for (home, writes), until in context.call_queue.held_until.items()
            if until > now + NOTICEABLE
        }
        return {
            "surveyed": context.has_surveyed,
            "stale": staleness.message if staleness else None,
            "delays": {work: asdict(one) for work, one in context.delays.list_active(now).items()},
            "held": held,
            "missing": context.notices.missing,
            "ending": context.notices.ending,
            "refused": [[*what, count] for what, count in sorted(context.notices.refused.items())],
            "allowances": [asdict(one) for one in self._pacer.allowances(now)],
        }

    def polling(self) -> Mapping[str, Any]:
        """How far polling is, as JSON. ``app``: the App's name, once GitHub has said it."""
        contact = self.contact
        known = self.state.repositories
        polled = contact.get_poll_times()
        app = self._around.app or self.state.app
        served = {repo for repo, home in known.items() if home.installation}
        failing = () if contact.is_offline else sorted(served & contact.poll_failures.keys())
        return {
            "app": app.slug
            if app and app.user not in (SCANNER_USER_ID, STAND_IN_USER_ID)
            else None,
            "repositories": len(polled),
            "read_until": (contact.read_until or None) if self._context.has_surveyed else None,
            "unreachable": contact.outage_reason,
            "unreachable_since": contact.lost_at if contact.is_offline else None,
            "failing": {
                str(known[repo].snapshot.name): contact.poll_failures[repo] for repo in failing
            },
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

    async def adopt(self, policy: Policy | None) -> None:
        """Append ``policy`` to the log if it differs from the current one. Raises Misconfigured if it was emptied."""
        if policy is None or policy_hash(policy) == self.state.policy_hash:
            return
        check_change(self.state.policy, policy)
        for loss in losses(self.state.policy, policy):
            self._ports.warn(f"policy: {loss}")
        adopted = PolicyAdopted(policy_hash(policy), policy)
        await self._ports.log.append([codec.encode(adopted, adopted.hash)])

    async def upgrade(self) -> None:
        """List all issues again, once, if the log began before an import read all about them."""
        history = self._ports.history
        key = f"upgrade:{COMPLETE_SINCE}"
        if is_log_older_than_rules(COMPLETE_SINCE, history) and not history.by_key(key):
            again = Reconciled(self.state.reconciled, lost=self.state.recorded_at)
            await self._ports.log.append([codec.encode(again, key)])

    def endpoint(
        self,
        hook: WebhookSettings,
        count: Callable[[str, str], None] = lambda *_: None,
        lag: LaggingMember | None = None,
    ) -> WebhookEndpoint:
        """``count`` is called with the event and the outcome of each delivery.

        A member of a group stores each text anew: it cannot tell which are about to be erased.
        """
        endpoint = self._endpoint(
            hook, self._context.find_existing_text if lag is None else lambda *_: None
        )
        return replace(endpoint, count=count, lag=lag)

    async def _take(self, attempt: Attempt, payload: bytes) -> int:
        """Handle a delivery that was read from GitHub as the endpoint does; returns the status. Raises Outage.

        It has no signature, and needs none: GitHub showed it to the App's key.
        """
        self.fetched(attempt, payload)
        return (
            await self._own_endpoint.receive_delivery(attempt.event, attempt.delivery, payload)
        ).status

    def _endpoint(
        self, hook: WebhookSettings, standing: Callable[[Place, str], TextId | None]
    ) -> WebhookEndpoint:
        def admits(webhook: Translated) -> bool:
            inbound = webhook.inbound
            if isinstance(inbound, ERASING_INBOUNDS):
                self._context.erasing_causes.add(
                    make_webhook_cause(hook.app_id, inbound.source.delivery)
                )
            return is_admitted(inbound, self.state, webhook.repository)

        return WebhookEndpoint(
            hook,
            self._propose,
            admits,
            Texts(self._salt, standing, lambda bot, repo: is_registered_bot(bot, repo, self.state)),
            lambda *_: None,
            encode=self._context.payload_cache.encode,
            attributed=self._ports.attributed,
        )

    async def _propose(self, proposal: Proposal) -> None:
        self._context.words.add_texts(proposal.texts)
        await self._ports.log.append([proposal])
