"""Lets an agent plan a split, and runs the agent on each input until the bot is content."""

from bot.record.readings import PLANNING_KIND, InputFile, PlanningInput
from bot.runner.jobs.session import JobSession
from bot.runner.parts import RunnerEvent
from bot.runner.reading.agent import ReadingAgent
from bot.runner.reading.attachments import load_attachments
from bot.runner.reading.draft_writer import SplitDraftWriter


async def run_job(session: JobSession) -> None:
    """Handle all inputs, and remove the checkouts. Raises Outage and OSError."""
    parts = session.parts
    async with session.use_files(parts.folder.get_reading_files(parts.profile.name)):
        job = session.read_input(PlanningInput).reading
        attachments: tuple[InputFile, ...] = ()
        if session.job.kind == PLANNING_KIND:  # Only a split is checked for quotes of local files.
            attachments = load_attachments(
                parts.folder, job, lambda detail: parts.report(RunnerEvent(event="notice", detail=detail))
            )
        agent = ReadingAgent(parts.workspaces.git, session.job.seconds, session.job.dollars)
        session.count_agent(agent)
        writer = SplitDraftWriter(parts, job, agent, session.job.lease, attachments)
        while True:
            await session.report(await writer.carry_out(session.read_input(PlanningInput).step))
            if not await session.wait_for_input():
                break
