"""Takes one job after another, and sends heartbeats while it works. The same code runs in the bot and elsewhere."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from copy import replace
from enum import StrEnum
from typing import Any, Protocol, cast

from msgspec import Struct

from bot.basics.errors import EcosError, Misconfigured, Outage, UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import Duration
from bot.system.notifier import Notifier

JOBS_PER_QUEUE = 2
"""The number of jobs of one queue that a process runs at the same time."""
CLAIM_WAIT_SECONDS = 3.0
"""How long one request for a job waits."""
RETRY_DELAY_SECONDS = 1.0
"""The delay before the next try after an outage."""


class JobAssignment(Record):
    """A job that has been leased to a worker, with its input."""

    job: str
    lease: str
    interval: Duration
    """The worker reports at least once in each such interval."""
    input: Any


class JobStage(StrEnum):
    """How far a worker is with its job, as it says in a report."""

    WORKING = "working"
    DONE = "done"
    FAILED = "failed"
    STOPPED = "stopped"


class Report(Record):
    """A worker's heartbeat or final message about its job."""

    lease: str
    stage: JobStage = JobStage.WORKING
    output: Any = None
    """Everything that the worker has found so far, so that a report may be lost or repeated."""
    reason: str = ""


class JobClaimResponse(Record):
    """The response to a request for a job. Its assignment is None if there was no job."""

    assignment: JobAssignment | None


class ReportWithQueue(Record):
    """A worker's report, together with the name of the queue that the job is from."""

    queue: str
    report: Report


ReportReply = bool | str
"""The reply to a report: whether the worker should go on. A text means yes, and answers a question in the
report's output.
"""
REPORT_REPLY_TYPE = cast("type[ReportReply]", ReportReply)
"""``ReportReply``, cast for places where a class is expected."""


class JobSource(Protocol):
    """A worker's connection to a ``JobDispatcher``, in this process or on another machine."""

    def claim(self, worker: str, wait: float) -> Awaitable[JobAssignment | None]:
        """Return the next job for ``worker``, or None if there is none within ``wait`` seconds."""

    def report(self, report: Report) -> Awaitable[ReportReply]:
        """Send a report to the dispatcher, and return its reply."""


ProgressCallback = Callable[[Any], Awaitable[str | None]]
"""A function that reports a job's output so far. Await its result to wait until the bot has kept the output
or answered.
"""
JobPerformer = Callable[[Any, ProgressCallback], Coroutine[Any, Any, Any]]
"""A function that carries out a job: it gets the input and a progress callback, and returns the whole output."""


class JobWorker(Struct):
    """Claims jobs from a source and performs them, one at a time."""

    name: str
    source: JobSource
    perform: JobPerformer
    log_line: Callable[[str], None] = lambda _: None
    """Is called with a line of text for each job and each outage."""
    fault: str | None = None

    async def run(self) -> None:
        """Claim and perform jobs until cancelled, and then give the current job back.

        Raises Misconfigured for wrong settings.
        """
        while True:
            try:
                assignment = await self.source.claim(self.name, CLAIM_WAIT_SECONDS)
            except Outage as outage:
                await wait_after_outage(outage, self.log_line)
                continue
            self.fault = None
            if assignment is not None:
                self.log_line(f"job {assignment.job}: started")
                outcome = await self._run_job_with_heartbeats(assignment)
                self.log_line(f"job {assignment.job}: {outcome}")

    async def _run_job_with_heartbeats(self, assignment: JobAssignment) -> str:
        """Perform a job while sending reports about it, and return a few words on how it ended."""
        report = Report(assignment.lease)
        report_changed = Notifier()
        unsent_updates: list[asyncio.Future[str | None]] = []

        def update_report(**changes: Any) -> Awaitable[str | None]:
            nonlocal report
            report = replace(report, **changes)
            report_changed.notify_all()
            unsent_updates.append(asyncio.get_running_loop().create_future())
            return unsent_updates[-1]

        task = asyncio.create_task(self._perform_job(assignment, update_report))
        seen_notifications = report_changed.notification_count
        try:
            while True:
                await report_changed.wait(seen_notifications, assignment.interval / 1000)
                sent_report = report
                notifications = report_changed.notification_count
                update_count = len(unsent_updates)
                try:
                    if not (reply := await self.source.report(sent_report)):
                        was_taken_back = sent_report.stage is JobStage.WORKING
                        return "taken back" if was_taken_back else f"{sent_report.stage} {sent_report.reason}".strip()
                    seen_notifications = notifications
                    _resolve_delivered_updates(unsent_updates, update_count, reply)
                except Outage as outage:
                    await wait_after_outage(outage, self.log_line)
                except UserMistake as refused:
                    if sent_report.output is None:
                        raise
                    update_report(stage=JobStage.FAILED, output=None, reason=str(refused))
        except asyncio.CancelledError:
            with suppress(EcosError):  # the lease then ends by itself
                await self.source.report(replace(report, stage=JobStage.STOPPED))
            raise
        finally:
            task.cancel()
            await asyncio.wait({task})
            if not task.cancelled():
                task.result()

    async def _perform_job(
        self, assignment: JobAssignment, update_report: Callable[..., Awaitable[str | None]]
    ) -> None:
        """Carry out the job, and put its output or its failure into the report."""
        try:
            output = await self.perform(assignment.input, lambda partial_output: update_report(output=partial_output))
        except Misconfigured:  # not the fault of the job
            update_report(stage=JobStage.STOPPED)
            raise
        except Exception as error:  # noqa: BLE001 one job must not end the worker; the queue keeps the reason
            reason = str(error) if isinstance(error, EcosError) else type(error).__name__
            update_report(stage=JobStage.FAILED, reason=reason)
        else:
            update_report(stage=JobStage.DONE, output=output)


def _resolve_delivered_updates(updates: list[asyncio.Future[str | None]], count: int, reply: ReportReply) -> None:
    """Resolve and remove the first ``count`` futures of ``updates``, whose changes have reached the bot."""
    for update in updates[:count]:
        if not update.cancelled():
            update.set_result(reply if isinstance(reply, str) else None)
    del updates[:count]


async def wait_after_outage(outage: Outage, log_line: Callable[[str], None]) -> None:
    """Report ``outage``, and sleep before the next try."""
    log_line(f"{outage} (trying again until it works)")
    await asyncio.sleep(RETRY_DELAY_SECONDS)
