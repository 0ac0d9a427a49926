"""Says where a repository's commands come from, and saves new ones unless those of the profile would hide them."""

from collections.abc import Mapping, Sequence
from copy import replace
from pathlib import Path

from bot.runner.agents.accepted_tests import replace_accepted_commands
from bot.runner.agents.command_lines import format_command_lines, parse_command_lines
from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.launch import format_command
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import build_plain_profile, load_accepted_tests
from bot.runner.folder import Folder
from bot.runner.profiles.recorded import load_local_profile
from bot.runner_api.preflight.report import CommandChange, ExpectedCommands
from bot.runner_api.preflight.texts import CommandsRefused
from bot.toolchains.project_command import ProjectCommand


def describe_commands(profile: AgentLaunchProfile, repository: str, environment: Mapping[str, str]) -> ExpectedCommands:
    """Return the commands that apply to ``repository`` without secrets, and whether the profile's file has some."""
    secrets = gather_secrets(profile, environment, ())
    setup = profile.setup_commands_for(repository)
    test = profile.test_commands_for(repository)

    def format_masked(command: ProjectCommand) -> str:
        return format_command(replace(command, words=tuple(map(secrets.mask, command.words))))

    return ExpectedCommands(
        profile=profile.name,
        repository=repository,
        setup=tuple(map(format_masked, setup)),
        test=tuple(map(format_masked, test)),
        lines=format_command_lines(RepositorySteps(setup, test), secrets),
        profile_file=str(_find_file_with_commands(profile, repository) or ""),
    )


def find_overriding_file(profile: AgentLaunchProfile, repository: str, steps: RepositorySteps) -> Path | None:
    """Return the file of ``profile`` if it has other commands for ``repository``, which count before ``steps``."""
    changed = profile.with_accepted({repository.casefold(): steps})
    is_setup_used = steps.setup is None or changed.setup_commands_for(repository) == steps.setup
    is_test_used = steps.test is None or changed.test_commands_for(repository) == steps.test
    return None if is_setup_used and is_test_used else _find_file_with_commands(profile, repository)


def _find_file_with_commands(profile: AgentLaunchProfile, repository: str) -> Path | None:
    """Return the file in which ``profile``, or the profile that it inherits from, has commands for ``repository``."""
    own = replace(profile, accepted={}, predecessor=None)
    if own.setup_commands_for(repository) or not own.lacks_tests(repository):
        return profile.file
    return _find_file_with_commands(profile.predecessor, repository) if profile.predecessor else None


def _save_commands(
    profile: AgentLaunchProfile,
    repository: str,
    changes: RepositorySteps,
    environment: Mapping[str, str],
) -> None:
    """Replace those lists of accepted commands that ``changes`` has. Raises CommandsRefused and Misconfigured."""
    if file := find_overriding_file(profile, repository, changes):
        raise CommandsRefused("in-profile", repository, str(file))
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
) -> bool:
    """Replace the lists for which there are lines, and return whether any differs. Raises as ``save_change``."""
    secrets = gather_secrets(profile, environment, ())
    current_setup = profile.setup_commands_for(repository)
    current_test = profile.test_commands_for(repository)
    changes = RepositorySteps()
    if setup is not None and (typed := parse_command_lines(setup, current_setup, secrets)) != current_setup:
        changes = replace(changes, setup=typed)
    if test is not None and (typed := parse_command_lines(test, current_test, secrets)) != current_test:
        changes = replace(changes, test=typed)
    if changes == RepositorySteps():
        return False
    _save_commands(profile, repository, changes, environment)
    return True


def save_change(change: CommandChange, folder: Folder, environment: Mapping[str, str]) -> None:
    """Save the lines of a form, unless others have come in between. Raises CommandsRefused and Misconfigured."""
    profile = build_plain_profile("", environment)
    if change.profile:
        profile = load_local_profile(change.profile, folder, environment)
    current = describe_commands(profile, change.repository, environment).lines
    typed = change.typed
    if current == typed:  # The form was sent twice.
        return
    if change.version not in (None, current.compute_version()):
        raise CommandsRefused("changed-meanwhile", change.repository)
    save_typed_commands(profile, change.repository, environment, setup=typed.setup, test=typed.test)
