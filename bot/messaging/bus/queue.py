"""Implements a job queue on any bus, with leases, retries, priorities, one job at a time for each key, and
dead letters.

A queue is short, so it is stored as one document, which each change replaces atomically. That way these rules
are written only once for all buses.
"""

import random
import uuid
from collections.abc import Callable
from copy import replace
from enum import IntEnum, StrEnum

import structlog

from bot.basics.backoff import compute_backoff
from bot.basics.errors import BrokenInvariant, Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant
from bot.messaging.bus.port import Bus
from bot.record import codec

MAX_JOBS = 1_000
MAX_REASON_CHARACTERS = 300


class JobPriority(IntEnum):
    HIGH = 0
    """The priority of a job that somebody is waiting for."""
    LOW = 1


class JobState(StrEnum):
    WAITING = "waiting"
    RUNNING = "running"
    DEAD = "dead"
    """The job has used up its attempts, and runs again only after a retry."""


class JobRow(Record):
    """One job as ``ecos jobs`` lists it."""

    id: str
    queue: str
    key: str
    state: JobState
    attempts: int
    worker: str
    reason: str


class QueuedJob(Record):
    """An entry of a queue, which names a piece of work but does not contain its input."""

    id: str
    key: str
    """Jobs with the same key run one at a time, the oldest first."""
    priority: JobPriority = JobPriority.LOW
    state: JobState = JobState.WAITING
    attempts: int = 0
    worker: str = ""
    lease: str = ""
    """The random id of the worker's lease while the job is running."""
    until: Instant = Instant(0)
    """When the lease of a running job ends, or when the retry delay of a waiting job ends."""
    reason: str = ""
    """Why the last attempt failed."""


class QueueLimits(Record):
    """The lease time and the retry settings of a queue."""

    lease: Duration = Duration(30_000)
    """How long a worker may be silent before it loses its job."""
    attempts: int = 5
    """The number of attempts after which a failing job is dead."""
    pause: Duration = Duration(2_000)
    """The longest delay before the second attempt. It doubles with each further attempt."""


JobsById = dict[str, QueuedJob]
"""The jobs of a queue by their ids, the oldest first."""


