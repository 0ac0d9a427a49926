"""Runs of crews as jobs. A worker reports steps; the bot checks them, and finds the pairs in them itself."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from bot.crews import course, spelling, wire
from bot.crews.port import Crews, Finished, Job, Step
from bot.crews.run_budget import AMPLE
from bot.crews.settings import Model
from bot.errors import Misconfigured
from bot.messaging.bus import queue
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.worker import Perform
from bot.record.draft import CrewFault
from bot.record.plain import from_plain, to_plain
from bot.state.model import State
from bot.state.views import ref_of


@dataclass(frozen=True, slots=True)
class _Output:
    steps: list[str]
    trouble: str | None = None
    fault: CrewFault | None = None


@dataclass(slots=True)
class _Run:
    """``job``: what is left, so that the next attempt repeats no step."""

    job: Job
    stepped: Callable[[Step], None]
    trouble: str | None = None
    fault: CrewFault | None = None

    async def input(self, *, remote: bool) -> str | None:
        job = self.job
        allowance = job.reservation.renew() if job.reservation else job.allowance
        if allowance is None:
            return None
        return wire.order_line(wire.Start(wire.Run(0), replace(job, allowance=allowance))).decode()

    def waits(self) -> None:
        if self.job.reservation is not None:
            self.job.reservation.release()

    def take(self, output: Any) -> None:
        told = from_plain(_Output, output)
        try:
            for step in map(spelling.step_of, told.steps):
                if step not in self.job.done:
                    self._step(step)
        except (
            spelling.Misspelt
        ):  # its text may quote the answer, which must not get into the queue
            raise ValueError("a step does not fit the draft") from None
        self.trouble, self.fault = told.trouble, told.fault

    def _step(self, step: Step) -> None:
        job = self.job
        course.taken(job.done, step, job.brief)
        self.job = replace(job, done=(*job.done, step))
        self.stepped(step)


@dataclass(frozen=True, slots=True)
class QueuedCrews:
    """Implements ``Crews`` with a queue."""

    dispatcher: Dispatcher
    state: Callable[[], State]

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        run = _Run(replace(job, done=course.known(job.done, job.brief)), stepped)
        if course.due(run.job.done):
            priority = queue.Priority.LOW if job.automatic else queue.Priority.HIGH
            queued = queue.Job(job.draft, str(ref_of(self.state(), job.brief.target)), priority)
            await self.dispatcher.do(queued, run)
        if course.due(run.job.done) and run.fault is None:
            run.trouble, run.fault = "the crew's job was dropped", CrewFault.BROKEN
        return course.finished(run.job.done, job.brief, run.trouble, run.fault)

    async def close(self) -> None:
        """The workers close their own crews."""


def performer(crews: Crews, model: Model) -> Perform:
    async def perform(given: str, progress: Callable[[Any], None]) -> Any:
        order, steps = wire.read_order(given), list[str]()
        assert isinstance(order, wire.Start)
        if model.unpriced and order.job.allowance.micros < AMPLE:
            raise Misconfigured("the bot has a budget in dollars: set ECOS_LLM_PRICE on the worker")

        def stepped(step: Step) -> None:
            steps.append(spelling.step_text(step))
            progress(to_plain(_Output(steps)))

        finished = await crews.run(order.job, stepped)
        return to_plain(_Output(steps, finished.trouble, finished.fault))

    return perform
