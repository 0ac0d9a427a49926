"""Starts the runner of ``ecos up``."""

from collections.abc import Mapping

from bot.cli.agents.daily_limit import limit_new_profile
from bot.cli.agents.run import run_profile
from bot.config.variables import KEEP_AWAKE_VARIABLE
from bot.runner.agents.profiles import load_profile


async def run_with_limit(environment: Mapping[str, str], agent: str) -> None:
    """Run the profile ``agent`` until Ctrl-C, after giving it a daily time limit if it is new and has none.

    Raises Misconfigured, UserMistake or Outage.
    """
    profile = load_profile(agent, None, environment)
    await limit_new_profile(environment, profile)
    if profile.reviewer_profile:
        await limit_new_profile(environment, profile.reviewer_profile)
    # `ecos up` holds the wake lock itself, also without a runner.
    await run_profile({**environment, KEEP_AWAKE_VARIABLE: "no"}, profile)
