"""Takes a reading, and carries out the bot's orders until the bot is content."""

import asyncio
from contextlib import closing, suppress
from dataclasses import replace

import msgspec

from bot.errors import Misconfigured, Outage, UserMistake
from bot.features.runs.arguments import ProfileLimits
from bot.features.runs.operations import REPORT_READING, TAKE_READING
from bot.features.runs.reading_arguments import ReadingGrant, ReportReading, TakeReading
from bot.record.draft import CrewFault
from bot.record.readings import ANSWER_FILE, ReadingOrder, ReadingResult
from bot.runner.agents import launch, supervise
from bot.runner.blame.trial import prepare_trial
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.reading.agent import LAST_REPORT_TIMEOUT_SECONDS, REPORT_INTERVAL_SECONDS, ReadingAgent
from bot.runner.reading.attachments import load_attachments
from bot.runner.reading.scratch import ScratchFolder
from bot.system.files import remove_tree
from bot.system.tasks import cancel_and_wait, wait_for

ORDER_POLL_SECONDS = 0.1
MAX_FAILED_REPORTS = 30
MAX_RESULT_BYTES = 250_000
"""The size of the largest result that fits into a request to the bot."""


async def try_reading(parts: RunnerParts, name: str) -> None:
    """Do the reading ``name`` if it waits, and no other process reads with this profile. Raises Outage and OSError."""
    parts.folder.create_subfolders()
    if lock := parts.folder.get_reading_files(parts.profile.name).try_lock():
        with closing(lock):
            limits = msgspec.convert({**parts.profile.limits}, ProfileLimits)
            if grant := (await parts.bot.call(TAKE_READING, TakeReading(name, limits))).grant:
                await _ReadingExecutor(parts, grant).run()


class _ReadingExecutor:
    """Runs one reading. Its agent gets no token, neither for ecos nor for GitHub."""

    def __init__(self, parts: RunnerParts, grant: ReadingGrant) -> None:
        self._parts = parts
        self._grant = grant
        folder = parts.folder.get_reading_files(parts.profile.name).scratch
        attachments = load_attachments(
            parts.folder, grant.job, lambda detail: parts.report(RunnerEvent(event="notice", detail=detail))
        )
        # Each reading has a new folder, since Windows may refuse to delete the last one.
        self._scratch = ScratchFolder(parts, grant.job, folder / grant.token[:6], attachments)
        self._launch_job = launch.LaunchJob(
            profile=parts.profile.without_steps(),
            repository="",
            workspace=self._scratch.workspace,
            clone=self._scratch.empty_folder,
            folder=folder,
            log=parts.folder.get_issue_files(grant.job.item).log,
            environment=parts.environment,
            tokens=(parts.pulls.token(),),
        )
        self._agent = ReadingAgent(parts.workspaces.git, grant.seconds, grant.dollars)

    async def run(self) -> None:
        """Carry out all orders. However that ends, report the cost and remove the checkouts."""
        order: ReadingOrder | None = self._grant.order
        try:
            while order is not None:
                order = await self._follow_order(order)
        finally:
            with suppress(Outage, Misconfigured, UserMistake, TimeoutError):
                await wait_for(self._report(is_last=True), LAST_REPORT_TIMEOUT_SECONDS)
            await self._remove_files()

    async def _remove_files(self) -> None:
        with suppress(OSError):  # The next reading tries again.
            await asyncio.to_thread(remove_tree, self._launch_job.folder)

    async def _follow_order(self, order: ReadingOrder) -> ReadingOrder | None:
        """Carry out ``order`` while reporting to the bot, and return the next one, if there is any."""
        work = asyncio.create_task(self._carry_out(order))
        failed_reports = 0
        try:
            while True:
                await asyncio.wait([work], timeout=REPORT_INTERVAL_SECONDS)
                try:
                    newest = await self._report(work.result() if work.done() else None)
                except Outage:
                    failed_reports += 1
                    if failed_reports >= MAX_FAILED_REPORTS:
                        raise
                    await asyncio.sleep(REPORT_INTERVAL_SECONDS)
                    continue
                if newest != order:
                    return newest
                failed_reports = 0
                await asyncio.sleep(ORDER_POLL_SECONDS)
        finally:
            await cancel_and_wait(work, repeat_seconds=5)

    async def _report(self, result: ReadingResult | None = None, *, is_last: bool = False) -> ReadingOrder | None:
        report = ReportReading(
            profile=self._grant.job.profile,
            token=self._grant.token,
            seconds=self._agent.seconds_used,
            dollars=self._agent.dollars_to_charge,
            result=result,
            is_last=is_last,
        )
        return (await self._parts.bot.call(REPORT_READING, report)).order

    async def _carry_out(self, order: ReadingOrder) -> ReadingResult:
        """Return the result of ``order`` without secrets. A fault of this machine is a result too."""
        try:
            if order == self._grant.order:
                await self._prepare_folder()
            if order.prompt:
                result = await self._agent.ask(self._launch_job, order)
            else:
                result = ReadingResult(order.number, quotes=await self._scratch.find_quotes(order.texts))
        except launch.CannotStart as error:
            result = ReadingResult(order.number, fault=CrewFault.AGENT_FAILED, detail=str(error))
        except (Outage, OSError) as error:
            result = ReadingResult(order.number, fault=CrewFault.NO_CHECKOUT, detail=str(error))
        mask = self._launch_job.secrets.mask
        result = replace(result, answer=mask(result.answer), detail=mask(result.detail))
        if len(msgspec.json.encode(result)) > MAX_RESULT_BYTES:
            detail = f"{ANSWER_FILE} is too large to be sent"
            return ReadingResult(order.number, fault=CrewFault.HUGE_ANSWER, detail=detail)
        return result

    async def _prepare_folder(self) -> None:
        job = self._grant.job
        names = ", ".join(checkout.repository for checkout in job.checkouts)
        detail = f"{job.profile} reads {names} for {job.item}. `ecos run logs {job.item}` shows its output."
        self._parts.report(RunnerEvent(event="notice", detail=detail))
        await supervise.end_leftover_processes(self._launch_job)
        await supervise.end_leftover_processes(prepare_trial(self._launch_job))
        await self._remove_files()
        await self._scratch.fill()
