"""Runs crews: each request has its own process and ends with pairs, whatever happens to that process.

If CrewAI is not installed, breaks, hangs, is killed or sends invalid messages, the pairs are those with similar words,
and one line says why. The crew's process gets no secret except the model's key, and its answers are checked.
"""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from copy import replace
from functools import partial

from bot.crews.crew_run import CrewRunFailed, take_due_steps
from bot.crews.due_steps import build_crew_result, has_steps_left, select_resumable_steps
from bot.crews.llm.server_quirks import ServerQuirks
from bot.crews.pipe import RunEnded, SupervisorConnection, SupervisorGone, SupervisorNotInstalled
from bot.crews.port import CrewRequest, Finished, Step
from bot.crews.settings import EXTRACTIVE, CrewSettings
from bot.crews.wire import MalformedLine
from bot.record.draft import CrewFault, DraftPurpose


class CrewPool:
    """Runs each crew's request in a process of its own, a limited number at a time.

    It implements :class:`bot.crews.port.Crews`. Nothing is started before the first run.
    """

    def __init__(self, crew_settings: CrewSettings) -> None:
        self._settings = crew_settings
        self._quirks = ServerQuirks()
        self._slots = asyncio.Semaphore(crew_settings.at_once)
        self._pipe: SupervisorConnection | None = None
        self._active_run_count = 0
        self._idle_timer: asyncio.TimerHandle | None = None
        self._idle_shutdown_task: asyncio.Task[None] | None = None
        self._closed = False

    async def run(self, request: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        model = self._settings.model
        if model.name == EXTRACTIVE:
            return build_crew_result((), request.brief, None, None)
        done = list(select_resumable_steps(request.done, request.brief))
        error_message = None
        fault = None
        try:
            if has_steps_left(done, request.brief):
                async with self._slots:
                    with self._keep_supervisor_alive():
                        await self._run_with_deadline(request, done, stepped)
        except CrewRunFailed as error:
            error_message = str(error)
            fault = error.fault
        return replace(build_crew_result(done, request.brief, error_message, fault), model=model.name)

    async def close(self) -> None:
        self._closed = True
        if self._idle_timer is not None:
            self._idle_timer.cancel()
        if self._idle_shutdown_task is not None:
            await self._idle_shutdown_task
        if self._pipe is not None:
            await self._pipe.close()

    @contextmanager
    def _keep_supervisor_alive(self) -> Iterator[None]:
        """Keep the supervisor running during the ``with`` block, and for :attr:`CrewSettings.idle` after its
        last use.
        """
        self._active_run_count += 1
        if self._idle_timer is not None:
            self._idle_timer.cancel()
        try:
            yield
        finally:
            self._active_run_count -= 1
            if not self._active_run_count and not self._closed:
                loop = asyncio.get_running_loop()
                self._idle_timer = loop.call_later(self._settings.idle / 1000, self._stop_idle_supervisor)

    def _stop_idle_supervisor(self) -> None:
        pipe = self._pipe
        self._pipe = None
        if pipe is not None:
            self._idle_shutdown_task = asyncio.create_task(pipe.close())

    async def _run_with_deadline(self, request: CrewRequest, done: list[Step], on_step: Callable[[Step], None]) -> None:
        """Have the crew take all remaining steps within the deadline. Raises :class:`CrewRunFailed`."""
        deadline = self._settings.deadline
        if request.brief.purpose is DraftPurpose.SPLIT:
            deadline = self._settings.split_deadline or deadline
        try:
            pipe = await self._ensure_supervisor()
            async with asyncio.timeout(deadline / 1000):
                await self._drive_run(pipe, request, done, on_step)
        except TimeoutError:
            message = f"the crew took more than {deadline / 1000:g} s"
            raise CrewRunFailed(CrewFault.LATE, message) from None
        except SupervisorNotInstalled as error:
            raise CrewRunFailed(CrewFault.ABSENT, str(error)) from None
        except (MalformedLine, RunEnded, SupervisorGone) as error:
            raise CrewRunFailed(CrewFault.BROKEN, str(error)) from None

    async def _ensure_supervisor(self) -> SupervisorConnection:
        """Return the connection to the supervisor once it has imported CrewAI. A new one is started if none is running.

        The import takes seconds, and on a busy machine minutes; this does not count towards a run's deadline.
        Raises :class:`SupervisorGone`, or :class:`CrewRunFailed` if it takes longer than
        :attr:`CrewSettings.start`.
        """
        if self._closed:
            raise SupervisorGone("the crews were closed")
        while self._pipe is not None and self._pipe.gone:
            ended_pipe = self._pipe
            await ended_pipe.close()
            if self._pipe is ended_pipe:
                self._pipe = None
        if self._pipe is None:
            self._pipe = SupervisorConnection(self._settings)
        pipe = self._pipe
        try:
            async with asyncio.timeout(self._settings.start / 1000):
                await pipe.wait_until_ready()
        except TimeoutError:
            await pipe.close()  # the next run tries another one
            message = f"CrewAI was not imported within {self._settings.start / 1000:g} s"
            raise CrewRunFailed(CrewFault.LATE, message) from None
        return pipe

    async def _drive_run(
        self, pipe: SupervisorConnection, request: CrewRequest, done: list[Step], on_step: Callable[[Step], None]
    ) -> None:
        """Start the crew's process, take the remaining steps with it, and append each to ``done``."""

        def record_step(step: Step) -> None:
            done.append(step)
            on_step(step)

        run = pipe.start_run()
        try:
            exchange = partial(pipe.exchange, run)
            await take_due_steps(
                replace(request, done=tuple(done)), self._settings.model, self._quirks, exchange, record_step
            )
        finally:
            await asyncio.shield(asyncio.create_task(pipe.kill_run(run)))
