"""Hands out the jobs of one queue, and gives each result to the coroutine that waits for it.

Those coroutines come from the log, so they say which jobs there are. The queue is corrected to match them. In a group,
only the leader has such coroutines, and only it touches the queue.
"""

import asyncio
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic
from typing import Any, Protocol

import structlog

from bot.errors import Outage
from bot.messaging.bus.queue import MOST_JOBS, Job, JobState, Queue
from bot.messaging.group import NEW_LEADER, Group
from bot.messaging.jobs.spread import Taker, is_for
from bot.messaging.jobs.worker import Assignment, GoOn, Report, Stage
from bot.system.notifier import Notifier
from bot.vocabulary import Duration, ReplicaId

LOOK = 0.5
"""Seconds between two looks for a pause or a lease that has ended."""
REFRESH = 5.0
"""Seconds between two corrections of the queue while no worker asks."""
REPORTS = Duration(3_000)
"""How often a worker shows a sign of life, and so hears whether its job is still wanted."""
RETURN = 0.25
"""Seconds for which a member that got no job still counts as free, since it asks again at once."""


class Work(Protocol):
    """The bot's side of a job."""

    async def input(self, *, remote: bool) -> Any:
        """What a worker needs for the rest of it; a ``remote`` one lacks the App's key. ``None`` ends the job."""

    def waits(self) -> None:
        """No worker has it at present."""

    def take(self, output: Any) -> "asyncio.Future[Any] | None":
        """Keep what a worker has found so far; it may come twice. Raises ValueError if it is not valid.

        Returns what must be done before the worker goes on, if anything. A text that results goes to the worker.
        """


@dataclass(slots=True)
class _Wanted:
    """``lease``: the newest one. Only its holder is heard, also while the bus does not work.

    ``member``: the holder, if it is in the group. ``lost``: a lease whose member is gone.
    """

    job: Job
    work: Work
    ended: asyncio.Event
    lease: str | None = None
    member: ReplicaId | None = None
    lost: str | None = None


