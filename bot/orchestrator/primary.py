"""Runs the work of the primary of a PBFT group, in place of ``Leader``: it makes decisions, and nothing else.

The other replicas can repeat a decision. They cannot repeat a crew's draft or a write, so the executor does
all other work.
"""

from collections.abc import Callable

from bot.basics.vocabulary import InstallationId, Instant
from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync.survey_worker import is_undecided_survey
from bot.record.payload import Payload, Received, Unparked

MIN_TRIES_PER_PRIMARY = 3
"""The number of tries that each primary makes before it may park a cause."""


class _PrimaryDecisionWorker(DecisionWorker):
    """A ``DecisionWorker`` that measures an outage across changes of the primary."""

    def _get_outage_start(self, cause: str, first: Instant, failures: int) -> Instant:
        """Return when ``cause`` was received, once this primary has tried it often enough; until then, its
        first failure.

        A stuck cause changes the primary, so no single primary would see it fail for a whole day.
        """
        waiting = self._context.state.waiting_causes.get(cause)
        if waiting is None or failures < MIN_TRIES_PER_PRIMARY:
            return first
        return get_entry_time(self._context.history, waiting.received)


class _SurveyGate:
    """Holds causes back until the results of the executor's survey are decided, as ``SurveyWorker`` does for a leader.

    Causes of an unknown installation wait for a survey, up to a timeout.
    """

    def __init__(self, context: WorkerContext) -> None:
        self.opened: Callable[[], None] = lambda: None
        self.undecided_causes = {cause for cause in context.inbounds if is_undecided_survey(cause, context.state)}
        """The causes that the survey made and that are not decided yet."""
        self._context = context
        self._is_awaited: dict[InstallationId, bool] = {}

    def is_blocked(self, installation: InstallationId | None) -> bool:
        """Return whether the causes of ``installation`` must wait. For a new unknown one, start the timeout."""
        state = self._context.state
        if self.undecided_causes or installation is None or installation in state.installations:
            return bool(self.undecided_causes) or state.is_suspended(installation)
        if installation not in self._is_awaited:
            self._is_awaited[installation] = True
            self._context.scheduler.start(self._unblock_after_timeout(installation))
        return self._is_awaited[installation]

    def track_cause(self, cause: str) -> None:
        """Note whether ``cause`` is an undecided result of a survey, and wake the waiting causes when one is
        decided.
        """
        if is_undecided_survey(cause, self._context.state):
            self.undecided_causes.add(cause)
        elif cause in self.undecided_causes:
            self.undecided_causes.remove(cause)
            self.opened()

    async def _unblock_after_timeout(self, installation: InstallationId) -> None:
        context = self._context
        await context.scheduler.sleep_until(Instant(context.now + context.limits.renamed))
        self._is_awaited[installation] = False
        self.opened()


class PbftPrimary:
    """The counterpart of ``Leader`` in a PBFT group, which runs only the decision worker.

    ``Leader`` documents the methods.
    """

    busy = False

    def __init__(self, context: WorkerContext, dependencies: GatherDependencies) -> None:
        self._context = context
        self._dependencies = dependencies

    def start_workers(self, *, persistent: bool) -> None:
        context = self._context
        context.reset_coroutines(persistent=persistent)
        self._survey_gate = _SurveyGate(context)
        self._decision_worker = _PrimaryDecisionWorker(context, self._dependencies, self._survey_gate)
        context.scheduler.start(self._decision_worker.run())

    def cancel_delegated_work(self) -> None:
        """Do nothing, since a primary delegates no work."""

    def handle_entry(self, payload: Payload | None, key: str) -> None:
        self._survey_gate.track_cause(key)
        if isinstance(payload, Received):
            self._decision_worker.enqueue_cause(key)
        elif isinstance(payload, Unparked):
            self.start_workers(persistent=True)  # the others insist on the order of the log within a lane
