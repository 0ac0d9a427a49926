"""Posts the planning of one split as a job, and gives its runner one order after the other."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager

from bot.orchestrator.jobs.job import Job
from bot.orchestrator.jobs.posted import PostedJob
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.record.readings import PlanningOrder, ReadingJob, ReadingOrder, ReadingResult


class PlanningSteps:
    """The orders of one planning. ``on_taken`` is awaited when the first runner has taken the job."""

    def __init__(
        self, job: Job, reading: ReadingJob, context: WorkerContext, on_taken: Callable[[], Awaitable[None]]
    ) -> None:
        self._reading = reading
        self._board = context.job_board
        self._on_taken = on_taken
        self._signal = WakeSignal(context.scheduler)
        self._posted = PostedJob(
            job=job, order=None, order_number=0, result_type=ReadingResult, on_change=self._signal.set, uses_agent=True
        )

    @contextmanager
    def post(self) -> Iterator[None]:
        """Offer the job to runners. Its first order must follow before anything else is awaited."""
        with self._board.post(self._posted):
            yield

    async def order_step(self, *, prompt: str = "", texts: tuple[str, ...] = ()) -> ReadingResult:
        """Give the runner its next order, and wait for the result. It has a fault if no runner answers."""
        posted = self._posted
        step = ReadingOrder(posted.order_number + 1, prompt, texts)
        posted.give_order(PlanningOrder(self._reading, step))
        was_taken = bool(posted.agent)
        while posted.result is None:
            if failure := posted.failure:
                return ReadingResult(step.number, fault=failure.fault, detail=failure.detail)
            await self._signal.wait()
            if posted.agent and not was_taken:
                was_taken = True
                await self._on_taken()
        return posted.result