class Dispatcher:
    """``listed``: the jobs when the queue was last read. Methods other than :meth:`do` raise Outage."""

    def __init__(self, queue: Queue, group: Group) -> None:
        self._group = group
        self._asking: list[Taker] = []
        self._expected: dict[Taker, float] = {}
        self._queue = queue
        self._wanted: dict[str, _Wanted] = {}
        self._changed = Notifier()
        self._turn = asyncio.Lock()
        self._closed = False
        self.listed: list[Job] = []
        self.fault: str | None = None

    async def do(self, job: Job, work: Work) -> None:
        """Return when a worker has finished ``job``, or when a person has dropped it."""
        wanted = _Wanted(job, work, asyncio.Event())
        self._wanted[job.id] = wanted
        work.waits()
        self._changed.notify_all()
        try:
            await wanted.ended.wait()
        finally:
            self._end(wanted)

    async def run(self) -> None:
        while True:
            seen = self._changed.notification_count
            self.listed = await self.jobs() if self._group.leads else []
            self.fault = None
            await self._changed.wait(seen, REFRESH)

    def close(self) -> None:
        """Hand out no more jobs."""
        self._closed = True
        self._changed.notify_all()

    def look(self) -> None:
        """The lead may have changed."""
        self._changed.notify_all()

    def lost(self, member: ReplicaId) -> None:
        """Give its jobs to others."""
        self._expected = {one: end for one, end in self._expected.items() if one.member != member}
        for wanted in self._wanted.values():
            if wanted.member == member and wanted.lease is not None:
                wanted.lost = wanted.lease
                wanted.lease = None
        self._changed.notify_all()

    async def claim(self, taker: Taker, wait: float) -> Assignment | None:
        """The next job for ``taker``, if there is one within ``wait`` seconds."""
        self._expected.pop(taker, None)
        self._asking.append(taker)
        try:
            assignment = await self._wait(taker, monotonic() + wait)
        finally:
            self._asking.remove(taker)
        if assignment is None and taker.member is not None:
            self._expected[taker] = monotonic() + RETURN
        return assignment

    async def _wait(self, taker: Taker, end: float) -> Assignment | None:
        while not self._closed:
            if not self._group.leads:
                raise Outage(NEW_LEADER)
            seen = self._changed.notification_count
            if self._wanted and (assignment := await self._assign(taker)):
                return assignment
            left = end - monotonic()
            if left <= 0:
                return None
            await self._changed.wait(seen, min(left, LOOK) if self._wanted else left)
        raise Outage("ecos stops")

    async def report(self, report: Report) -> GoOn:
        """Returns whether the worker is to go on, or the answer to its output."""
        wanted = next((one for one in self._wanted.values() if one.lease == report.lease), None)
        if wanted is None:
            return False
        stage = report.stage
        reason = report.reason
        kept: GoOn = True
        try:
            if report.output is not None:
                kept = await _kept(wanted.work.take(report.output))
            if not kept:
                return False
        except ValueError as error:
            stage = Stage.FAILED
            reason = f"the worker's result is not valid: {error}"
        match stage:
            case Stage.WORKING:
                return await self._queue.renew(report.lease) is not None and kept
            case Stage.DONE:
                self._end(wanted)
                with suppress(Outage):  # `run` reports the outage, and removes the job later.
                    await self._queue.remove(wanted.job.id)
            case Stage.FAILED:
                await self._queue.fail(report.lease, reason.encode(errors="replace").decode())
            case Stage.STOPPED:
                await self._queue.release(report.lease)
        if wanted.lease == report.lease:
            wanted.lease = None
        self._changed.notify_all()
        return False

    async def jobs(self) -> list[Job]:
        async with self._turn:
            await self._correct()
        return self.listed

    async def retry(self, job: str) -> None:
        await self._queue.retry(job)
        self._changed.notify_all()

    async def drop(self, job: str) -> None:
        async with self._turn:
            await self._queue.remove(job)
            if job in self._wanted:
                self._end(self._wanted[job])

    def _free(self) -> set[Taker]:
        return {*self._asking, *(one for one, end in self._expected.items() if end > monotonic())}

    async def _assign(self, taker: Taker) -> Assignment | None:
        async with self._turn:
            await self._correct()
            job = await self._queue.claim(
                taker.name, lambda one: is_for(one, taker, self._free(), self.listed)
            )
            if job is None or (wanted := self._wanted.get(job.id)) is None:
                return None
            wanted.lease = job.lease
            wanted.member = taker.member
        self._changed.notify_all()
        given = await wanted.work.input(remote=taker.remote)
        if given is None:
            self._end(wanted)
            return None
        interval = Duration(min(REPORTS, self._queue.terms.lease // 4))
        return Assignment(job.id, job.lease, interval, given)

    async def _correct(self) -> None:
        """Remove jobs that nobody waits for, free those of an earlier process, add the missing. Dead ones stay."""
        if not self._group.leads:
            raise Outage(NEW_LEADER)
        kept = set()
        jobs = await self._queue.jobs()
        if {(one.id, one.lease) for one in jobs} != {(one.id, one.lease) for one in self.listed}:
            await self._group.confirm()  # a new leader may have changed it
        for job in jobs:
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
            elif wanted and wanted.lost == job.lease:
                await self._queue.orphan(job.lease, f"the connection to {job.worker} was lost")
            elif job.state is JobState.RUNNING and wanted and wanted.lease != job.lease:
                await self._queue.release(job.lease)
        missing = [one.job for one in self._wanted.values() if one.job.id not in kept]
        # Jobs that do not fit are added later, when there is room.
        await self._queue.put(*missing[: MOST_JOBS - len(kept)])
        self.listed = await self._queue.jobs()

    def _end(self, wanted: _Wanted) -> None:
        wanted.ended.set()
        if self._wanted.get(wanted.job.id) is wanted:
            del self._wanted[wanted.job.id]
            self._changed.notify_all()


async def _kept(keeping: "asyncio.Future[Any] | None") -> GoOn:
    """Whether it succeeded, or its text. Raises Outage while it lasts, so that the worker repeats its report."""
    if keeping is None:
        return True
    if not keeping.done():
        await asyncio.wait({keeping}, timeout=REPORTS / 1000)
    if not keeping.done():
        raise Outage("the job's progress is not in the log yet, or its question is not answered")
    return not keeping.cancelled() and keeping.exception() is None and (keeping.result() or True)
