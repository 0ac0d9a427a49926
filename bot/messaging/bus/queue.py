"""A queue of jobs on any bus: leases, retries, priorities, one job at a time for each key, and dead letters.

A queue is short, so it is one document, which each change replaces atomically. So these rules exist once for all buses.
"""

import random
import uuid
from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import IntEnum, StrEnum
from typing import TypeVar

import structlog

from bot.errors import BrokenInvariant, Outage
from bot.messaging.bus.port import Bus
from bot.record import codec
from bot.vocabulary import Duration, Instant

MOST_JOBS = 1_000
REASON_LIMIT = 300

Result = TypeVar("Result")


class Priority(IntEnum):
    HIGH = 0
    """Somebody waits for it."""
    LOW = 1


class JobState(StrEnum):
    WAITING = "waiting"
    RUNNING = "running"
    DEAD = "dead"


@dataclass(frozen=True, slots=True)
class JobRow:
    id: str
    queue: str
    key: str
    state: JobState
    attempts: int
    worker: str
    reason: str


@dataclass(frozen=True, slots=True)
class Job:
    """Names work, and does not contain its input. Jobs with the same ``key`` run one at a time, the oldest first.

    ``until``: when the ``lease`` of a running job ends, or the pause of a waiting one. ``reason``: why the last attempt
    failed.
    """

    id: str
    key: str
    priority: Priority = Priority.LOW
    state: JobState = JobState.WAITING
    attempts: int = 0
    worker: str = ""
    lease: str = ""
    until: Instant = Instant(0)
    reason: str = ""


@dataclass(frozen=True, slots=True)
class QueueLimits:
    """``lease``: how long a worker may be silent. ``pause``: the longest one before the second attempt; it doubles."""

    lease: Duration = Duration(30_000)
    attempts: int = 5
    pause: Duration = Duration(2_000)


Jobs = dict[str, Job]
"""By id, the oldest first."""


class Queue:
    """Methods that take a ``lease`` return its job, or ``None`` if the lease has ended. All may raise Outage."""

    def __init__(
        self, bus: Bus, name: str, now: Callable[[], Instant], terms: QueueLimits = QueueLimits()
    ) -> None:
        self._bus = bus
        self._name = name
        self._now = now
        self.terms = terms

    async def put(self, *new: Job) -> None:
        """Add those of the jobs that are not there. Those that do not fit are left out, and Outage is raised."""

        def add(jobs: Jobs) -> bool:
            for job in new:
                if len(jobs) < MOST_JOBS:
                    jobs.setdefault(job.id, job)
            return all(job.id in jobs for job in new)

        if not await self._change(add):
            raise Outage(f"the queue {self._name} is full with {MOST_JOBS} jobs: see `ecos jobs`")

    async def claim(self, worker: str, suits: Callable[[Job], bool] = lambda _: True) -> Job | None:
        """Lease the most urgent job that may run now. The attempt counts from here, since a job may kill its worker."""

        def take(jobs: Jobs) -> Job | None:
            ready = sorted(_ready(jobs, self._now()), key=lambda one: one.priority)
            job = next(filter(suits, ready), None)
            if job is not None:
                job = jobs[job.id] = replace(
                    self._renewed(job),
                    state=JobState.RUNNING,
                    attempts=job.attempts + 1,
                    worker=worker,
                    lease=uuid.uuid4().hex,
                )
            return job

        return await self._change(take)

    async def renew(self, lease: str) -> Job | None:
        return await self._leased(lease, self._renewed)

    async def fail(self, lease: str, reason: str) -> Job | None:
        return await self._leased(lease, lambda job: self._failed(job, reason, self._now()))

    async def orphan(self, lease: str, reason: str) -> Job | None:
        """Its worker is gone. The attempt counts, but the next one needs no pause."""
        return await self._leased(
            lease, lambda job: replace(self._failed(job, reason, self._now()), until=Instant(0))
        )

    async def release(self, lease: str) -> Job | None:
        """Give the job back; the attempt does not count."""
        return await self._leased(
            lease,
            lambda job: Job(
                job.id, job.key, job.priority, attempts=job.attempts - 1, reason=job.reason
            ),
        )

    async def remove(self, job: str) -> None:
        """It is done, or nobody wants it any more."""
        await self._change(lambda jobs: jobs.pop(job, None))

    async def retry(self, job: str) -> None:
        """Give a dead job all its attempts again."""

        def revive(jobs: Jobs) -> None:
            if job in jobs and jobs[job].state is JobState.DEAD:
                dead = jobs.pop(job)  # it goes behind a running job with its key
                jobs[job] = Job(job, dead.key, dead.priority)

        await self._change(revive)

    async def jobs(self) -> list[Job]:
        return await self._change(lambda jobs: [*jobs.values()])

    async def _leased(self, lease: str, changed: Callable[[Job], Job]) -> Job | None:
        def change(jobs: Jobs) -> Job | None:
            for job in jobs.values():
                if job.state is JobState.RUNNING and job.lease == lease:
                    jobs[job.id] = changed(job)
                    return jobs[job.id]
            return None

        return await self._change(change)

    async def _change(self, change: Callable[[Jobs], Result]) -> Result:
        while True:
            old = await self._bus.load(self._name)
            jobs = {job.id: self._current(job) for job in self._decoded(old)}
            result = change(jobs)
            new = codec.dump([*jobs.values()]) if jobs else b""
            if new == old or await self._bus.swap(self._name, old, new):
                return result

    def _decoded(self, stored: bytes) -> list[Job]:
        try:
            return codec.load(list[Job], stored) if stored else []
        except BrokenInvariant:
            structlog.get_logger().warning(
                f"the queue {self._name} was overwritten by another program; it is filled again"
            )
            return []

    def _current(self, job: Job) -> Job:
        now = self._now()
        if job.state is JobState.RUNNING and job.until <= now:
            silent = f"no sign of life for {self.terms.lease / 1000:g} s"
            return self._failed(job, silent, job.until)
        latest = Instant(now + self.terms.lease + (self.terms.pause << self.terms.attempts))
        return replace(job, until=latest) if job.until > latest else job  # the clock was set back

    def _renewed(self, job: Job) -> Job:
        return replace(job, until=Instant(self._now() + self.terms.lease))

    def _failed(self, job: Job, reason: str, at: Instant) -> Job:
        doublings = min(max(job.attempts, 1), self.terms.attempts) - 1
        pause = random.randint(0, self.terms.pause << doublings)  # noqa: S311 jitter
        return replace(
            job,
            state=JobState.DEAD if job.attempts >= self.terms.attempts else JobState.WAITING,
            lease="",
            until=Instant(at + pause),
            reason=" ".join(reason.split())[:REASON_LIMIT].encode(errors="replace").decode(),
        )


def _ready(jobs: Jobs, now: Instant) -> list[Job]:
    """The oldest job of each key, if it may start. Dead ones delay no others."""
    oldest: dict[str, Job] = {}
    for job in jobs.values():
        if job.state is not JobState.DEAD:
            oldest.setdefault(job.key, job)
    return [job for job in oldest.values() if job.state is JobState.WAITING and job.until <= now]
