"""What the primary of a PBFT group does in place of ``Leader``: it decides, and nothing else.

The other replicas can repeat a decision. They cannot repeat a crew's draft or a write, so all other work is the
executor's.
"""

from collections.abc import Callable

from bot.orchestrator.decide.decision_worker import DecisionWorker
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.recovery import recorded_at
from bot.orchestrator.sync.survey_worker import is_undecided_survey
from bot.record.payload import Payload, Received, Unparked
from bot.vocabulary import InstallationId, Instant

TRIES = 3
"""The tries that each primary makes before it parks a cause."""


class _Deciding(DecisionWorker):
    def _failing_since(self, cause: str, first: Instant, failures: int) -> Instant:
        """Counts from the cause's receipt: a stuck cause changes the primary, so none sees a whole day fail."""
        waiting = self._context.state.waiting.get(cause)
        if waiting is None or failures < TRIES:
            return first
        return recorded_at(self._context.history, waiting.received)


class _AwaitedSurvey:
    """The executor makes the surveys. Their results are decided first, as with ``SurveyWorker``.

    Causes of an unknown installation wait for a survey, up to a timeout. ``found``: the survey's undecided causes.
    """

    def __init__(self, context: Context) -> None:
        self.opened: Callable[[], None] = lambda: None
        self.found = {
            cause for cause in context.inbounds if is_undecided_survey(cause, context.state)
        }
        self._context = context
        self._awaited: dict[InstallationId, bool] = {}

    def blocks(self, installation: InstallationId | None) -> bool:
        state = self._context.state
        if self.found or installation is None or installation in state.installations:
            return bool(self.found) or state.is_suspended(installation)
        if installation not in self._awaited:
            self._awaited[installation] = True
            self._context.scheduler.start(self._give_up(installation))
        return self._awaited[installation]

    def hear(self, cause: str) -> None:
        if is_undecided_survey(cause, self._context.state):
            self.found.add(cause)
        elif cause in self.found:
            self.found.remove(cause)
            self.opened()

    async def _give_up(self, installation: InstallationId) -> None:
        context = self._context
        await context.scheduler.sleep_until(Instant(context.now + context.limits.renamed))
        self._awaited[installation] = False
        self.opened()


class Primary:
    """See ``Leader`` for the methods."""

    busy = False

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        self._context = context
        self._around = around

    def begin(self, *, persistent: bool) -> None:
        context = self._context
        context.begin(persistent=persistent)
        self._survey = _AwaitedSurvey(context)
        self._deciding = _Deciding(context, self._around, self._survey)
        context.scheduler.start(self._deciding.run())

    def dismiss(self) -> None:
        """A primary delegates no work."""

    def hear(self, payload: Payload | None, key: str) -> None:
        self._survey.hear(key)
        if isinstance(payload, Received):
            self._deciding.join(key)
        elif isinstance(payload, Unparked):
            self.begin(persistent=True)  # the others insist on the order of the log within a lane
