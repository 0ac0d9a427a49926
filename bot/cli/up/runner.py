"""Starts the runners of ``ecos up``."""

import asyncio
from collections.abc import Mapping
from contextlib import aclosing, suppress
from functools import partial

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.agents.local_jobs import connect_as_operator
from bot.cli.agents.run import open_side_runner, run_profile
from bot.cli.output.formatting import print_safe_text
from bot.config.variables import KEEP_AWAKE_VARIABLE
from bot.runner.agents.profiles import build_profile_loader, load_script
from bot.runner.profiles.enrolment import enroll_profile


async def run_with_limit(environment: Mapping[str, str], agent: str) -> None:
    """Run the profile ``agent`` until Ctrl-C, after giving it a daily time limit if it is new and has none.

    Raises Misconfigured, UserMistake or Outage.
    """
    load = build_profile_loader(agent, None, environment)
    profile = load()
    async with aclosing(connect_as_operator(environment)) as bot:
        for used_profile in filter(None, (profile, profile.reviewer_profile)):
            await enroll_profile(bot, used_profile, print_safe_text)
    # `ecos up` holds the wake lock itself, also without a runner.
    await run_profile({**environment, KEEP_AWAKE_VARIABLE: "no"}, load)


async def run_script(environment: Mapping[str, str], name: str) -> None:
    """Run the script ``name`` of the user's profiles until this is cancelled, and then give its issues back.

    Raises Misconfigured, UserMistake or Outage.
    """
    async with open_side_runner(environment, partial(load_script, name, environment)) as runner:
        task = asyncio.create_task(runner.run())
        try:
            await asyncio.shield(task)
        except asyncio.CancelledError:
            runner.stop()
            with suppress(Misconfigured, UserMistake, Outage):
                await task
            raise
