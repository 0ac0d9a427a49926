"""Runs the agent of a split or of another draft on each input, in its scratch folder."""

from collections.abc import Sequence
from copy import replace

from bot.basics.errors import Outage
from bot.record.draft import CrewFault
from bot.record.plain import to_plain_json
from bot.record.readings import (
    ANSWER_FILE,
    InputFile,
    ReadingInput,
    ReadingJob,
    ReadingResult,
)
from bot.runner.agents import launch
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.reading.agent import ReadingAgent
from bot.runner.reading.scratch import ScratchFolder

MAX_RESULT_BYTES = 250_000
"""The size of the largest result that fits into a request to the bot."""

MAX_MISSING_CHECKOUTS = 3
"""An agent plans without so many repositories that cannot be fetched. With more, GitHub or the network is down."""


class SplitDraftWriter:
    """The agent of one draft, with its checkouts. It gets no token, neither for ecos nor for GitHub."""

    def __init__(
        self,
        parts: RunnerParts,
        job: ReadingJob,
        agent: ReadingAgent,
        lease: str,
        attachments: Sequence[InputFile] = (),
    ) -> None:
        self._parts = parts
        self._job = job
        folder = parts.folder.get_reading_files(parts.profile.name).scratch
        # Each reading has a new folder, since Windows may refuse to delete the last one.
        self._scratch = ScratchFolder(parts, job, folder / lease[:6], attachments)
        self._launch_spec = launch.LaunchSpec(
            profile=parts.profile.without_steps(),
            repository="",
            workspace=self._scratch.workspace,
            clone=self._scratch.empty_folder,
            folder=folder,
            log=parts.folder.get_issue_files(job.item).log,
            environment=parts.environment,
            tokens=(parts.pulls.token(),),
        )
        self._agent = agent
        self._has_checkouts = False

    async def carry_out(self, job_input: ReadingInput) -> ReadingResult:
        """Return the result of ``job_input`` without secrets. A fault of this machine is a result too."""
        try:
            if not self._has_checkouts:
                await self._prepare_folder()
            if job_input.prompt:
                result = await self._agent.ask(self._launch_spec, job_input)
            else:
                result = ReadingResult(job_input.number, quotes=await self._scratch.find_quotes(job_input.texts))
        except CannotStart as error:
            result = ReadingResult(job_input.number, fault=CrewFault.AGENT_FAILED, detail=str(error))
        except (Outage, OSError) as error:
            result = ReadingResult(job_input.number, fault=CrewFault.NO_CHECKOUT, detail=str(error))
        result = replace(result, missing_checkouts=tuple(self._scratch.missing_checkouts))
        mask = self._launch_spec.secrets.mask
        result = replace(result, answer=mask(result.answer), detail=mask(result.detail))
        if len(to_plain_json(result)) > MAX_RESULT_BYTES:
            detail = f"{ANSWER_FILE} is too large to be sent"
            return ReadingResult(job_input.number, fault=CrewFault.HUGE_ANSWER, detail=detail)
        return result

    async def _prepare_folder(self) -> None:
        job = self._job
        names = ", ".join(checkout.repository for checkout in job.checkouts)
        task = f"reads {names}" if names else "writes a draft"
        detail = f"{job.profile} {task} for {job.item}. `ecos run logs {job.item}` shows its output."
        self._parts.report(RunnerEvent(event="notice", detail=detail))
        await self._scratch.fill(MAX_MISSING_CHECKOUTS)
        self._has_checkouts = True
