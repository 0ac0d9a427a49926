"""Gives every member of a group access to all job queues. The leader's dispatchers answer each request."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from copy import replace

from bot.basics.errors import EcosError, Outage, UserMistake
from bot.basics.record import Record
from bot.config.values import quote_for_error
from bot.messaging.bus.queue import JobRow, JobState
from bot.messaging.group import LEADER_POLL_SECONDS, ReplicaGroup
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.worker import (
    REPORT_REPLY_TYPE,
    RETRY_DELAY_SECONDS,
    JobAssignment,
    JobClaimResponse,
    JobStage,
    Report,
    ReportReply,
    ReportWithQueue,
)
from bot.messaging.jobs.worker_choice import WorkerInfo
from bot.messaging.jsonrpc import Nothing

LOCAL_WORKER_NAME = "(ecos serve)"
"""The name of the worker in a bot that runs alone. No token can have it."""


class Take(Record):
    """A worker's request for the next job of a queue."""

    queue: str
    taker: WorkerInfo
    wait: float
    """How many seconds to wait for a job."""


class JobBoard:
    """Forwards requests about jobs from any member to the leader's dispatchers. Its methods raise Outage or
    UserMistake.
    """

    def __init__(self, dispatchers: Mapping[str, JobDispatcher], group: ReplicaGroup) -> None:
        self.group = group
        self._dispatchers = dispatchers
        self._release_tasks: set[asyncio.Task[None]] = set()
        self.claim_job = group.register_leader_call("jobs.take", Take, JobClaimResponse, self._claim_job)
        self.report_progress = group.register_leader_call(
            "jobs.report", ReportWithQueue, REPORT_REPLY_TYPE, self._report_progress
        )
        self.list_jobs = group.register_leader_call("jobs.list", Nothing, list[JobRow], self._list_jobs)
        self.retry_job = group.register_leader_call("jobs.retry", str, Nothing, self._retry_job)
        self.drop_job = group.register_leader_call("jobs.drop", str, Nothing, self._drop_job)

    async def claim_for_remote_worker(self, request: Take) -> JobClaimResponse:
        """Claim a job for a worker that may hang up while it waits.

        The leader would not notice the hang-up, so a follower gives back a job that arrives after it.
        """
        if self.group.is_leader:
            return await self.claim_job(request)
        claim_task = asyncio.create_task(self.claim_job(request))
        try:
            return await asyncio.shield(claim_task)
        except asyncio.CancelledError:
            release_task = asyncio.create_task(self._release_when_claimed(request.queue, claim_task))
            self._release_tasks.add(release_task)
            release_task.add_done_callback(self._release_tasks.discard)
            raise

    async def _release_when_claimed(self, queue: str, claim_task: asyncio.Task[JobClaimResponse]) -> None:
        """Wait for a claim whose worker is gone, and give its job back to the queue."""
        with suppress(EcosError):  # the lease then ends by itself
            if assignment := (await claim_task).assignment:
                await self.report_progress(ReportWithQueue(queue, Report(assignment.lease, JobStage.STOPPED)))

    async def _claim_job(self, request: Take) -> JobClaimResponse:
        """On the leader, claim the next job for a worker."""
        taker = request.taker
        view = self.group.view
        if view is not None and taker.member is not None:
            taker = replace(taker, repositories=view.get_preferred_repositories(taker.name))
        return JobClaimResponse(await self._dispatchers[request.queue].claim(taker, request.wait))

    async def _report_progress(self, request: ReportWithQueue) -> ReportReply:
        return await self._dispatchers[request.queue].handle_report(request.report)

    async def _list_jobs(self, _: Nothing) -> list[JobRow]:
        return [
            JobRow(
                id=job.id,
                queue=name,
                key=job.key,
                state=job.state,
                attempts=job.attempts,
                worker=job.worker,
                reason=job.reason,
            )
            for name, dispatcher in self._dispatchers.items()
            for job in await dispatcher.list_jobs()
        ]

    async def _retry_job(self, job_id: str) -> Nothing:
        row = await self._find_job(job_id)
        if row.state is not JobState.DEAD:
            raise UserMistake(f"job {job_id} is {row.state}: only dead jobs need a retry")
        await self._dispatchers[row.queue].retry_job(job_id)
        return Nothing()

    async def _drop_job(self, job_id: str) -> Nothing:
        row = await self._find_job(job_id)
        await self._dispatchers[row.queue].drop_job(job_id)
        return Nothing()

    async def _find_job(self, job_id: str) -> JobRow:
        for row in await self._list_jobs(Nothing()):
            if row.id == job_id:
                return row
        raise UserMistake(f"there is no job {quote_for_error(job_id)}; `ecos jobs` lists them")


class InProcessJobSource(Record):
    """The ``JobSource`` of the workers that run in a bot's own process."""

    board: JobBoard
    queue: str

    async def claim(self, worker: str, wait: float) -> JobAssignment | None:
        """Return the next job, or None. After a failure it pauses, until the leader changes at the latest,
        and returns None.
        """
        view = self.board.group.view
        taker = WorkerInfo(worker, remote=False, member=view.peers.me.replica if view else None)
        leader = view and view.leader
        try:
            return (await self.board.claim_job(Take(self.queue, taker, wait))).assignment
        except Outage:  # The dispatcher reports it.
            for _ in range(round(RETRY_DELAY_SECONDS / LEADER_POLL_SECONDS)):
                if view and view.leader != leader:
                    break
                await asyncio.sleep(LEADER_POLL_SECONDS)
            return None

    async def report(self, report: Report) -> ReportReply:
        return await self.board.report_progress(ReportWithQueue(self.queue, report))
