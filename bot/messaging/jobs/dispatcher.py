"""Hands out the jobs of one queue, and gives each result to the coroutine that waits for it.

Those coroutines are started from the log, so they define which jobs exist, and the queue is corrected to
match them. In a group, only the leader has such coroutines, and only the leader touches the queue.
"""

import asyncio
from contextlib import suppress
from time import monotonic
from typing import Any, Protocol

import structlog
from msgspec import Struct

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, ReplicaId
from bot.messaging.bus.queue import MAX_JOBS, JobQueue, JobState, QueuedJob
from bot.messaging.group import LEADER_CHANGE_MESSAGE, ReplicaGroup
from bot.messaging.jobs.worker import JobAssignment, JobStage, Report, ReportReply
from bot.messaging.jobs.worker_choice import WorkerInfo, is_best_worker
from bot.system.notifier import Notifier

POLL_INTERVAL_SECONDS = 0.5
"""The time between two checks for a retry delay or a lease that has ended."""
RECONCILE_INTERVAL_SECONDS = 5.0
"""The time between two corrections of the queue while no worker asks for a job."""
HEARTBEAT_INTERVAL_MS = Duration(3_000)
"""How often a worker sends a heartbeat, and thereby learns whether its job is still wanted."""
IDLE_GRACE_SECONDS = 0.25
"""How long a member that got no job still counts as free, since it asks again at once."""


class JobHandler(Protocol):
    """The bot's side of a job: it supplies the worker's input and receives the worker's output."""

    async def build_input(self, *, remote: bool) -> Any:
        """Return what a worker needs to do the rest of the job, or None to end the job.

        A ``remote`` worker lacks the App's key.
        """

    def on_unassigned(self) -> None:
        """Take note that no worker has the job at present."""

    def accept_output(self, output: Any) -> asyncio.Future[Any] | None:
        """Keep what a worker has found so far. The same output may come twice. Raises ValueError if it is not valid.

        Returns a future that must finish before the worker goes on, if there is one. If its result is a text,
        the text is sent to the worker.
        """


class _PendingJob(Struct):
    """A job that a coroutine is waiting for, with its handler and its current lease."""

    job: QueuedJob
    work: JobHandler
    ended: asyncio.Event
    lease: str | None = None
    """The newest lease. Only reports of its holder are accepted, also while the bus does not work."""
    member: ReplicaId | None = None
    """The holder of the lease, if that is a member of the group."""
    lost: str | None = None
    """A lease whose member is gone."""


