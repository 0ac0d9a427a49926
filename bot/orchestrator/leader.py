"""The workers that a replica runs while it leads. They are restarted with each term.

They keep no state that must outlive them: pending work is in the log.
"""

from collections.abc import Callable
from typing import Any, TypeVar, assert_never

from bot.orchestrator.act.action_worker import ActionWorker
from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.incoming_text import source_of
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park, restarted
from bot.orchestrator.sync.earlier_entries import lacks_entries
from bot.orchestrator.sync.erase_worker import EraseWorker
from bot.orchestrator.sync.feature_worker import WORKERS, FeatureWorker
from bot.orchestrator.sync.import_worker import ImportWorker
from bot.orchestrator.sync.reconcile_worker import Inbox, ReconcileWorker
from bot.orchestrator.sync.survey_worker import SurveyWorker
from bot.orchestrator.sync.sweeping import sweeps
from bot.record.clients import InboxRead, TokenChanged
from bot.record.fact import WritingAllowed
from bot.record.group import GroupChanged
from bot.record.inbound import InstallationChanged
from bot.record.payload import (
    Attempting,
    Decided,
    DeliveryMissed,
    Done,
    Erased,
    Failed,
    FilesRead,
    MembershipChanged,
    Parked,
    Payload,
    PolicyAdopted,
    Received,
    Reconciled,
    Settled,
    TermStarted,
    Unparked,
)
from bot.state.imports import find_repos_with_unknown_rights, list_obsolete_installations

Worker = TypeVar("Worker", bound=FeatureWorker)


class _Onlooker:
    """Replaces the ``DecisionWorker`` if others decide. It only starts the surveys that decisions wait for."""

    def __init__(self, context: Context, _: GatherDependencies, surveying: SurveyWorker) -> None:
        self._context = context
        self._surveying = surveying

    async def run(self) -> None:
        """A survey is made at the start anyway."""

    def join(self, cause: str) -> None:
        inbound = self._context.inbounds.get(cause)
        if (
            inbound
            and not isinstance(inbound, InstallationChanged)
            and (source := source_of(inbound))
        ):
            self._surveying.expect(source.installation)


class Leader:
    """Without ``decides``, it leaves the decisions to others: see ``primary.py``."""

    def __init__(
        self, context: Context, around: GatherDependencies, inbox: Inbox, *, decides: bool = True
    ) -> None:
        self._decides = decides
        self._context = context
        self._around = around
        self._inbox = inbox
        self._features = self._works()

    @property
    def busy(self) -> bool:
        """Whether a feature will have a result soon, although the log shows no pending work."""
        return any(work.busy for work in self._features)

    def worker(self, kind: type[Worker]) -> Worker:
        return next(work for work in self._features if isinstance(work, kind))

    def begin(self, *, persistent: bool) -> None:
        """Start all pending work of the log; ``persistent``: restart the persistent coroutines as well.

        On the folder of a scan or a token, only the survey runs until it has replaced their made-up installations.
        """
        context = self._context
        around = self._around
        context.begin(persistent=persistent)
        self._surveying = SurveyWorker(context)
        decider_type = DecisionWorker if self._decides else _Onlooker
        self._deciding = decider_type(context, around, self._surveying)
        self._importing = ImportWorker(context, around)
        self._acting = ActionWorker(context, around, self._importing, self._surveying.lost)
        self._reconciling = ReconcileWorker(context, self._inbox)
        kept = {type(work): work for work in self._features if work.persistent and not persistent}
        self._features = tuple(kept.get(type(work), work) for work in self._works())
        self._received = self._hooks("received")
        self._decided = self._hooks("decided")
        self._taking_over = context.contact.taking_over = self._is_outgrown()
        context.scheduler.start(self._surveying.run())
        context.scheduler.start(self._deciding.run())
        if self._taking_over:
            return
        context.unknown_rights = find_repos_with_unknown_rights(context.state)
        context.upgrading = lacks_entries(context.history, context.state)
        reconciling = (self._reconciling,) if context.limits.has_webhooks else ()
        for work in (self._importing, self._acting, *reconciling, EraseWorker(context)):
            context.scheduler.start(work.run())
        for feature in self._features:
            context.scheduler.start(restarted(context, type(feature).__name__, feature.run))
        self._sweep()

    def dismiss(self) -> None:
        """Cancel the work that features delegated. It writes nothing on GitHub, and the next leader continues it."""
        for work in self._features:
            work.dismiss()

    def hear(self, payload: Payload | None, key: str) -> None:
        """Called after each entry is folded; ``payload`` is absent where it changed nothing."""
        self._importing.noted(key)
        match payload:
            case Received(inbound):
                self._surveying.received(inbound)
                self._importing.received(inbound)
                self._deciding.join(key)
                self._tell(self._received, inbound)
            case Decided():
                self._tell(self._decided, payload)
                self._acting.decided(payload)
                if any(isinstance(fact, WritingAllowed) for fact in payload.facts):
                    self._sweep()
                if self._taking_over and not self._is_outgrown():
                    self._taking_over = False
                    self._context.scheduler.soon(self._begin_again)
            case Unparked():
                self._deciding.join(key)
            case Attempting() | Parked():
                pass  # the coroutine that proposed it continues
            case Done(_, action) | Failed(_, action) | Settled(_, action):
                self._acting.settled(action)
            case PolicyAdopted():
                self._surveying.adopted()
                self._sweep()
            case FilesRead():
                self._sweep()
            case DeliveryMissed(at=at):
                self._reconciling.missed(key, at)
            case Reconciled(lost=since):
                if since is not None:
                    self._surveying.lost()
            case Erased() | TermStarted() | MembershipChanged() | GroupChanged() | None:
                pass
            case TokenChanged() | InboxRead():
                pass
            case _:
                assert_never(payload)

    def _tell(self, hooks: list[Callable[[Any], None]], news: object) -> None:
        for hook in hooks:
            try:
                hook(news)
            except Exception as error:  # noqa: BLE001 whatever it is, the other features go on
                park(self._context, error, f"{hook.__qualname__} ran")

    def _is_outgrown(self) -> bool:
        return bool(list_obsolete_installations(self._context.state, as_user=self._context.as_user))

    def _begin_again(self) -> None:
        if self._context.fence is not None:
            self.begin(persistent=True)

    def _works(self) -> tuple[FeatureWorker, ...]:
        return tuple(kind(self._context, self._around) for kind in WORKERS.rows)

    def _hooks(self, name: str) -> list[Callable[[Any], None]]:
        """The method ``name`` of the few features that override it."""
        idle = getattr(FeatureWorker, name)
        hooks = (getattr(work, name) for work in self._features)
        return [hook for hook in hooks if hook.__func__ is not idle]

    def _sweep(self) -> None:
        if self._taking_over:
            return
        for cause, sweep in sweeps(self._context.state):
            self._context.scheduler.start(self._context.propose(Received(sweep), cause))
