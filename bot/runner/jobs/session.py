"""Keeps the lease of one job while its code runs, and reports its results and what its agent uses."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import AbstractAsyncContextManager
from typing import Any

from bot.basics.errors import OperationFailed
from bot.record.plain import from_plain, to_plain
from bot.record.readings import PROPOSAL_KINDS
from bot.runner.agents.activity import ActivityTracker
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.connection import BotConnection
from bot.runner.folder import IssueFiles
from bot.runner.jobs.leftovers import use_job_files
from bot.runner.meter import MeteredAgent, WorkStopped, run_metered, try_report
from bot.runner.parts import RunnerParts
from bot.runner_api.jobs import LeasedJob, ReportJob
from bot.runner_api.operations import REPORT_JOB
from bot.runner_api.runs import MAX_OUTPUT_CHARS

INPUT_POLL_SECONDS = 0.1


class JobSession:
    """One job under its lease. ``memory`` is what this process keeps between the tries of that job."""

    parts: RunnerParts
    """What the job works with. It is set before the job's code runs."""

    def __init__(
        self, bot: BotConnection, job: LeasedJob, memory: dict[type, Any], tell: Callable[[str], None]
    ) -> None:
        self.job = job
        subject = f"proposal {job.subject}" if job.kind in PROPOSAL_KINDS else job.subject
        self.programs = ActivityTracker(subject, tell, job_kind=job.kind)
        self.failure: OperationFailed | None = None
        """The error with which the bot has answered the renewals of the lease, if the job was given up for it."""
        self._bot = bot
        self._input = job.order
        self._memory = memory
        self._agent: MeteredAgent | None = None

    def read_input[Input](self, input_type: type[Input]) -> Input:
        return from_plain(input_type, self._input.content)

    def recall[Memory](self, memory_type: type[Memory]) -> Memory:
        """Return what the earlier tries of this job have left in an object of ``memory_type``, or a new one."""
        memory: Memory = self._memory.setdefault(memory_type, memory_type())
        return memory

    def count_agent(self, agent: MeteredAgent) -> None:
        """Report the time and the cost of ``agent`` from now on."""
        self._agent = agent

    async def report(self, result: object) -> bool:
        """Report ``result`` of the current input, and return whether it counts. This waits out an outage."""
        answer = await self._bot.call_or_raise_outage(REPORT_JOB, self._build_report(result))
        return answer.is_recorded

    async def wait_for_input(self) -> bool:
        """Wait until the bot has a new input, and return False if the job has ended instead."""
        while (answer := await self._bot.call_or_raise_outage(REPORT_JOB, self._build_report())).may_go_on:
            if answer.order:
                self._input = answer.order
                return True
            await asyncio.sleep(INPUT_POLL_SECONDS)
        return False

    def use_files(
        self, files: IssueFiles, profile: AgentLaunchProfile | None = None
    ) -> AbstractAsyncContextManager[None]:
        """Reserve ``files`` for the programs of ``profile`` or of the job's own."""
        return use_job_files(self.parts, files, profile or self.parts.profile)

    async def keep_lease(self, work: Coroutine[Any, Any, str]) -> None:
        """Run ``work``, which returns its fault, until it ends or the bot stops it. Then end the lease.

        Raises OperationFailed if the bot cannot even record the end.
        """
        fault = ""
        try:
            fault = await run_metered(work, self._renew_lease)
        except WorkStopped as stop:
            self.failure = stop.failure
            fault = str(stop)
        finally:
            last_report = self._build_report(is_last=True, fault=fault[:MAX_OUTPUT_CHARS])
            await try_report(self._bot.call_with_retry(REPORT_JOB, last_report))

    async def _renew_lease(self) -> bool:
        answer = await self._bot.call(REPORT_JOB, self._build_report())
        return answer.may_go_on

    def _build_report(self, result: object = None, *, is_last: bool = False, fault: str = "") -> ReportJob:
        return ReportJob(
            lease=self.job.lease,
            order_number=self._input.number,
            result=to_plain(result),
            seconds=self._agent.seconds_used if self._agent else 0,
            dollars=self._agent.dollars_to_charge if self._agent else 0,
            is_last=is_last,
            fault=fault,
            activity=self.programs.current,
        )
