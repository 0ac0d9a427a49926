"""Hands out the jobs of one queue, and gives each result to the coroutine that waits for it.

Those coroutines come from the log, so they say which jobs there are. The queue is corrected to match them.
"""

import asyncio
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic
from typing import Any, Protocol

import structlog

from bot.errors import Outage
from bot.messaging.bell import Bell
from bot.messaging.bus.queue import MOST_JOBS, Job, JobState, Queue
from bot.messaging.jobs.worker import Assignment, Report, Stage
from bot.vocabulary import Duration

LOOK = 0.5
"""Seconds between two looks for a pause or a lease that has ended."""
REFRESH = 5.0
"""Seconds between two corrections of the queue while no worker asks."""
REPORTS = Duration(3_000)
"""How often a worker shows a sign of life, and so hears whether its job is still wanted."""
LOCAL = "(ecos serve)"
"""The name of the worker in the bot's own process. No token can have it."""


class Work(Protocol):
    """The bot's side of a job."""

    async def input(self, *, remote: bool) -> Any:
        """What a worker needs for the rest of it; as JSON for a ``remote`` one. ``None`` ends the job."""

    def waits(self) -> None:
        """No worker has it at present."""

    def take(self, output: Any) -> None:
        """Keep what a worker has found so far; it may come twice. Raises ValueError if it is not valid."""


@dataclass(slots=True)
class _Wanted:
    """``lease``: the newest one. Only its holder is heard, also while the bus does not work."""

    job: Job
    work: Work
    ended: asyncio.Event
    lease: str | None = None


class Dispatcher:
    """``listed``: the jobs when the queue was last read. Methods other than :meth:`do` raise Outage."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue
        self._wanted: dict[str, _Wanted] = {}
        self._changed = Bell()
        self._turn = asyncio.Lock()
        self._closed = False
        self.listed: list[Job] = []
        self.fault: str | None = None

    async def do(self, job: Job, work: Work) -> None:
        """Return when a worker has finished ``job``, or when a person has dropped it."""
        wanted = self._wanted[job.id] = _Wanted(job, work, asyncio.Event())
        work.waits()
        self._changed.ring()
        try:
            await wanted.ended.wait()
        finally:
            self._end(wanted)

    async def run(self) -> None:
        while True:
            seen = self._changed.rung
            await self.jobs()
            self.fault = None
            await self._changed.wait(seen, REFRESH)

    def close(self) -> None:
        """Hand out no more jobs."""
        self._closed = True
        self._changed.ring()

    async def claim(self, worker: str, wait: float) -> Assignment | None:
        """The next job, if there is one within ``wait`` seconds."""
        end = monotonic() + wait
        while not self._closed:
            seen = self._changed.rung
            if self._wanted and (assignment := await self._assign(worker)):
                return assignment
            left = end - monotonic()
            if left <= 0:
                return None
            await self._changed.wait(seen, min(left, LOOK) if self._wanted else left)
        raise Outage("ecos stops")

    async def report(self, report: Report) -> bool:
        """Returns whether the worker is to go on."""
        wanted = next((one for one in self._wanted.values() if one.lease == report.lease), None)
        if wanted is None:
            return False
        stage, reason = report.stage, report.reason
        try:
            if report.output is not None:
                wanted.work.take(report.output)
        except ValueError as error:
            stage, reason = Stage.FAILED, f"the worker's result is not valid: {error}"
        match stage:
            case Stage.WORKING:
                return await self._queue.renew(report.lease) is not None
            case Stage.DONE:
                self._end(wanted)
                with suppress(Outage):  # `run` tells of it, and removes the job later
                    await self._queue.remove(wanted.job.id)
            case Stage.FAILED:
                await self._queue.fail(report.lease, reason.encode(errors="replace").decode())
            case Stage.STOPPED:
                await self._queue.release(report.lease)
        if wanted.lease == report.lease:
            wanted.lease = None
        self._changed.ring()
        return False

    async def jobs(self) -> list[Job]:
        async with self._turn:
            await self._correct()
        return self.listed

    async def retry(self, job: str) -> None:
        await self._queue.retry(job)
        self._changed.ring()

    async def drop(self, job: str) -> None:
        async with self._turn:
            await self._queue.remove(job)
            if job in self._wanted:
                self._end(self._wanted[job])

    async def _assign(self, worker: str) -> Assignment | None:
        async with self._turn:
            await self._correct()
            job = await self._queue.claim(worker)
            if job is None or (wanted := self._wanted.get(job.id)) is None:
                return None
            wanted.lease = job.lease
        self._changed.ring()
        given = await wanted.work.input(remote=worker != LOCAL)
        if given is None:
            self._end(wanted)
            return None
        interval = Duration(min(REPORTS, self._queue.terms.lease // 4))
        return Assignment(job.id, job.lease, interval, given)

    async def _correct(self) -> None:
        """Remove jobs that nobody waits for, free those of an earlier process, add the missing. Dead ones stay."""
        kept = set()
        for job in await self._queue.jobs():
            wanted = self._wanted.get(job.id)
            if wanted is None and job.state is not JobState.DEAD:
                await self._queue.remove(job.id)
                continue
            kept.add(job.id)
            if wanted and job.state is not JobState.RUNNING:
                wanted.work.waits()
            if job.state is JobState.DEAD and job not in self.listed:
                dead = f"job {job.id} for {job.key} failed {job.attempts} times: see `ecos jobs`"
                structlog.get_logger().warning(dead)
            elif job.state is JobState.RUNNING and wanted and wanted.lease != job.lease:
                await self._queue.release(job.lease)
        missing = [one.job for one in self._wanted.values() if one.job.id not in kept]
        await self._queue.put(*missing[: MOST_JOBS - len(kept)])  # the rest when there is room
        self.listed = await self._queue.jobs()

    def _end(self, wanted: _Wanted) -> None:
        wanted.ended.set()
        if self._wanted.get(wanted.job.id) is wanted:
            del self._wanted[wanted.job.id]
            self._changed.ring()