class JobDispatcher:
    """Assigns the jobs of one queue to workers, and processes their reports.

    Methods other than :meth:`submit_and_wait` raise Outage.
    """

    def __init__(self, queue: JobQueue, group: ReplicaGroup) -> None:
        self._group = group
        self._waiting_workers: list[WorkerInfo] = []
        self._idle_until: dict[WorkerInfo, float] = {}
        """For each member that just got no job, the time until which it still counts as free."""
        self._queue = queue
        self._pending_jobs: dict[str, _PendingJob] = {}
        self._changed = Notifier()
        self._queue_lock = asyncio.Lock()
        self._closed = False
        self.cached_jobs: list[QueuedJob] = []
        """The jobs as they were when the queue was last read."""
        self.fault: str | None = None

    async def submit_and_wait(self, job: QueuedJob, handler: JobHandler) -> None:
        """Offer ``job`` to the workers, and wait until one has finished it or a person has dropped it."""
        pending = _PendingJob(job, handler, asyncio.Event())
        self._pending_jobs[job.id] = pending
        handler.on_unassigned()
        self._changed.notify_all()
        try:
            await pending.ended.wait()
        finally:
            self._finish_pending_job(pending)

    async def run(self) -> None:
        """Keep the queue in line with the pending jobs while this member leads, until cancelled."""
        while True:
            seen_notifications = self._changed.notification_count
            self.cached_jobs = await self.list_jobs() if self._group.is_leader else []
            self.fault = None
            await self._changed.wait(seen_notifications, RECONCILE_INTERVAL_SECONDS)

    def close(self) -> None:
        """Stop handing out jobs, and end the requests that are waiting for one."""
        self._closed = True
        self._changed.notify_all()

    def on_leader_change(self) -> None:
        """Wake everything that waits on this dispatcher, since the leader may have changed."""
        self._changed.notify_all()

    def on_member_lost(self, member: ReplicaId) -> None:
        """Free the jobs of a member that is gone, so that other workers get them."""
        self._idle_until = {
            taker: idle_until for taker, idle_until in self._idle_until.items() if taker.member != member
        }
        for pending in self._pending_jobs.values():
            if pending.member == member and pending.lease is not None:
                pending.lost = pending.lease
                pending.lease = None
        self._changed.notify_all()

    async def claim(self, taker: WorkerInfo, wait: float) -> JobAssignment | None:
        """Return the next job for ``taker``, or None if there is none within ``wait`` seconds."""
        self._idle_until.pop(taker, None)
        self._waiting_workers.append(taker)
        try:
            assignment = await self._wait_for_assignment(taker, monotonic() + wait)
        finally:
            self._waiting_workers.remove(taker)
        if assignment is None and taker.member is not None:
            self._idle_until[taker] = monotonic() + IDLE_GRACE_SECONDS
        return assignment

    async def _wait_for_assignment(self, taker: WorkerInfo, deadline: float) -> JobAssignment | None:
        while not self._closed:
            if not self._group.is_leader:
                raise Outage(LEADER_CHANGE_MESSAGE)
            seen_notifications = self._changed.notification_count
            if self._pending_jobs and (assignment := await self._try_assign_job(taker)):
                return assignment
            seconds_left = deadline - monotonic()
            if seconds_left <= 0:
                return None
            await self._changed.wait(
                seen_notifications, min(seconds_left, POLL_INTERVAL_SECONDS) if self._pending_jobs else seconds_left
            )
        raise Outage("ecos stops")

    async def handle_report(self, report: Report) -> ReportReply:
        """Process a worker's report: keep its output, and renew, finish, fail or release its job.

        Returns whether the worker should go on, or a text that answers a question in its output.
        """
        pending = next(
            (candidate for candidate in self._pending_jobs.values() if candidate.lease == report.lease), None
        )
        if pending is None:
            return False
        stage = report.stage
        reason = report.reason
        reply: ReportReply = True
        try:
            if report.output is not None:
                reply = await _await_output_handling(pending.work.accept_output(report.output))
            if not reply:
                return False
        except ValueError as error:
            stage = JobStage.FAILED
            reason = f"the worker's result is not valid: {error}"
        match stage:
            case JobStage.WORKING:
                return await self._queue.renew_lease(report.lease) is not None and reply
            case JobStage.DONE:
                self._finish_pending_job(pending)
                with suppress(Outage):  # `run` reports the outage, and removes the job later.
                    await self._queue.remove(pending.job.id)
            case JobStage.FAILED:
                await self._queue.fail_attempt(report.lease, reason.encode(errors="replace").decode())
            case JobStage.STOPPED:
                await self._queue.release(report.lease)
        if pending.lease == report.lease:
            pending.lease = None
        self._changed.notify_all()
        return False

    async def list_jobs(self) -> list[QueuedJob]:
        """Bring the queue in line with the pending jobs, and return its jobs."""
        async with self._queue_lock:
            await self._reconcile_queue()
        return self.cached_jobs

    async def retry_job(self, job_id: str) -> None:
        """Give a dead job all its attempts again."""
        await self._queue.retry(job_id)
        self._changed.notify_all()

    async def drop_job(self, job_id: str) -> None:
        """Remove a job from the queue, and wake the coroutine that waits for it."""
        async with self._queue_lock:
            await self._queue.remove(job_id)
            if job_id in self._pending_jobs:
                self._finish_pending_job(self._pending_jobs[job_id])

    def _list_free_workers(self) -> set[WorkerInfo]:
        """Return the workers that are waiting for a job, and those that are expected to ask again at once."""
        return {
            *self._waiting_workers,
            *(taker for taker, idle_until in self._idle_until.items() if idle_until > monotonic()),
        }

    async def _try_assign_job(self, taker: WorkerInfo) -> JobAssignment | None:
        """Lease a suitable job to ``taker`` and return it with its input, or return None if there is none now."""
        async with self._queue_lock:
            await self._reconcile_queue()
            job = await self._queue.claim(
                taker.name,
                lambda candidate: is_best_worker(candidate, taker, self._list_free_workers(), self.cached_jobs),
            )
            if job is None or (pending := self._pending_jobs.get(job.id)) is None:
                return None
            pending.lease = job.lease
            pending.member = taker.member
        self._changed.notify_all()
        job_input = await pending.work.build_input(remote=taker.remote)
        if job_input is None:
            self._finish_pending_job(pending)
            return None
        interval = Duration(min(HEARTBEAT_INTERVAL_MS, self._queue.limits.lease // 4))
        return JobAssignment(job.id, job.lease, interval, job_input)

    async def _reconcile_queue(self) -> None:
        """Make the stored queue match the jobs that coroutines are waiting for.

        It removes jobs that nobody waits for, frees those leased by an earlier process, and adds the missing
        ones. Dead jobs stay.
        """
        if not self._group.is_leader:
            raise Outage(LEADER_CHANGE_MESSAGE)
        kept_ids = set()
        jobs = await self._queue.list_jobs()
        if {(job.id, job.lease) for job in jobs} != {(job.id, job.lease) for job in self.cached_jobs}:
            await self._group.confirm_leadership()  # a new leader may have changed it
        for job in jobs:
            pending = self._pending_jobs.get(job.id)
            if pending is None and job.state is not JobState.DEAD:
                await self._queue.remove(job.id)
                continue
            kept_ids.add(job.id)
            if pending and job.state is not JobState.RUNNING:
                pending.work.on_unassigned()
            if job.state is JobState.DEAD and job not in self.cached_jobs:
                warning = f"job {job.id} for {job.key} failed {job.attempts} times: see `ecos jobs`"
                structlog.get_logger().warning(warning)
            elif pending and pending.lost == job.lease:
                await self._queue.fail_without_delay(job.lease, f"the connection to {job.worker} was lost")
            elif job.state is JobState.RUNNING and pending and pending.lease != job.lease:
                await self._queue.release(job.lease)
        missing = [pending.job for pending in self._pending_jobs.values() if pending.job.id not in kept_ids]
        # Jobs that do not fit are added later, when there is room.
        await self._queue.put(*missing[: MAX_JOBS - len(kept_ids)])
        self.cached_jobs = await self._queue.list_jobs()

    def _finish_pending_job(self, pending: _PendingJob) -> None:
        """Wake the coroutine that waits for a job, and forget the job."""
        pending.ended.set()
        if self._pending_jobs.get(pending.job.id) is pending:
            del self._pending_jobs[pending.job.id]
            self._changed.notify_all()


async def _await_output_handling(handling: asyncio.Future[Any] | None) -> ReportReply:
    """Wait briefly for the handling of a worker's output, and return its text or whether it succeeded.

    Raises Outage while the handling is still going on, so that the worker repeats its report.
    """
    if handling is None:
        return True
    if not handling.done():
        await asyncio.wait({handling}, timeout=HEARTBEAT_INTERVAL_MS / 1000)
    if not handling.done():
        raise Outage("the job's progress is not in the log yet, or its question is not answered")
    return not handling.cancelled() and handling.exception() is None and (handling.result() or True)
