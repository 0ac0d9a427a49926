"""Checks the user's agent profiles against the repositories that ecos serves, and for pauses."""

from collections.abc import Iterator, Mapping
from fnmatch import filter as filter_names

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Instant
from bot.cli.checkup.diagnosis import Diagnosis, report_warning
from bot.features.agents.runs.limits import build_budget
from bot.features.agents.runs.service.obstacle_texts import explain_pause
from bot.runner.agents.profiles import load_accepted_tests, load_profiles, locate_accepted_tests, locate_user_profiles
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.feature_tables.attempts import PROFILE_ACCOUNTS
from bot.state.model import State


def check_pauses(state: State, now: Instant) -> Iterator[Diagnosis]:
    """Warn of each profile that a person or a fault has paused."""
    for name in sorted(PROFILE_ACCOUNTS.of(state)):
        budget = build_budget(name, state, now)
        if budget.pause and find_agent_by_name(name, state):
            yield report_warning("profiles", explain_pause(budget.pause, budget))


def check_profiles(environment: Mapping[str, str], state: State) -> Iterator[Diagnosis]:
    """Warn of each repository name or pattern in the profiles and accepted tests that matches no served repository.

    The commands that are configured for it would never run.
    """
    try:
        profiles = load_profiles(None, environment).values()
        files = dict.fromkeys(load_accepted_tests(environment), locate_accepted_tests(environment))
    except Misconfigured as error:
        yield report_warning("profiles", str(error))
        return
    files |= {name: locate_user_profiles(environment) for profile in profiles for name in profile.repositories}
    served = [
        str(repository.snapshot.name).casefold()
        for repository in state.repositories.values()
        if repository.installation is not None
    ]
    for pattern, file in files.items():
        if served and not filter_names(served, pattern):
            yield report_warning("profiles", f"{pattern} matches no repository that ecos serves: correct it in {file}")
