"""Proposes a test command by a repository's files, and saves those that the user accepts.

The commands come from the table of toolchains, so no repository can supply one.
"""

import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping

import yaml

from bot.config.plain_text import read_text
from bot.errors import Misconfigured
from bot.runner.agents.environment import select_base_variables
from bot.runner.agents.profiles import RepositorySteps, load_accepted_tests, locate_accepted_tests
from bot.system.files import replace_file
from bot.system.places import find_command
from bot.toolchains.project_command import Command, place_in_root
from bot.toolchains.suites.task_files import MAKEFILE_NAMES
from bot.toolchains.table import TOOLCHAINS, is_manifest
from bot.toolchains.toolchain import ProjectFiles

_TEST_TARGET = re.compile(r"^(?:[\w./-]+ +)*test(?: +[\w./-]+)* *:(?!:?=)", re.MULTILINE)
_PROBES = {name: arguments for toolchain in TOOLCHAINS for name, arguments in toolchain.probes.items()}
_PROBE_SECONDS = 30


def is_read_for_proposal(path: str) -> bool:
    """Return whether a proposal may depend on the text of the file ``path``."""
    return path in MAKEFILE_NAMES or is_manifest(path)


def propose_tests(files: ProjectFiles, has_program: Callable[[str], bool]) -> RepositorySteps | None:
    """Return the commands of the first toolchain that can test a repository with ``files``, or else ``make test``."""
    setup: tuple[Command, ...] = ()
    for toolchain in TOOLCHAINS:
        if toolchain.is_used(files) and (proposal := toolchain.propose_commands(files, has_program)):
            # A proposal without tests, as for submodules, prepares the checkout for the next one.
            setup += proposal.setup
            if proposal.test:
                return RepositorySteps(setup=place_in_root(*setup) or None, test=place_in_root(*proposal.test))
    makefile = next((files.texts[name] for name in MAKEFILE_NAMES if name in files.texts), "")
    if _TEST_TARGET.search(makefile) and has_program("make"):
        return RepositorySteps(setup=place_in_root(*setup) or None, test=place_in_root(("make", "test")))
    return None


def is_program_usable(name: str, environment: Mapping[str, str]) -> bool:
    """Return whether the program ``name`` is on the PATH, and passes its toolchain's probe if there is one."""
    program = find_command(name, os.get_exec_path(environment))
    if program is None or name not in _PROBES:
        return program is not None
    try:
        probe = subprocess.run(  # noqa: S603 the user's own program
            (program, *_PROBES[name]),
            env=select_base_variables(environment),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=_PROBE_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired):
        return False
    return probe.returncode == 0


def accept_tests(proposals: Mapping[str, RepositorySteps], environment: Mapping[str, str]) -> None:
    """Append ``proposals`` to the user's file of accepted test commands, whose other lines stay as they are.

    Raises Misconfigured.
    """
    file = locate_accepted_tests(environment)
    if file is None:
        raise Misconfigured("There is no home folder in which to save the test commands: set HOME")
    already_accepted = load_accepted_tests(environment)
    entries = [
        _format_yaml_entry(name, steps) for name, steps in proposals.items() if name.casefold() not in already_accepted
    ]
    temporary_file = file.with_name(f"{file.name}.{os.getpid()}.new")
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        existing_lines = read_text(file).splitlines() if file.exists() else []
        temporary_file.write_text("".join(f"{line}\n" for line in (*existing_lines, *entries)), "utf-8")
        replace_file(temporary_file, file)
    except OSError as error:
        raise Misconfigured(f"{file} cannot be written ({error.strerror}): fix this, and try again") from None


def _format_yaml_entry(repository: str, steps: RepositorySteps) -> str:
    commands_by_key = {"setup": steps.setup, "test": steps.test}
    mapping = {
        key: [list(command.words) for command in commands] for key, commands in commands_by_key.items() if commands
    }
    return f"{repository}: {yaml.safe_dump(mapping, default_flow_style=True, width=sys.maxsize).strip()}"
