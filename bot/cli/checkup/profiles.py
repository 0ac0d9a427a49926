"""Checks the user's agent profiles against the repositories that ecos serves, and for pauses."""

import os
from collections.abc import Iterator, Mapping
from fnmatch import filter as filter_names
from itertools import filterfalse
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Instant
from bot.cli.checkup.diagnosis import Diagnosis, report_ok, report_warning, report_wrong
from bot.config.variables import AGENT_VARIABLE
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.service.obstacle_texts import explain_pause
from bot.runner.agents.fence.bubblewrap import find_start_problem
from bot.runner.agents.installed_programs import explain_hidden_programs
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import load_accepted_tests, load_profiles, locate_accepted_tests, locate_user_profiles
from bot.runner.agents.source_checks import refuse_lost_sources
from bot.runner.agents.variables.gathering import list_missing_variables
from bot.runner_api.preflight.report import PreflightObstacle
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.preflight.texts import describe_obstacle
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS
from bot.state.feature_tables.agents import find_agent_by_name
from bot.state.model import State


def check_pauses(state: State, now: Instant) -> Iterator[Diagnosis]:
    """Warn of each profile that a person or a fault has paused."""
    for name in sorted(PROFILE_ACCOUNTS.of(state)):
        budget = build_budget(name, state, now)
        if budget.pause and find_agent_by_name(name, state):
            yield report_warning("profiles", explain_pause(budget.pause, budget))


def check_bubblewrap(environment: Mapping[str, str], reported_causes: ReportedCauses) -> Iterator[Diagnosis]:
    """Try whether bubblewrap starts, if a profile uses it, and warn of each program in a profile that it hides."""
    try:
        profiles = [profile for profile in load_profiles(None, environment).values() if profile.bubblewrap]
    except Misconfigured:
        return  # `check_profiles` reports it.
    if not profiles:
        return
    if problem := find_start_problem(environment):
        yield report_wrong("bubblewrap", f"nothing runs without it, and it does not start: {problem}")
        return
    yield report_ok("bubblewrap", "it starts")
    for profile in filterfalse(_runs_only_its_agents_commands, profiles):
        if not profile.is_shipped or profile.name == environment.get(AGENT_VARIABLE):
            causes = filter(reported_causes.record, explain_hidden_programs(profile, environment))
            yield from (report_warning("bubblewrap", cause) for cause in causes)


def _runs_only_its_agents_commands(profile: AgentLaunchProfile) -> bool:
    """Return whether ``profile`` is a shipped script with the same commands and bubblewrap as its agent."""
    agent = profile.predecessor
    has_own_commands = profile.setup or profile.test or profile.repositories
    return profile.is_built_in and agent is not None and agent.bubblewrap == profile.bubblewrap and not has_own_commands


def list_missing_agent_variables(environment: Mapping[str, str]) -> list[PreflightObstacle]:
    """List the variables that the settings of the user's agents name, and that those will not get."""
    return [row for profile in _load_used_profiles(environment) for row in list_missing_variables(profile, environment)]


def check_variables(environment: Mapping[str, str]) -> Iterator[Diagnosis]:
    """Warn of each variable that an agent will lack, and of each package source that keeps a profile from running."""
    for obstacle in dict.fromkeys(list_missing_agent_variables(environment)):
        yield report_warning("profiles", describe_obstacle(obstacle))
    nowhere = Path(os.devnull)
    for profile in _load_used_profiles(environment):
        try:
            refuse_lost_sources(LaunchSpec(profile, "", nowhere, nowhere, nowhere, nowhere, environment), agent=True)
        except Misconfigured as error:
            yield report_warning("profiles", str(error))


def _load_used_profiles(environment: Mapping[str, str]) -> list[AgentLaunchProfile]:
    """Load the user's own profiles, and the agent of the set-up."""
    try:
        profiles = load_profiles(None, environment).values()
    except Misconfigured:
        return []  # `check_profiles` reports it.
    return [row for row in profiles if not row.is_shipped or row.name == environment.get(AGENT_VARIABLE)]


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
