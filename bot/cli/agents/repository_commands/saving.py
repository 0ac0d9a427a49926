"""Saves the commands that a person has typed or accepted, unless their profile's own commands would hide them."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from bot.cli.agents.repository_commands.lines import parse_command_lines
from bot.cli.agents.run_control import locate_runner_folder
from bot.errors import UserMistake
from bot.runner.agents.accepted_tests import replace_accepted_commands
from bot.runner.agents.launch import gather_secrets
from bot.runner.agents.profiles import AgentLaunchProfile, RepositorySteps, load_accepted_tests, locate_user_profiles


def find_overriding_file(
    profile: AgentLaunchProfile, repository: str, steps: RepositorySteps, environment: Mapping[str, str]
) -> Path | None:
    """Return the file of ``profile`` if it has other commands for ``repository``, which count before ``steps``."""
    changed = replace(profile, accepted={repository.casefold(): steps})
    is_setup_used = steps.setup is None or changed.setup_commands_for(repository) == steps.setup
    is_test_used = steps.test is None or changed.test_commands_for(repository) == steps.test
    return None if is_setup_used and is_test_used else locate_profile_file(profile, environment)


def locate_profile_file(profile: AgentLaunchProfile, environment: Mapping[str, str]) -> Path | None:
    source = locate_runner_folder(environment, None).read_profile_source(profile.name)
    return (source and source.path) or locate_user_profiles(environment)


def save_commands(
    profile: AgentLaunchProfile, repository: str, changes: RepositorySteps, environment: Mapping[str, str]
) -> None:
    """Replace those lists of accepted commands that ``changes`` has. Raises UserMistake and Misconfigured."""
    if file := find_overriding_file(profile, repository, changes, environment):
        raise UserMistake(
            f"Nothing was saved: the profile {profile.name} has its own commands for {repository}, which count first. "
            f"Change or remove them in {file}"
        )
    accepted = load_accepted_tests(environment).get(repository.casefold(), RepositorySteps())
    steps = RepositorySteps(
        setup=accepted.setup if changes.setup is None else changes.setup,
        test=accepted.test if changes.test is None else changes.test,
    )
    replace_accepted_commands(repository, steps, environment)


def save_typed_commands(
    profile: AgentLaunchProfile,
    repository: str,
    environment: Mapping[str, str],
    *,
    setup: Sequence[str] | None,
    test: Sequence[str] | None,
) -> None:
    """Replace the lists of commands for which there are lines. Raises UserMistake and Misconfigured."""
    secrets = gather_secrets(profile, environment, ())
    current_setup = profile.setup_commands_for(repository)
    current_test = profile.test_commands_for(repository)
    changes = RepositorySteps()
    if setup is not None and (typed := parse_command_lines(setup, current_setup, secrets)) != current_setup:
        changes = replace(changes, setup=typed)
    if test is not None and (typed := parse_command_lines(test, current_test, secrets)) != current_test:
        changes = replace(changes, test=typed)
    if changes != RepositorySteps():
        save_commands(profile, repository, changes, environment)
