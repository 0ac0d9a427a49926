"""Runs the workers of a replica while it leads. They are restarted with each term.

The workers keep no state that must outlive them, since pending work is in the log.
"""

from collections.abc import Callable
from typing import Any, assert_never

from bot.orchestrator.act.action_worker import ActionWorker
from bot.orchestrator.act.earlier_comments import find_earlier_comments
from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work, run_with_restarts
from bot.orchestrator.sync.erase_worker import EraseWorker
from bot.orchestrator.sync.feature_worker import WORKERS, FeatureWorker
from bot.orchestrator.sync.import_worker import ImportWorker
from bot.orchestrator.sync.log_upgrade import lacks_plan_entries
from bot.orchestrator.sync.reconcile_worker import ReconcileWorker, WebhookInbox
from bot.orchestrator.sync.survey_worker import SurveyWorker
from bot.orchestrator.sync.sweeping import list_sweeps
from bot.record.clients import ApiTokenAddedOrRevoked, InboxMarkedRead
from bot.record.fact import UnpromptedWritesToggled
from bot.record.group import ReplicaGroupChanged
from bot.record.inbound import InstallationChanged
from bot.record.payload import (
    Attempting,
    ConfigFilesRead,
    Decided,
    DeliveryMissed,
    Done,
    Failed,
    MembershipChanged,
    Parked,
    Payload,
    PolicyAdopted,
    Received,
    RepeatedWriteChecked,
    TermStarted,
    TextsErased,
    Unparked,
    WebhookDeliveriesReconciled,
)
from bot.state.imports import find_repos_with_unknown_rights, list_obsolete_installations


class _SurveyRequester:
    """Replaces the ``DecisionWorker`` when other replicas decide. It only requests the surveys that decisions
    wait for.
    """

    def __init__(self, context: WorkerContext, _: GatherDependencies, survey_worker: SurveyWorker) -> None:
        self._context = context
        self._survey_worker = survey_worker

    async def run(self) -> None:
        """Do nothing, since a survey is made at the start anyway."""

    def enqueue_cause(self, cause: str) -> None:
        """Request a survey if ``cause`` comes from an installation that is not known yet."""
        inbound = self._context.inbounds.get(cause)
        if inbound and not isinstance(inbound, InstallationChanged) and (source := get_inbound_source(inbound)):
            self._survey_worker.request_survey_if_unknown(source.installation)


