"""Offers to run agents and tests inside bubblewrap."""

import sys
from collections.abc import Mapping
from dataclasses import replace

import click

from bot.basics.errors import Misconfigured
from bot.cli.output.formatting import print_safe_text
from bot.cli.up.agent import check_agent_program
from bot.config.variables import BUBBLEWRAP_VARIABLE, NO_AGENT
from bot.runner.agents.fence.bubblewrap import find_start_problem
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.profiles import load_profile

_NOTICE = (
    "\nbubblewrap works here. Inside it, agents and tests see their workspace and your programs, but not your other "
    "files or your credentials. The network stays open."
)


def offer_bubblewrap(agent: str, settings: Mapping[str, str]) -> dict[str, str]:
    """Ask whether to use bubblewrap, if that is undecided and a trial start works. Return the setting to save."""
    if sys.platform != "linux" or agent == NO_AGENT or settings.get(BUBBLEWRAP_VARIABLE, "").strip():
        return {}
    profile = load_profile(agent, None, settings)
    if profile.has_wrapper or profile.declines_bubblewrap:
        return {}
    if profile.command[:1] == ("copilot",):
        print_safe_text(
            "bubblewrap is not offered, since it would hide Copilot's sign-in, which is a token for GitHub."
        )
        return {}
    if problem := find_start_problem(settings):
        print_safe_text(f"bubblewrap could keep your files from the agent, but does not start: {problem}.")
        return {}
    try:
        check_agent_program(replace(profile, bubblewrap=SharedPaths()), settings)
    except Misconfigured as error:
        print_safe_text(f"bubblewrap could keep your files from the agent, but {error}.")
        return {}
    print_safe_text(_NOTICE)
    is_chosen = click.confirm("Run them only inside bubblewrap?", default=True)
    return {BUBBLEWRAP_VARIABLE: "yes" if is_chosen else "no"}
