"""Runs the agent of ``--agent`` in that command's own process, so that any running bot will do."""

import asyncio
from collections.abc import Callable, Mapping
from contextlib import aclosing
from functools import partial

from bot.basics.errors import Misconfigured
from bot.cli.agents.local_jobs import LocalJobs
from bot.cli.client.awake import stay_awake_for_work
from bot.cli.output.formatting import print_safe_text
from bot.cli.plans.draft_progress import DraftProgress
from bot.config.variables import PLANNER_VARIABLE
from bot.system.tasks import cancel_and_wait

POLL_INTERVAL_SECONDS = 0.25
_tell = partial(print_safe_text, err=True)


def check_planning_agent(environment: Mapping[str, str], profile: str) -> None:
    """Raise Misconfigured or Outage if the agent of ``profile`` could not start."""

    async def check_profile() -> None:
        jobs = LocalJobs(environment, _tell)
        async with aclosing(jobs.bot):
            await jobs.profiles.check_chosen(profile)

    try:
        asyncio.run(check_profile())
    except Misconfigured as error:
        advice = f"--agent starts an agent on this machine. For a runner elsewhere, set {PLANNER_VARIABLE} for the bot."
        raise Misconfigured(f"{error}\n{advice}") from None


def run_planning_agent(
    environment: Mapping[str, str], profile: str, draft: str, is_reported: Callable[[], object], *, is_split: bool
) -> None:
    """Let the agent work on ``draft`` and show its progress, until the draft is written or has ended."""
    progress = DraftProgress(environment, draft)
    jobs = LocalJobs(environment, _tell, only=[draft])

    async def show_progress() -> None:
        while True:
            await asyncio.sleep(POLL_INTERVAL_SECONDS)
            progress.record_wait(POLL_INTERVAL_SECONDS)

    async def serve_draft() -> None:
        async with (
            aclosing(jobs.bot),
            stay_awake_for_work(environment, has_attempt=lambda: True),
        ):
            progress_task = asyncio.create_task(show_progress())
            try:
                while not (is_reported() or progress.has_ended):
                    progress.raise_if_stuck()
                    await jobs.loop.run_until_idle()
                    await asyncio.sleep(POLL_INTERVAL_SECONDS)
            finally:
                await cancel_and_wait(progress_task)

    try:
        asyncio.run(serve_draft())
    except KeyboardInterrupt:
        if is_split:
            outlook = "The master issue stays open, and may get a draft from its outline."
            _tell(f"{profile} is stopped. {outlook} Repeat the command to plan again.")
        else:
            _tell(f"{profile} is stopped. The issue may get a draft that was made without it.")
        raise
