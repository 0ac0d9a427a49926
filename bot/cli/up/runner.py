"""Starts the runner of ``ecos up``, and gives a profile a daily time limit before its first run."""

from collections.abc import Mapping
from contextlib import aclosing

from bot.cli.agents.run import run_profile
from bot.cli.client import remote
from bot.cli.output.formatting import print_safe_text
from bot.config.variables import KEEP_AWAKE_VARIABLE
from bot.features.runs import arguments as runs
from bot.features.runs.operations import ENROLL, LIST, SET
from bot.runner.agents.profiles import load_profile
from bot.system.terminal import substitute_program_name

DEFAULT_DAILY_MINUTES = 240


async def run_with_limit(environment: Mapping[str, str], agent: str) -> None:
    """Run the profile ``agent`` until Ctrl-C, after giving it a daily time limit if it is new and has none.

    Raises Misconfigured, UserMistake or Outage.
    """
    profile = load_profile(agent, None, environment)
    if "daily_minutes" not in profile.limits:
        await _limit_new_profile(environment, agent)
    # `ecos up` holds the wake lock itself, also without a runner.
    await run_profile({**environment, KEEP_AWAKE_VARIABLE: "no"}, profile)


async def _limit_new_profile(environment: Mapping[str, str], agent: str) -> None:
    """Enroll the profile ``agent`` with the default daily limit, unless the bot already knows it.

    A known profile keeps its limits, even if the user has removed the daily one.
    """
    async with aclosing(remote.create_rpc_client(remote.with_long_deadline(environment))) as bot:
        listing = await bot.call(LIST, runs.List())
        if any(row.name == agent for row in listing.profiles):
            return
        await bot.call(ENROLL, runs.Enroll(agent))
        await bot.call(
            SET, runs.Set(agent, runs.ProfileLimits(daily_minutes=DEFAULT_DAILY_MINUTES))
        )
    print_safe_text(
        substitute_program_name(
            f"{agent} works at most {DEFAULT_DAILY_MINUTES} minutes a day. "
            f"`ecos run set {agent} --daily-minutes N` changes that."
        )
    )
