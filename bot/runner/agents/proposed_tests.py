"""Proposes a test command by a repository's files.

The commands come from the table of toolchains, so no repository can supply one.
"""

import os
import re
import subprocess
from collections.abc import Callable, Mapping

from bot.runner.agents.environment import select_base_variables
from bot.runner.agents.profiles import RepositorySteps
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
