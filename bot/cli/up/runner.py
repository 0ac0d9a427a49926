"""The runner of ``ecos up``, which gives a profile a daily limit before its first run."""

from collections.abc import Mapping
from contextlib import aclosing

from bot.cli.agents.run import run_profile
from bot.cli.client import remote
from bot.cli.output.formatting import show
from bot.features.claims.runs import arguments as runs
from bot.features.claims.runs.operations import ENROLL, LIST, SET
from bot.runner.agents.profiles import load_profile
from bot.system.terminal import substitute_program_name

DAILY_MINUTES = 240


async def run_with_limit(environment: Mapping[str, str], agent: str) -> None:
    """Run the profile until Ctrl-C. Raises Misconfigured, UserMistake and Outage."""
    profile = load_profile(agent, None, environment)
    if "daily_minutes" not in profile.limits:
        await _limit_new_profile(environment, agent)
    await run_profile(environment, profile)


async def _limit_new_profile(environment: Mapping[str, str], agent: str) -> None:
    """One that the bot knows keeps its limits, also if the user has removed this one."""
    async with aclosing(remote.client(remote.with_long_deadline(environment))) as bot:
        listing = await bot.call(LIST, runs.List())
        if any(row.name == agent for row in listing.profiles):
            return
        await bot.call(ENROLL, runs.Enroll(agent))
        await bot.call(SET, runs.Set(agent, runs.Limits(daily_minutes=DAILY_MINUTES)))
    show(
        substitute_program_name(
            f"{agent} works at most {DAILY_MINUTES} minutes a day. "
            f"`ecos run set {agent} --daily-minutes N` changes that."
        )
    )
