"""Lets a person say no to bubblewrap before the agent's first start turns it on."""

from collections.abc import Mapping

import click

from bot.cli.output.formatting import print_safe_text
from bot.config.variables import BUBBLEWRAP_VARIABLE, NO_AGENT
from bot.runner.agents.profiles import load_profile
from bot.runner.profiles.isolation import WHAT_BUBBLEWRAP_SHOWS, find_machine_obstacle, find_profile_obstacle


def offer_bubblewrap(agent: str, settings: Mapping[str, str]) -> dict[str, str]:
    """Ask whether to use bubblewrap, if that is undecided and the agent works inside. Return the setting to save."""
    if agent == NO_AGENT or settings.get(BUBBLEWRAP_VARIABLE, "").strip():
        return {}
    profile = load_profile(agent, None, settings)
    if profile.has_wrapper or profile.declines_bubblewrap:
        return {}
    if find_machine_obstacle(settings) or find_profile_obstacle(profile, settings):  # The runner says why.
        return {}
    print_safe_text(f"\nbubblewrap works here. {WHAT_BUBBLEWRAP_SHOWS}")
    is_chosen = click.confirm("Run them only inside bubblewrap?", default=True)
    if is_chosen:
        print_safe_text(f"{BUBBLEWRAP_VARIABLE}=no turns that off.")
    return {BUBBLEWRAP_VARIABLE: "yes" if is_chosen else "no"}
