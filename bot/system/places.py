"""Finds programs and the user's folders on each operating system."""

import os
import re
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path

from bot.system.terminal import WINDOWS

SYSTEM_VARIABLES = ("SYSTEMROOT", "WINDIR", "PATHEXT", "PROCESSOR_ARCHITECTURE") if WINDOWS else ()
"""The environment variables that programs need in order to start and to use the network."""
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
"""The environment variables that programs need in order to find the user's tools and settings."""
_WINDOWS_SUFFIXES = (".exe", ".com", ".cmd", ".bat")
_CMD_SPECIAL_CHARACTERS = re.compile(r'[&|<>^%!"\r\n]')


def find_program(name: str) -> str | None:
    """Return the path of the program ``name`` on the PATH, or ``None`` if it is not found.

    Only the absolute folders of the PATH are searched, since Windows would look in the current folder first.
    A batch file does not count, since a shell would read its arguments.
    """
    file = f"{name}.exe" if WINDOWS else name
    paths = (Path(folder.strip('"'), file) for folder in os.get_exec_path())
    return next((str(path) for path in paths if path.is_absolute() and shutil.which(path)), None)


def find_command(name: str, folders: Sequence[str]) -> str | None:
    """Return the path of a program that the user named, or ``None`` if it is not found.

    ``name`` is an absolute path, or is searched in those of ``folders`` that are absolute. The program may be
    a batch file, or a script of PowerShell if ``name`` has its suffix.
    """
    if is_powershell_script(name):
        scripts = (Path(folder.strip('"'), name) for folder in (*folders, ""))
        return next((str(path) for path in scripts if path.is_absolute() and os.access(path, os.R_OK)), None)
    endings = ("",) if not WINDOWS or name.lower().endswith(_WINDOWS_SUFFIXES) else _WINDOWS_SUFFIXES
    paths = (Path(folder.strip('"'), name + ending) for folder in (*folders, "") for ending in endings)
    return next((str(path) for path in paths if path.is_absolute() and shutil.which(path)), None)


def list_programs(folder: Path) -> list[str]:
    """List the paths of the programs and PowerShell's scripts in ``folder``, sorted. Raises OSError."""
    with os.scandir(folder) as entries:
        if WINDOWS:
            return sorted(row.path for row in entries if row.name.lower().endswith((*_WINDOWS_SUFFIXES, ".ps1")))
        return sorted(row.path for row in entries if not row.is_dir() and os.access(row.path, os.X_OK))


def is_powershell_script(name: str) -> bool:
    return name.lower().endswith(".ps1")


def is_batch_file(name: str) -> bool:
    """Return whether this system would have cmd.exe run the program ``name``."""
    return WINDOWS and name.lower().endswith((".cmd", ".bat"))


def append_current_folder(search_path: str) -> str:
    """Return a PATH with which a script on Windows finds its neighbours, but only after the installed programs."""
    return f"{search_path}{os.pathsep}." if WINDOWS else search_path


def find_unsafe_batch_argument(command: Sequence[str]) -> str | None:
    """Return the first word of ``command`` that cmd.exe would interpret, or ``None`` if there is none.

    This concerns only batch files on Windows, which are run by cmd.exe.
    """
    if not is_batch_file(command[0]):
        return None
    return next(filter(_CMD_SPECIAL_CHARACTERS.search, command), None)


def get_venv_python(environment: Path) -> Path:
    """Return the path of the Python interpreter of a virtual environment."""
    return environment / ("Scripts/python.exe" if WINDOWS else "bin/python")


def get_state_folder(environment: Mapping[str, str]) -> Path:
    """Return the folder in which programs store their state for this user. Raises OSError."""
    variable, subfolder = ("LOCALAPPDATA", "") if WINDOWS else ("HOME", ".local/state")
    return _find_user_folder(environment, "XDG_STATE_HOME", variable, subfolder)


def get_user_data_folder(environment: Mapping[str, str]) -> Path:
    """Return the folder in which programs store what they install for this user. Raises OSError."""
    variable, subfolder = ("LOCALAPPDATA", "") if WINDOWS else ("HOME", ".local/share")
    return _find_user_folder(environment, "XDG_DATA_HOME", variable, subfolder)


def get_config_folder(environment: Mapping[str, str]) -> Path:
    """Return the folder in which programs store this user's settings. Raises OSError."""
    variable, subfolder = ("APPDATA", "") if WINDOWS else ("HOME", ".config")
    return _find_user_folder(environment, "XDG_CONFIG_HOME", variable, subfolder)


def _find_user_folder(
    environment: Mapping[str, str], xdg_variable: str, fallback_variable: str, subfolder: str
) -> Path:
    """Return the folder in ``xdg_variable``, or else ``subfolder`` of the folder in ``fallback_variable``.

    Only an absolute path counts. Raises OSError if neither variable has one.
    """
    folders = (Path(environment.get(xdg_variable, "")), Path(environment.get(fallback_variable, ""), subfolder))
    for folder in folders:
        if folder.is_absolute():
            return folder
    raise OSError(f"{fallback_variable} is not set")


def create_home_folder(folder: Path) -> dict[str, str]:
    """Create ``folder``, and return the environment variables that make a process keep all its files there."""
    folder.mkdir()
    folders_by_variable = dict.fromkeys(("HOME", "TMPDIR"), folder)
    if WINDOWS:
        app_data_folders = {"APPDATA": folder / "AppData/Roaming", "LOCALAPPDATA": folder / "AppData/Local"}
        for path in app_data_folders.values():
            path.mkdir(parents=True)
        folders_by_variable |= app_data_folders | dict.fromkeys(("USERPROFILE", "TEMP", "TMP"), folder)
    return {name: str(path) for name, path in folders_by_variable.items()}
