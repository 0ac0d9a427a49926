"""Gives a profile a daily time limit before its first run."""

from collections.abc import Mapping
from contextlib import aclosing

from bot.cli.client import remote
from bot.cli.output.formatting import print_safe_text
from bot.features.runs import arguments as runs
from bot.features.runs.operations import ENROLL, LIST, SET
from bot.runner.agents.profiles import AgentLaunchProfile
from bot.system.terminal import substitute_program_name

DEFAULT_DAILY_MINUTES = 240


async def limit_new_profile(environment: Mapping[str, str], profile: AgentLaunchProfile) -> None:
    """Enroll ``profile`` with the default daily limit, unless it has its own or the bot already knows it.

    A known profile keeps its limits, even if the user has removed the daily one.
    """
    if "daily_minutes" in profile.limits:
        return
    agent = profile.name
    async with aclosing(remote.create_rpc_client(remote.with_long_deadline(environment))) as bot:
        listing = await bot.call(LIST, runs.List())
        if any(row.name == agent for row in listing.profiles):
            return
        await bot.call(ENROLL, runs.Enroll(agent))
        await bot.call(SET, runs.Set(agent, runs.ProfileLimits(daily_minutes=DEFAULT_DAILY_MINUTES)))
    print_safe_text(
        substitute_program_name(
            f"{agent} works at most {DEFAULT_DAILY_MINUTES} minutes a day. "
            f"`ecos run set {agent} --daily-minutes N` changes that."
        )
    )