class Leader:
    """Starts the workers of the leading replica, and tells them about each new log entry.

    If ``decides`` is false, it leaves the decisions to other replicas: see ``primary.py``.
    """

    def __init__(
        self, context: WorkerContext, dependencies: GatherDependencies, inbox: WebhookInbox, *, decides: bool = True
    ) -> None:
        self._decides = decides
        self._context = context
        self._dependencies = dependencies
        self._inbox = inbox
        self._feature_workers = self._create_feature_workers()

    @property
    def busy(self) -> bool:
        """Whether a feature's worker will have a result soon, although the log shows no pending work."""
        return any(worker.busy for worker in self._feature_workers)

    def get_worker[WorkerT: FeatureWorker](self, worker_type: type[WorkerT]) -> WorkerT:
        """Return the feature worker that is an instance of ``worker_type``."""
        return next(worker for worker in self._feature_workers if isinstance(worker, worker_type))

    def start_workers(self, *, persistent: bool) -> None:
        """Start or restart the workers, which take up all pending work of the log.

        If ``persistent`` is true, the persistent coroutines are restarted as well. In a data folder that a
        scan or a token filled, other work waits until the survey has replaced the placeholder installations.
        """
        context = self._context
        dependencies = self._dependencies
        context.reset_coroutines(persistent=persistent)
        self._survey_worker = SurveyWorker(context)
        decider_type = DecisionWorker if self._decides else _SurveyRequester
        self._decision_worker = decider_type(context, dependencies, self._survey_worker)
        self._import_worker = ImportWorker(context, dependencies)
        self._action_worker = ActionWorker(
            context, dependencies, self._import_worker, self._survey_worker.on_repository_not_found
        )
        self._reconcile_worker = ReconcileWorker(context, self._inbox)
        surviving_workers = {
            type(worker): worker for worker in self._feature_workers if worker.persistent and not persistent
        }
        self._feature_workers = tuple(
            surviving_workers.get(type(worker), worker) for worker in self._create_feature_workers()
        )
        self._received_hooks = self._collect_hooks(FeatureWorker.on_inbound.__name__)
        self._decided_hooks = self._collect_hooks(FeatureWorker.on_decision.__name__)
        self._receipt_hooks = self._collect_hooks(FeatureWorker.on_receipt.__name__)
        self._taking_over = context.contact.is_taking_over = self._has_placeholder_installations()
        context.earlier_comments = find_earlier_comments(context.state, context.history)
        context.scheduler.start(self._survey_worker.run())
        context.scheduler.start(self._decision_worker.run())
        if self._taking_over:
            return
        context.unknown_rights = find_repos_with_unknown_rights(context.state)
        context.is_upgrading = lacks_plan_entries(context.history, context.state)
        context.scheduler.start(self._import_worker.run())
        context.scheduler.start(self._action_worker.run())
        if context.limits.has_webhooks:
            context.scheduler.start(self._reconcile_worker.run())
        context.scheduler.start(EraseWorker(context).run())
        for feature_worker in self._feature_workers:
            context.scheduler.start(run_with_restarts(context, type(feature_worker).__name__, feature_worker.run))
        self._propose_sweeps()

    def cancel_delegated_work(self) -> None:
        """Cancel the work that features delegated. Such work writes nothing on GitHub, and the next leader
        continues it.
        """
        for worker in self._feature_workers:
            worker.dismiss()

    def handle_entry(self, payload: Payload | None, key: str) -> None:
        """Tell the workers about a log entry that was just folded. ``payload`` is ``None`` if the entry
        changed nothing.
        """
        self._import_worker.track_cause(key)
        match payload:
            case Received(inbound):
                self._survey_worker.on_inbound_received(inbound)
                self._import_worker.on_inbound_received(inbound)
                self._decision_worker.enqueue_cause(key)
                self._call_hooks(self._received_hooks, inbound)
            case Decided():
                self._call_hooks(self._decided_hooks, payload)
                self._action_worker.enqueue_decision(payload)
                if any(isinstance(fact, UnpromptedWritesToggled) for fact in payload.facts):
                    self._propose_sweeps()
                if self._taking_over and not self._has_placeholder_installations():
                    self._taking_over = False
                    self._context.scheduler.call_soon(self._restart_workers)
            case Unparked():
                self._decision_worker.enqueue_cause(key)
            case Attempting() | Parked():
                pass  # the coroutine that proposed it continues
            case Done(_, action) | Failed(_, action) | RepeatedWriteChecked(_, action):
                self._action_worker.finish_action(action)
                if isinstance(payload, Done):
                    self._call_hooks(self._receipt_hooks, payload)
            case PolicyAdopted():
                self._survey_worker.on_policy_adopted()
                self._propose_sweeps()
            case ConfigFilesRead():
                self._propose_sweeps()
            case DeliveryMissed(at=missed_at):
                self._reconcile_worker.on_delivery_missed(key, missed_at)
            case WebhookDeliveriesReconciled(lost=lost_since):
                if lost_since is not None:
                    self._survey_worker.on_repository_not_found()
            case TextsErased() | TermStarted() | MembershipChanged() | ReplicaGroupChanged() | None:
                pass
            case ApiTokenAddedOrRevoked() | InboxMarkedRead():
                pass
            case _:
                assert_never(payload)

    def _call_hooks(self, hooks: list[Callable[[Any], None]], event: object) -> None:
        """Call each of the features' ``hooks`` with ``event``. An exception in one is parked, and the others
        still run.
        """
        for hook in hooks:
            try:
                hook(event)
            except Exception as error:  # noqa: BLE001 whatever it is, the other features go on
                park_failed_work(self._context, error, f"{hook.__qualname__} ran")

    def _has_placeholder_installations(self) -> bool:
        """Return whether the state still has the made-up installations of a scan or a token, which a survey
        must replace.
        """
        return bool(list_obsolete_installations(self._context.state, as_user=self._context.as_user))

    def _restart_workers(self) -> None:
        """Restart all workers, if this replica still leads."""
        if self._context.fence is not None:
            self.start_workers(persistent=True)

    def _create_feature_workers(self) -> tuple[FeatureWorker, ...]:
        return tuple(worker_type(self._context, self._dependencies) for worker_type in WORKERS.rows)

    def _collect_hooks(self, name: str) -> list[Callable[[Any], None]]:
        """Return the bound method ``name`` of each feature worker that overrides it. Few do."""
        default_method = getattr(FeatureWorker, name)
        hooks = (getattr(worker, name) for worker in self._feature_workers)
        return [hook for hook in hooks if hook.__func__ is not default_method]

    def _propose_sweeps(self) -> None:
        """Propose the sweeps that the last change of the policy, adoption or upgrade requires."""
        if self._taking_over:
            return
        for cause, sweep in list_sweeps(self._context.state):
            self._context.scheduler.start(self._context.propose(Received(sweep), cause))
