"""Where each system has its programs and a user's folders."""

import os
import re
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path

from bot.system.terminal import WINDOWS

SYSTEM_VARIABLES = ("SYSTEMROOT", "WINDIR", "PATHEXT", "PROCESSOR_ARCHITECTURE") if WINDOWS else ()
"""What programs need of the environment to start, and to use the network."""
PROXY_VARIABLES = (
    *("HTTPS_PROXY", "HTTP_PROXY", "ALL_PROXY", "NO_PROXY"),
    *("https_proxy", "http_proxy", "all_proxy", "no_proxy"),
)
USER_VARIABLES = (
    *("PATH", "HOME", "LANG", "LC_ALL", "LC_CTYPE", "TZ"),
    *(
        (
            *("USERNAME", "USERPROFILE", "HOMEDRIVE", "HOMEPATH", "APPDATA", "LOCALAPPDATA"),
            *("TEMP", "TMP", "COMSPEC", "OS", "SYSTEMDRIVE", "NUMBER_OF_PROCESSORS"),
            *("PROGRAMDATA", "PROGRAMFILES", "PROGRAMFILES(X86)", "PROGRAMW6432"),
        )
        if WINDOWS
        else ("USER", "LOGNAME", "SHELL", "TMPDIR", "XDG_CONFIG_HOME", "XDG_DATA_HOME")
    ),
)
"""What programs need to find the user's tools and settings."""
_READ_BY_CMD = re.compile(r'[&|<>^%!"\r\n]')


def find_program(name: str) -> str | None:
    """Only in the absolute folders of the PATH: Windows would look in the current folder first.

    A batch file does not count, since its arguments would be read by a shell.
    """
    file = f"{name}.exe" if WINDOWS else name
    paths = (Path(folder.strip('"'), file) for folder in os.get_exec_path())
    return next((str(path) for path in paths if path.is_absolute() and shutil.which(path)), None)


def find_command(name: str, folders: Sequence[str]) -> str | None:
    """A program that the user named, by an absolute path or in absolute ``folders``. It may be a batch file."""
    suffixes = (".exe", ".com", ".cmd", ".bat") if WINDOWS else ()
    endings = ("",) if not WINDOWS or name.lower().endswith(suffixes) else suffixes
    paths = (Path(one.strip('"'), name + end) for one in (*folders, "") for end in endings)
    return next((str(path) for path in paths if path.is_absolute() and shutil.which(path)), None)


def unsafe_argument(command: Sequence[str]) -> str | None:
    """Windows gives a batch file to cmd.exe. This is an argument that it would not leave as it is."""
    if not (WINDOWS and command[0].lower().endswith((".cmd", ".bat"))):
        return None
    return next(filter(_READ_BY_CMD.search, command), None)


def interpreter_in(environment: Path) -> Path:
    """The Python of a virtual environment."""
    return environment / ("Scripts/python.exe" if WINDOWS else "bin/python")


def state_folder(environment: Mapping[str, str]) -> Path:
    """For what programs remember for this user. Raises OSError."""
    variable, below = ("LOCALAPPDATA", "") if WINDOWS else ("HOME", ".local/state")
    return _users_folder(environment, "XDG_STATE_HOME", variable, below)


def config_folder(environment: Mapping[str, str]) -> Path:
    """For this user's settings. Raises OSError."""
    variable, below = ("APPDATA", "") if WINDOWS else ("HOME", ".config")
    return _users_folder(environment, "XDG_CONFIG_HOME", variable, below)


def _users_folder(environment: Mapping[str, str], first: str, variable: str, below: str) -> Path:
    folders = Path(environment.get(first, "")), Path(environment.get(variable, ""), below)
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
