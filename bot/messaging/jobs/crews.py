"""Runs of crews as jobs. A worker reports steps; the bot checks them, and finds the pairs in them itself."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import count
from typing import Any

from bot.crews import course, strict_json, wire
from bot.crews.port import Crews, Finished, Job, Step
from bot.crews.proposal import Question
from bot.crews.run_budget import NO_LIMIT_THRESHOLD_MICROS
from bot.crews.settings import ModelSettings
from bot.errors import Misconfigured
from bot.messaging.bus import queue
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.worker import Perform, Progress
from bot.record.draft import CrewFault, ModelUsage
from bot.record.plain import from_plain, to_plain
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.plain import MAX_QUOTATION_CHARS, to_plain_line


@dataclass(frozen=True, slots=True)
class _Output:
    """``booked``: all that the worker asked to book. It waits for each, so only the last one can be new.

    ``asked``: how many questions its tools had. It waits for the answer to the last, ``question``.
    ``model``: as in ``Finished``; ``None`` until the run has ended.
    """

    steps: list[str]
    trouble: str | None = None
    fault: CrewFault | None = None
    booked: tuple[ModelUsage, ...] = ()
    asked: int = 0
    question: Question | None = None
    model: str | None = None


@dataclass(slots=True)
class _Run:
    """``job``: what is left, so that the next attempt repeats no step. ``awaited``: the last of this attempt's
    ``bookings`` and ``questions``.
    """

    job: Job
    stepped: Callable[[Step], None]
    trouble: str | None = None
    fault: CrewFault | None = None
    model: str | None = None
    bookings: int = 0
    questions: int = 0
    awaited: "asyncio.Future[Any] | None" = None

    async def input(self, *, remote: bool) -> str | None:
        job = self.job
        self.bookings = 0
        self.questions = 0
        self.awaited = None
        allowance = job.reservation.renew() if job.reservation else job.allowance
        if allowance is None:
            return None
        return wire.encode_order(
            wire.Start(wire.CrewRunId(0), replace(job, allowance=allowance))
        ).decode()

    def waits(self) -> None:
        if self.job.reservation is not None:
            self.job.reservation.release()

    def take(self, output: Any) -> "asyncio.Future[Any] | None":
        decoded = from_plain(_Output, output)
        try:
            for step in map(strict_json.parse_step, decoded.steps):
                if step not in self.job.done:
                    self._step(step)
        except strict_json.MalformedJson:
            # The error's text may quote the model's answer, which must not get into the queue.
            raise ValueError("a step does not fit the draft") from None
        self.trouble = decoded.trouble
        self.fault = decoded.fault
        self.model = decoded.model
        if len(decoded.booked) > self.bookings:
            if decoded.booked[-1] != decoded.booked[-1].subtract(ModelUsage()):
                raise ValueError("a cost is negative")
            self.bookings = len(decoded.booked)
            self.awaited = asyncio.ensure_future(self.job.book(decoded.booked[-1]))
        elif decoded.asked > self.questions and decoded.question is not None:
            self.questions = decoded.asked
            self.awaited = asyncio.ensure_future(self.job.ask(decoded.question))
        return self.awaited

    def _step(self, step: Step) -> None:
        job = self.job
        course.validate_next_step(job.done, step, job.brief)
        self.job = replace(job, done=(*job.done, step))
        self.stepped(step)


@dataclass(frozen=True, slots=True)
class QueuedCrews:
    """Implements ``Crews`` with a queue."""

    dispatcher: Dispatcher
    state: Callable[[], State]

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        run = _Run(replace(job, done=course.select_resumable_steps(job.done, job.brief)), stepped)
        if course.has_steps_left(run.job.done, job.brief):
            priority = queue.Priority.LOW if job.automatic else queue.Priority.HIGH
            queued = queue.Job(
                job.draft, str(get_issue_ref(self.state(), job.brief.target)), priority
            )
            await self.dispatcher.do(queued, run)
        if run.model == "":  # the worker has no model, so steps of others do not count either
            return course.build_crew_result((), job.brief, None, None)
        if course.has_steps_left(run.job.done, job.brief) and run.fault is None:
            run.trouble = "the crew's job was dropped"
            run.fault = CrewFault.BROKEN
        finished = course.build_crew_result(run.job.done, job.brief, run.trouble, run.fault)
        return replace(finished, model=to_plain_line(run.model or "", MAX_QUOTATION_CHARS))

    async def close(self) -> None:
        """The workers close their own crews."""


def performer(crews: Crews, model: ModelSettings) -> Perform:
    async def perform(given: str, progress: Progress) -> Any:
        order = wire.decode_order(given)
        steps = list[str]()
        booked = list[ModelUsage]()
        questions = count(1)
        assert isinstance(order, wire.Start)
        if model.is_unpriced and order.job.allowance.micros < NO_LIMIT_THRESHOLD_MICROS:
            raise Misconfigured("the bot has a budget in dollars: set ECOS_LLM_PRICE on the worker")

        def stepped(step: Step) -> None:
            steps.append(strict_json.serialize_step(step))
            progress(to_plain(_Output(steps)))

        async def book(spent: ModelUsage) -> None:
            booked.append(spent)
            await progress(to_plain(_Output(steps, booked=tuple(booked))))

        async def ask(question: Question) -> str:
            output = _Output(steps, asked=next(questions), question=question)
            return await progress(to_plain(output)) or ""

        finished = await crews.run(replace(order.job, book=book, ask=ask), stepped)
        return to_plain(_Output(steps, finished.trouble, finished.fault, model=finished.model))

    return perform
