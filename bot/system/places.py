"""Where each system has its programs and a user's folders."""

import os
import shutil
from collections.abc import Mapping
from pathlib import Path

from bot.system.terminal import WINDOWS

SYSTEM_VARIABLES = ("SYSTEMROOT", "WINDIR", "PATHEXT", "PROCESSOR_ARCHITECTURE") if WINDOWS else ()
"""What programs need of the environment to start, and to use the network."""


def find_program(name: str) -> str | None:
    """Only in the absolute folders of the PATH: Windows would look in the current folder first.

    A batch file does not count, since its arguments would be read by a shell.
    """
    file = f"{name}.exe" if WINDOWS else name
    paths = (Path(folder.strip('"'), file) for folder in os.get_exec_path())
    return next((str(path) for path in paths if path.is_absolute() and shutil.which(path)), None)


def interpreter_in(environment: Path) -> Path:
    """The Python of a virtual environment."""
    return environment / ("Scripts/python.exe" if WINDOWS else "bin/python")


def state_folder(environment: Mapping[str, str]) -> Path:
    """For what programs remember for this user. Raises OSError."""
    variable, below = ("LOCALAPPDATA", "") if WINDOWS else ("HOME", ".local/state")
    folders = (
        Path(environment.get("XDG_STATE_HOME", "")),
        Path(environment.get(variable, ""), below),
    )
    for folder in folders:
        if folder.is_absolute():
            return folder
    raise OSError(f"{variable} is not set")


def make_home(folder: Path) -> dict[str, str]:
    """Make ``folder``, and return the variables with which a process keeps all its files there."""
    folder.mkdir()
    places = dict.fromkeys(("HOME", "TMPDIR"), folder)
    if WINDOWS:
        data = {"APPDATA": folder / "AppData/Roaming", "LOCALAPPDATA": folder / "AppData/Local"}
        for path in data.values():
            path.mkdir(parents=True)
        places |= data | dict.fromkeys(("USERPROFILE", "TEMP", "TMP"), folder)
    return {name: str(path) for name, path in places.items()}
