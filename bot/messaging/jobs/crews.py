"""Runs crews as queued jobs. A worker reports steps; the bot checks them, and finds the pairs in them itself."""

import asyncio
import json
from collections.abc import Callable
from copy import replace
from itertools import count
from typing import Any

from msgspec import Struct

from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.basics.vocabulary import DraftId
from bot.crews import due_steps, serialization
from bot.crews.port import CrewRequest, Crews, Finished, Step
from bot.crews.run_budget import NO_LIMIT_THRESHOLD_MICROS
from bot.crews.settings import ModelSettings
from bot.crews.split_draft import LookupQuestion
from bot.messaging.bus import queue
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.worker import JobPerformer, ProgressCallback
from bot.record.draft import CrewFault, ModelUsage
from bot.record.plain import from_plain, to_plain
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.plain import MAX_QUOTATION_CHARS, to_plain_line


class _CrewInput(Record):
    """What a worker gets for a crew run. The brief and the steps are JSON."""

    draft: DraftId
    brief: str
    done: list[str]
    allowance: ModelUsage


class _CrewProgress(Record):
    """What a worker reports about a crew run so far."""

    steps: list[str]
    trouble: str | None = None
    fault: CrewFault | None = None
    booked: tuple[ModelUsage, ...] = ()
    """All costs that the worker asked to book. It waits for each booking, so only the last one can be new."""
    asked: int = 0
    """How many questions the crew's tools have asked."""
    question: LookupQuestion | None = None
    """The last question, for whose answer the worker is waiting."""
    model: str | None = None
    """The model as in ``Finished``, or None until the crew run has ended."""


class _CrewRunHandler(Struct):
    """The bot's side of a queued crew run: it gives workers their input, and validates and keeps their progress."""

    job: CrewRequest
    """The job with the steps that are done, so that the next attempt repeats no step."""
    on_step: Callable[[Step], None]
    """Is called with each new valid step."""
    trouble: str | None = None
    fault: CrewFault | None = None
    model: str | None = None
    bookings: int = 0
    """How many costs the current attempt has booked."""
    questions: int = 0
    """How many questions the current attempt has asked."""
    pending_request: asyncio.Future[Any] | None = None
    """The future of the last booking or question of the current attempt."""

    async def build_input(self, *, remote: bool) -> str | None:
        job = self.job
        self.bookings = 0
        self.questions = 0
        self.pending_request = None
        allowance = job.reservation.renew() if job.reservation else job.allowance
        if allowance is None:
            return None
        done = [serialization.serialize_step(step) for step in job.done]
        return json.dumps(to_plain(_CrewInput(job.draft, serialization.serialize_brief(job.brief), done, allowance)))

    def on_unassigned(self) -> None:
        """Release the job's reserved budget while no worker has the job."""
        if self.job.reservation is not None:
            self.job.reservation.release()

    def accept_output(self, output: Any) -> asyncio.Future[Any] | None:
        """Keep the new steps of a worker's output, and start its new booking or question.

        Returns the future that the worker must wait for, if any. Raises ValueError if the output is not
        valid.
        """
        decoded = from_plain(_CrewProgress, output)
        try:
            for step in map(serialization.parse_step, decoded.steps):
                if step not in self.job.done:
                    self._record_step(step)
        except serialization.MalformedJson:
            # The error's text may quote the model's answer, which must not get into the queue.
            raise ValueError("a step does not fit the draft") from None
        self.trouble = decoded.trouble
        self.fault = decoded.fault
        self.model = decoded.model
        if len(decoded.booked) > self.bookings:
            if decoded.booked[-1] != decoded.booked[-1].subtract(ModelUsage()):
                raise ValueError("a cost is negative")
            self.bookings = len(decoded.booked)
            self.pending_request = asyncio.ensure_future(self.job.book(decoded.booked[-1]))
        elif decoded.asked > self.questions and decoded.question is not None:
            self.questions = decoded.asked
            self.pending_request = asyncio.ensure_future(self.job.ask(decoded.question))
        return self.pending_request

    def _record_step(self, step: Step) -> None:
        """Validate ``step`` against the steps before it, add it to the job, and pass it to ``on_step``."""
        job = self.job
        due_steps.validate_next_step(job.done, step, job.brief)
        self.job = replace(job, done=(*job.done, step))
        self.on_step(step)


class QueuedCrews(Record):
    """Implements ``Crews`` by putting each crew run into a job queue, from which workers take it."""

    dispatcher: JobDispatcher
    state: Callable[[], State]

    async def run(self, job: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        handler = _CrewRunHandler(replace(job, done=due_steps.select_resumable_steps(job.done, job.brief)), stepped)
        if due_steps.has_steps_left(handler.job.done, job.brief):
            priority = queue.JobPriority.LOW if job.automatic else queue.JobPriority.HIGH
            queued_job = queue.QueuedJob(job.draft, str(get_issue_ref(self.state(), job.brief.target)), priority)
            await self.dispatcher.submit_and_wait(queued_job, handler)
        if handler.model == "":  # the worker has no model, so steps of others do not count either
            return due_steps.build_crew_result((), job.brief, None, None)
        if due_steps.has_steps_left(handler.job.done, job.brief) and handler.fault is None:
            handler.trouble = "the crew's job was dropped"
            handler.fault = CrewFault.BROKEN
        finished = due_steps.build_crew_result(handler.job.done, job.brief, handler.trouble, handler.fault)
        return replace(finished, model=to_plain_line(handler.model or "", MAX_QUOTATION_CHARS))

    async def close(self) -> None:
        """Do nothing, since the workers close their own crews."""


def _parse_job(job_input: str) -> CrewRequest:
    crew_input = from_plain(_CrewInput, json.loads(job_input))
    done = tuple(map(serialization.parse_step, crew_input.done))
    return CrewRequest(crew_input.draft, serialization.parse_brief(crew_input.brief), done, crew_input.allowance)


def build_crew_performer(crews: Crews, model: ModelSettings) -> JobPerformer:
    """Return the function with which a worker carries out a crew job and reports its steps, costs and questions."""

    async def perform_crew_job(job_input: str, progress: ProgressCallback) -> Any:
        job = _parse_job(job_input)
        steps = list[str]()
        booked = list[ModelUsage]()
        questions = count(1)
        if model.is_unpriced and job.allowance.micros < NO_LIMIT_THRESHOLD_MICROS:
            raise Misconfigured("the bot has a budget in dollars: set ECOS_LLM_PRICE on the worker")

        def report_step(step: Step) -> None:
            steps.append(serialization.serialize_step(step))
            progress(to_plain(_CrewProgress(steps)))

        async def book_cost(spent: ModelUsage) -> None:
            booked.append(spent)
            await progress(to_plain(_CrewProgress(steps, booked=tuple(booked))))

        async def ask_question(question: LookupQuestion) -> str:
            output = _CrewProgress(steps, asked=next(questions), question=question)
            return await progress(to_plain(output)) or ""

        finished = await crews.run(replace(job, book=book_cost, ask=ask_question), report_step)
        return to_plain(_CrewProgress(steps, finished.trouble, finished.fault, model=finished.model))

    return perform_crew_job
