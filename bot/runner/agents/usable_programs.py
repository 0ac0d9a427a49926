"""Says whether a program that a proposed command needs is usable on this machine."""

import os
import subprocess
from collections.abc import Mapping

from bot.runner.agents.environment import select_base_variables
from bot.system.places import find_command
from bot.toolchains.table import ALL_TOOLCHAINS

_PROBES = {name: arguments for toolchain in ALL_TOOLCHAINS for name, arguments in toolchain.probes.items()}
_PROBE_SECONDS = 30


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
    except OSError, subprocess.TimeoutExpired:
        return False
    return probe.returncode == 0
