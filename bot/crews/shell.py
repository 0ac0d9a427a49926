"""Runs crews: each job has its own process and ends with pairs, whatever happens to that process.

If CrewAI is not installed, breaks, hangs, is killed or reports invalid steps, the pairs are those with similar words,
and one line says why. The crew's process gets no secret except the model's key, and its steps are checked.
"""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace

from bot.crews.course import finished, known, taken, unfinished
from bot.crews.pipe import Absent, Gone, Pipe
from bot.crews.port import Finished, Job, Step
from bot.crews.proposal import Question
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.crews.strict_json import MalformedJson
from bot.crews.wire import Ended, Line, MalformedLine, Run, Stopped, read_run
from bot.record.draft import CrewFault, DraftPurpose, ModelUsage


class Failed(Exception):
    """The crew did not finish, or its result is invalid. The message is one line for the operator."""

    def __init__(self, fault: CrewFault, why: str) -> None:
        super().__init__(why)
        self.fault = fault


class CrewPool:
    """Implements :class:`bot.crews.port.Crews`. Nothing is started before the first run."""

    def __init__(self, crew_settings: CrewSettings) -> None:
        self._settings = crew_settings
        self._slots = asyncio.Semaphore(crew_settings.at_once)
        self._pipe: Pipe | None = None
        self._at_work = 0
        self._leaves: asyncio.TimerHandle | None = None
        self._leaving: asyncio.Task[None] | None = None
        self._closed = False

    async def run(self, job: Job, stepped: Callable[[Step], None]) -> Finished:
        model = self._settings.model
        if model.name == EXTRACTIVE:
            return finished((), job.brief, None, None)
        done = list(known(job.done, job.brief))
        trouble = None
        fault = None
        try:
            if unfinished(done, job.brief):
                async with self._slots:
                    with self._needed():
                        await self._work(job, done, stepped)
        except Failed as failed:
            trouble = str(failed)
            fault = failed.fault
        return replace(finished(done, job.brief, trouble, fault), model=model.name)

    async def close(self) -> None:
        self._closed = True
        if self._leaves is not None:
            self._leaves.cancel()
        if self._leaving is not None:
            await self._leaving
        if self._pipe is not None:
            await self._pipe.close()

    @contextmanager
    def _needed(self) -> Iterator[None]:
        """Keep the supervisor while this lasts, and for :attr:`CrewSettings.idle` after the last use."""
        self._at_work += 1
        if self._leaves is not None:
            self._leaves.cancel()
        try:
            yield
        finally:
            self._at_work -= 1
            if not self._at_work and not self._closed:
                loop = asyncio.get_running_loop()
                self._leaves = loop.call_later(self._settings.idle / 1000, self._send_home)

    def _send_home(self) -> None:
        pipe = self._pipe
        self._pipe = None
        if pipe is not None:
            self._leaving = asyncio.create_task(pipe.close())

    async def _work(self, job: Job, done: list[Step], stepped: Callable[[Step], None]) -> None:
        """Take all steps within the deadline. Raises :class:`Failed`."""
        deadline = self._settings.deadline
        if job.brief.purpose is DraftPurpose.SPLIT:
            deadline = self._settings.split_deadline or deadline
        try:
            pipe = await self._supervised()
            async with asyncio.timeout(deadline / 1000):
                await self._follow(pipe, job, done, stepped)
        except TimeoutError:
            late = f"the crew took more than {deadline / 1000:g} s"
            raise Failed(CrewFault.LATE, late) from None
        except Absent as error:
            raise Failed(CrewFault.ABSENT, str(error)) from None
        except (MalformedLine, Gone) as error:
            raise Failed(CrewFault.BROKEN, str(error)) from None

    async def _supervised(self) -> Pipe:
        """The running supervisor, or a new one if the last has ended; returns when CrewAI is imported.

        The import takes seconds, on a busy machine minutes; this does not count towards a run's deadline. Raises
        :class:`Gone`, or :class:`Failed` if it takes longer than :attr:`CrewSettings.start`.
        """
        if self._closed:
            raise Gone("the crews were closed")
        while self._pipe is not None and self._pipe.gone:
            old = self._pipe
            await old.close()
            if self._pipe is old:
                self._pipe = None
        if self._pipe is None:
            self._pipe = Pipe(self._settings)
        pipe = self._pipe
        try:
            async with asyncio.timeout(self._settings.start / 1000):
                await pipe.ready()
        except TimeoutError:
            await pipe.close()  # the next run tries another one
            late = f"CrewAI was not imported within {self._settings.start / 1000:g} s"
            raise Failed(CrewFault.LATE, late) from None
        return pipe

    async def _follow(
        self, pipe: Pipe, job: Job, done: list[Step], stepped: Callable[[Step], None]
    ) -> None:
        """Let the crew take the steps that are due, and add them to ``done``."""
        run = await pipe.begin(replace(job, done=tuple(done)))
        try:
            while unfinished(done, job.brief):
                step = await _next(pipe, run)
                if isinstance(step, ModelUsage):
                    await job.book(step)
                    pipe.reply(run)
                    continue
                if isinstance(step, Question):
                    pipe.reply(run, await job.ask(step))
                    continue
                try:
                    taken(done, step, job.brief)
                except MalformedJson as error:
                    raise MalformedLine(
                        f"the crew's process told of a step that is none: {error}"
                    ) from None
                done.append(step)
                stepped(step)
        finally:
            await asyncio.shield(asyncio.create_task(pipe.bury(run)))


async def _next(pipe: Pipe, run: Run) -> Step | ModelUsage | Question:
    """The next step of ``run``, a cost to book or a question. Raises :class:`Failed` or :class:`MalformedLine` if
    there is none."""
    match await pipe.heard(run):
        case Ended(_, how):
            raise Failed(CrewFault.BROKEN, f"the crew's process ended before its course: {how}")
        case Line(_, text):
            message = read_run(text)
    match message:
        case Step() | ModelUsage() | Question():
            return message
        case Stopped(str(why), CrewFault() as fault):
            raise Failed(fault, why)
        case Stopped():
            raise MalformedLine("the crew's process stopped before the end of its course")
