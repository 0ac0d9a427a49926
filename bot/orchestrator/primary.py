"""What the primary of a PBFT group does in place of ``Leader``: it decides, and nothing else.

The other replicas can repeat a decision. They cannot repeat a crew's draft or a write, so all other work is the
executor's.
"""

from collections.abc import Callable

from bot.orchestrator.context import Context
from bot.orchestrator.decision_worker import DecisionWorker
from bot.orchestrator.gather import GatherDependencies
from bot.record.payload import Payload, Received, Unparked
from bot.vocabulary import InstallationId, Instant


class _AwaitedSurvey:
    """The executor looks up an unknown installation. Its causes wait for that, but not for ever."""

    def __init__(self, context: Context) -> None:
        self.opened: Callable[[], None] = lambda: None
        self._context = context
        self._awaited: dict[InstallationId, bool] = {}

    def blocks(self, installation: InstallationId | None) -> bool:
        state = self._context.state
        if installation is None or installation in state.installations:
            return state.suspended(installation)
        if installation not in self._awaited:
            self._awaited[installation] = True
            self._context.scheduler.start(self._give_up(installation))
        return self._awaited[installation]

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

    def begin(self, *, lasting: bool) -> None:
        context = self._context
        context.begin(lasting=lasting)
        self._deciding = DecisionWorker(context, self._around, _AwaitedSurvey(context))
        context.scheduler.start(self._deciding.run())

    def dismiss(self) -> None:
        """Nobody works for it."""

    def hear(self, payload: Payload | None, key: str) -> None:
        if isinstance(payload, Received):
            self._deciding.join(key)
        elif isinstance(payload, Unparked):
            self.begin(lasting=True)  # the others insist on the order of the log within a lane
