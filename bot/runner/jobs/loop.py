"""Takes jobs from the bot and does them side by side. ``ecos run``, ``ecos up`` and other commands all use this loop.

The code of a kind is imported only for its first job, so this module must stay quick to import.
"""

import asyncio
import time
import traceback
from collections.abc import Callable, Sequence
from contextlib import AbstractAsyncContextManager, suppress
from copy import replace
from importlib import import_module
from typing import Any, Protocol

from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.runner.connection import BotConnection
from bot.runner.git.clone_leases import release_clones_afterwards
from bot.runner.git.push_errors import CommitsNotAllowed
from bot.runner.jobs import kinds
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerParts
from bot.runner_api.jobs import LeasedJob, OfferedProfile, TakeJob, TakeResult, WaitingJob
from bot.runner_api.operations import TAKE_JOB
from bot.system.tasks import cancel_and_wait

POLL_INTERVAL_SECONDS = 2.0
HURRIED_POLL_SECONDS = 0.25
"""The pause between two requests of a runner that is about to end."""
OUTAGE_POLL_SECONDS = 0.5
MAX_OUTAGE_SECONDS = 30
"""How long a request for jobs is repeated while no job runs. That is enough for a restart or a new leader."""
MAX_WAIT_FOR_COMING_JOB_SECONDS = 180
PAUSE_AFTER_UNRECORDED_END_SECONDS = 300
"""How long no job is taken after the bot has failed at the end of one. It would hand that job out again at once."""
SHUTDOWN_TIMEOUT_SECONDS = 10
_WORDS_BY_OBSTACLE = {
    "not-granted": "its token was made without `--jobs`. Revoke it, and take one from `ecos agent add NAME --jobs`",
    "repositories": "its agent may not work in all repositories that the job needs. Add them to the agent",
    "wrapper": (
        "that code needs isolation. Turn bubblewrap on (`ECOS_BUBBLEWRAP=yes`, and no `bubblewrap: false` in the "
        "profile) or give the profile a `wrapper`, and start ecos again"
    ),
    "commands": "other commands have tested the work. Give the profile those of the pull request's description",
}


class JobProfiles(Protocol):
    """The profiles with which a process does jobs."""

    async def list_offered_profiles(self, waiting: Sequence[WaitingJob]) -> Sequence[OfferedProfile]:
        """Describe the profiles for the next request. ``waiting`` has the jobs of the last answer."""

    def open_parts(self, profile: str) -> AbstractAsyncContextManager[RunnerParts]:
        """Open what a job of the offered ``profile`` works with. Raises Misconfigured and Outage."""


