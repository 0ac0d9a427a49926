"""Says which programs the set-up and test commands find on this machine."""

import hashlib
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from bot.record.proof import MAX_COMMAND_CHARS
from bot.runner.agents.cannot_start import BubblewrapFailed, CannotStart, ProgramHidden
from bot.runner.agents.environment import select_base_variables
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.variables.gathering import gather_command_variables
from bot.system.places import find_command, list_programs
from bot.toolchains.missing_programs import read_missing_program

_FOLDERS_OF_PROGRAMS = ("bin", ".bin", "Scripts")


def find_missing_program(launch_spec: LaunchSpec, output: str) -> str:
    """Return the program that a failed command lacks according to its ``output``, or "" if it lacks none.

    Raises ProgramHidden, since installing that one would not help.
    """
    program = read_missing_program(output)
    launch_spec.refuse_hidden_program(program)
    if not program or launch_spec.profile.has_wrapper:  # A wrapper has programs of its own.
        return program
    return "" if find_command(program, os.get_exec_path(launch_spec.build_environment(agent=False))) else program


def name_missing_program(launch_spec: LaunchSpec, error: CannotStart) -> str:
    """Return the program for whose lack a command cannot start, without its folder, since GitHub may show it."""
    return "" if isinstance(error, ProgramHidden) else _name_program(launch_spec, error)


def explain_bubblewrap_fault(launch_spec: LaunchSpec, error: CannotStart) -> str:
    """Return the clause that follows "cannot start" if bubblewrap is the cause. GitHub may show it."""
    if isinstance(error, ProgramHidden):
        program = _name_program(launch_spec, error)
        return f", since bubblewrap hides the program `{program}`, which `bubblewrap.read` can list"
    return ", since bubblewrap does not start" if isinstance(error, BubblewrapFailed) else ""


def _name_program(launch_spec: LaunchSpec, error: CannotStart) -> str:
    return launch_spec.secrets.mask(Path(error.program).name)[:MAX_COMMAND_CHARS]


def explain_hidden_programs(
    profile: AgentLaunchProfile, environment: Mapping[str, str], repositories: Sequence[str] | None = None
) -> Iterator[str]:
    """Yield a message for each program that bubblewrap hides, and that the agent, a set-up or a test begins with.

    Without ``repositories``, the commands of all count.
    """
    nowhere = Path(os.devnull)
    starts = [("", name, True) for name in profile.command[:1]]
    for repository in ("", *profile.repositories, *profile.accepted) if repositories is None else repositories:
        setup = profile.setup_commands_for(repository)
        commands = (*setup, *profile.test_commands_for(repository))
        path = gather_command_variables(profile, environment, repository).written.get("PATH", "")
        if setup and "{workspace}" in path:  # The set-up may install the other programs there.
            commands = setup[:1]
        starts += ((repository, command.words[0], False) for command in commands)
    checked: set[tuple[str, bool]] = set()
    for repository, name, is_agent in starts:
        if (name, is_agent) in checked:
            continue
        checked.add((name, is_agent))
        launch_spec = LaunchSpec(profile, repository, nowhere, nowhere, nowhere, nowhere, environment)
        try:
            launch_spec.refuse_hidden_program("".join(launch_spec.expand_command((name,))), agent=is_agent)
        except ProgramHidden as error:
            yield str(error)


def digest_installed_programs(environment: Mapping[str, str], profile: AgentLaunchProfile) -> str:
    """Return a digest that changes when a program comes or goes on the PATH of ``environment`` or of ``profile``."""
    own_folders = filter(None, profile.environment.get("PATH", "").split(os.pathsep))
    programs: list[str] = []
    for folder in (*os.get_exec_path(select_base_variables(environment)), *own_folders):
        with suppress(OSError, RuntimeError):  # The latter means that `~` names no home folder.
            path = Path(folder.strip('"')).expanduser()
            programs += list_programs(path) if path.is_absolute() else []
    return hashlib.sha256(ascii(programs).encode()).hexdigest()


def is_installed_in(workspace: Path, program: str) -> bool:
    """Return whether ``workspace`` has ``program`` in a folder such as ``node_modules/.bin``."""
    folders = (Path(folder) for folder, _, _ in os.walk(workspace.absolute()))
    return find_command(program, [str(folder) for folder in folders if folder.name in _FOLDERS_OF_PROGRAMS]) is not None