class JobQueue:
    """A queue that is stored on a bus and leases its jobs to workers.

    Methods that take a ``lease`` return its job, or None if the lease has ended. All methods may raise
    Outage.
    """

    def __init__(self, bus: Bus, name: str, now: Callable[[], Instant], limits: QueueLimits = QueueLimits()) -> None:
        self._bus = bus
        self._name = name
        self._now = now
        self.limits = limits

    async def put(self, *new_jobs: QueuedJob) -> None:
        """Add those of ``new_jobs`` that are not in the queue yet.

        If the queue is full, the jobs that do not fit are left out and Outage is raised.
        """

        def add_jobs(jobs: JobsById) -> bool:
            for job in new_jobs:
                if len(jobs) < MAX_JOBS:
                    jobs.setdefault(job.id, job)
            return all(job.id in jobs for job in new_jobs)

        if not await self._update_atomically(add_jobs):
            raise Outage(f"the queue {self._name} is full with {MAX_JOBS} jobs: see `ecos jobs`")

    async def claim(self, worker: str, is_suitable: Callable[[QueuedJob], bool] = lambda _: True) -> QueuedJob | None:
        """Lease the most urgent suitable job that may run now to ``worker``, or return None if there is none.

        The attempt counts from this moment, since a job may kill its worker.
        """

        def lease_next_job(jobs: JobsById) -> QueuedJob | None:
            ready = sorted(_list_ready_jobs(jobs, self._now()), key=lambda candidate: candidate.priority)
            job = next(filter(is_suitable, ready), None)
            if job is not None:
                job = jobs[job.id] = replace(
                    self._extend_lease(job),
                    state=JobState.RUNNING,
                    attempts=job.attempts + 1,
                    worker=worker,
                    lease=uuid.uuid4().hex,
                )
            return job

        return await self._update_atomically(lease_next_job)

    async def renew_lease(self, lease: str) -> QueuedJob | None:
        """Extend the lease of a running job."""
        return await self._update_leased_job(lease, self._extend_lease)

    async def fail_attempt(self, lease: str, reason: str) -> QueuedJob | None:
        """Record a failed attempt. The job is retried after a delay, or is dead if it has no attempts left."""
        return await self._update_leased_job(lease, lambda job: self._mark_failed(job, reason, self._now()))

    async def fail_without_delay(self, lease: str, reason: str) -> QueuedJob | None:
        """Record that the job's worker is gone. The attempt counts, but the next one may start without a delay."""
        return await self._update_leased_job(
            lease, lambda job: replace(self._mark_failed(job, reason, self._now()), until=Instant(0))
        )

    async def release(self, lease: str) -> QueuedJob | None:
        """Give a leased job back to the queue, without counting the attempt."""
        return await self._update_leased_job(
            lease, lambda job: QueuedJob(job.id, job.key, job.priority, attempts=job.attempts - 1, reason=job.reason)
        )

    async def remove(self, job_id: str) -> None:
        """Remove a job that is done, or that nobody wants any more."""
        await self._update_atomically(lambda jobs: jobs.pop(job_id, None))

    async def retry(self, job_id: str) -> None:
        """Give a dead job all its attempts again."""

        def revive_dead_job(jobs: JobsById) -> None:
            if job_id in jobs and jobs[job_id].state is JobState.DEAD:
                dead = jobs.pop(job_id)  # it goes behind a running job with its key
                jobs[job_id] = QueuedJob(job_id, dead.key, dead.priority)

        await self._update_atomically(revive_dead_job)

    async def list_jobs(self) -> list[QueuedJob]:
        return await self._update_atomically(lambda jobs: [*jobs.values()])

    async def _update_leased_job(self, lease: str, update: Callable[[QueuedJob], QueuedJob]) -> QueuedJob | None:
        """Replace the running job that has ``lease`` by the result of ``update``, and return the new job or None."""

        def replace_job(jobs: JobsById) -> QueuedJob | None:
            for job in jobs.values():
                if job.state is JobState.RUNNING and job.lease == lease:
                    jobs[job.id] = update(job)
                    return jobs[job.id]
            return None

        return await self._update_atomically(replace_job)

    async def _update_atomically[Result](self, change: Callable[[JobsById], Result]) -> Result:
        """Apply ``change`` to the stored jobs with compare-and-swap, repeating it after a conflict, and
        return its result.
        """
        while True:
            old = await self._bus.load_queue(self._name)
            jobs = {job.id: self._expire_lease(job) for job in self._decode_jobs(old)}
            result = change(jobs)
            new = codec.encode_document([*jobs.values()]) if jobs else b""
            if new == old or await self._bus.compare_and_swap_queue(self._name, old, new):
                return result

    def _decode_jobs(self, stored: bytes) -> list[QueuedJob]:
        """Decode the stored queue. One that another program has overwritten counts as empty."""
        try:
            return codec.decode_document(list[QueuedJob], stored) if stored else []
        except BrokenInvariant:
            structlog.get_logger().warning(
                f"the queue {self._name} was overwritten by another program; it is filled again"
            )
            return []

    def _expire_lease(self, job: QueuedJob) -> QueuedJob:
        """Return ``job`` as of now: a running job whose lease has expired has failed.

        An ``until`` that lies too far ahead, because the clock was set back, is brought forward.
        """
        now = self._now()
        if job.state is JobState.RUNNING and job.until <= now:
            reason = f"no sign of life for {self.limits.lease / 1000:g} s"
            return self._mark_failed(job, reason, job.until)
        longest_pause = compute_backoff(self.limits.pause, self.limits.attempts)
        latest = Instant(now + self.limits.lease + longest_pause)
        return replace(job, until=latest) if job.until > latest else job  # the clock was set back

    def _extend_lease(self, job: QueuedJob) -> QueuedJob:
        """Return a copy of ``job`` whose lease runs for a full period from now."""
        return replace(job, until=Instant(self._now() + self.limits.lease))

    def _mark_failed(self, job: QueuedJob, reason: str, failed_at: Instant) -> QueuedJob:
        """Return a copy of ``job`` after a failed attempt: waiting for a random backoff, or dead if no
        attempts are left.
        """
        doublings = min(max(job.attempts, 1), self.limits.attempts) - 1
        delay_ms = random.randint(0, compute_backoff(self.limits.pause, doublings))  # noqa: S311 jitter
        return replace(
            job,
            state=JobState.DEAD if job.attempts >= self.limits.attempts else JobState.WAITING,
            lease="",
            until=Instant(failed_at + delay_ms),
            reason=" ".join(reason.split())[:MAX_REASON_CHARACTERS].encode(errors="replace").decode(),
        )


def _list_ready_jobs(jobs: JobsById, now: Instant) -> list[QueuedJob]:
    """Return the oldest job of each key, if it may start now. Dead jobs delay no others."""
    oldest: dict[str, QueuedJob] = {}
    for job in jobs.values():
        if job.state is not JobState.DEAD:
            oldest.setdefault(job.key, job)
    return [job for job in oldest.values() if job.state is JobState.WAITING and job.until <= now]