class JobLoop:
    """Asks for jobs with ``request``, and does them. ``tell`` prints a sentence for the user."""

    def __init__(
        self, bot: BotConnection, profiles: JobProfiles, request: TakeJob, tell: Callable[[str], None]
    ) -> None:
        self.waiting: tuple[WaitingJob, ...] = ()
        """The jobs that were not done at the last request that brought none."""
        self._bot = bot
        self._profiles = profiles
        self._request = request
        self._tell = tell
        self._tasks: dict[str, asyncio.Task[None]] = {}
        """The running jobs, by their leases."""
        self._memories: dict[tuple[str, str], dict[type, Any]] = {}
        self._told: set[str] = set()
        self._paused_until = 0.0
        self._has_news = asyncio.Event()

    def wake(self) -> None:
        """End the pause of :meth:`run`, since a person waits for a new job."""
        self._has_news.set()

    async def run(self) -> None:
        """Do jobs until this is cancelled, which stops them."""
        try:
            while True:
                with suppress(Outage):  # The process learns of it from its other calls.
                    if not await self.take_job():
                        await self._wait_for_jobs(POLL_INTERVAL_SECONDS)
        finally:
            await self._stop_jobs()

    async def run_until_idle(self, *, waits_for_coming: bool = False) -> bool:
        """Do jobs until none runs and none is due, and return whether there was one. Raises Outage."""
        has_worked = False
        deadline = time.monotonic() + MAX_WAIT_FOR_COMING_JOB_SECONDS
        try:
            while True:
                if await self.take_job():
                    has_worked = True
                elif self._tasks:
                    await self._wait_for_jobs(POLL_INTERVAL_SECONDS)
                    deadline = time.monotonic() + MAX_WAIT_FOR_COMING_JOB_SECONDS
                elif waits_for_coming and any(job.is_coming for job in self.waiting) and time.monotonic() < deadline:
                    await asyncio.sleep(HURRIED_POLL_SECONDS)
                else:
                    return has_worked
        finally:
            await self._stop_jobs()

    async def sign_off(self) -> None:
        """Tell the bot that it cannot count on this runner any more."""
        with suppress(Outage, Misconfigured, UserMistake):
            await self._bot.call(TAKE_JOB, TakeJob(runner=self._request.runner, stays=self._request.stays))

    async def take_job(self) -> bool:
        """Ask for one job, and return whether it has begun. Raises Outage if the bot stays silent."""
        deadline = time.monotonic() + MAX_OUTAGE_SECONDS
        while True:
            try:
                return self._start_job(await self._ask_for_job())
            except Outage:
                if not self._tasks and time.monotonic() >= deadline:
                    raise
            await self._wait_for_jobs(OUTAGE_POLL_SECONDS)

    async def _ask_for_job(self) -> TakeResult:
        self._has_news.clear()
        if time.monotonic() < self._paused_until:
            return TakeResult()
        profiles = await self._profiles.list_offered_profiles(self.waiting)
        request = replace(self._request, profiles=tuple(profiles), held=tuple(self._tasks))
        try:
            return await self._bot.call(TAKE_JOB, request)
        except (Misconfigured, OperationFailed, UserMistake) as refusal:
            self._tell_once(f"The bot gives this runner no jobs: {refusal}")
            return TakeResult()

    def _start_job(self, answer: TakeResult) -> bool:
        if job := answer.job:
            self._tasks[job.lease] = asyncio.create_task(self._do_job(job))
            return True
        self.waiting = answer.waiting
        for untaken in self.waiting:
            if words := _WORDS_BY_OBSTACLE.get(untaken.own_obstacle):
                self._tell_once(f"{untaken.subject} waits for a job that this runner may not take: {words}.")
        if not self._tasks:
            keys = {(waiting.kind, waiting.subject) for waiting in self.waiting}
            self._memories = {key: memory for key, memory in self._memories.items() if key in keys}
        return False

    async def _wait_for_jobs(self, seconds: float) -> None:
        """Wait until a job ends or the loop is woken, or for ``seconds``."""
        woken = asyncio.create_task(self._has_news.wait())
        try:
            await asyncio.wait([woken, *self._tasks.values()], timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
        finally:
            woken.cancel()
        for lease in [lease for lease, task in self._tasks.items() if task.done()]:
            self._tasks.pop(lease).result()

    async def _stop_jobs(self) -> None:
        if not self._tasks:
            return
        stopping = asyncio.create_task(cancel_and_wait(*self._tasks.values(), repeat_seconds=SHUTDOWN_TIMEOUT_SECONDS))
        self._tasks.clear()
        while not stopping.done():
            # The loop is ending already, and its jobs must still end their agents and report what those have used.
            with suppress(asyncio.CancelledError):
                await asyncio.wait([stopping])

    async def _do_job(self, job: LeasedJob) -> None:
        session = JobSession(self._bot, job, self._memories.setdefault((job.kind, job.subject), {}), self._tell)
        try:
            await session.keep_lease(self._run_code(session))
        except OperationFailed as failure:
            self._paused_until = time.monotonic() + PAUSE_AFTER_UNRECORDED_END_SECONDS
            self._tell_fault(job, str(failure))
        else:
            if session.failure:
                self._tell_fault(job, str(session.failure))

    async def _run_code(self, session: JobSession) -> str:
        """Run the code of the job's kind, and return the fault that has kept it from its end, if any."""
        job = session.job
        mask: Callable[[str], str] = str
        try:
            module = await asyncio.to_thread(import_module, f"{kinds.__name__}.{job.kind}")
            async with self._profiles.open_parts(job.profile) as parts:
                mask = parts.gather_secrets().mask
                session.parts = replace(parts, item=job.item)
                with release_clones_afterwards(), session.programs.follow_programs():
                    await module.run_job(session)
        except (CommitsNotAllowed, Outage, OSError, Misconfigured, UserMistake) as error:
            fault = mask(str(error))
            self._tell_fault(job, fault)
            return fault
        except Exception as error:  # noqa: BLE001 one job must not end the others and the attempts, on each runner in turn
            self._tell_once(mask(f"The job for {job.subject} has met a bug in ecos:\n{traceback.format_exc()}"))
            return mask(f"its runner has met a bug in ecos: {error!r}")
        return ""

    def _tell_fault(self, job: LeasedJob, fault: str) -> None:
        self._tell_once(f"{job.profile} cannot do its job for {job.subject} now: {fault}")

    def _tell_once(self, words: str) -> None:
        if words not in self._told:
            self._told.add(words)
            self._tell(words)
