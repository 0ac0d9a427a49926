"""Runs ``git`` and ``gh``, which may be missing, to read their output.

The current folder is not trusted, since it may be a checkout that somebody else wrote.
"""

import subprocess
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.system.places import find_program

PROGRAM_TIMEOUT_SECONDS = 30
"""How long a program may run. It is generous because ``gh`` may wait for a keyring."""


def read_program_output(program: str, *arguments: str, folder: Path | None = None) -> str | None:
    """Run ``program`` and return its standard output, or None if it is missing or fails.

    A program in the current folder is never run.
    """
    executable = find_program(program)
    if executable is None:
        return None
    try:
        process = subprocess.run(  # noqa: S603 no shell, and no argument comes from a file
            (executable, *arguments),
            cwd=folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=PROGRAM_TIMEOUT_SECONDS,
            check=True,
        )
    except OSError, subprocess.SubprocessError:
        return None
    return process.stdout.decode(errors="replace").strip()


def refuse_git_tracked_folder(folder: Path) -> None:
    """Raise Misconfigured if git tracks a file in the data folder.

    Such a file either came with the checkout or will be passed on with it.
    """
    if folder.exists() and any(map(_is_tracked_by_git, {folder.absolute(), folder.resolve()})):
        raise Misconfigured(
            f"git tracks the data folder {folder}, so anybody may have written it: name another one in "
            f"ECOS_DATA_DIR, or if it is yours, run `git rm -r --cached {folder}`"
        )


def _is_tracked_by_git(path: Path) -> bool:
    """Return whether git tracks ``path`` or a file below it. Case is ignored, as some file systems ignore it."""
    if not any((parent / ".git").exists() for parent in path.parents):
        return False
    git_arguments = ("-c", "core.fsmonitor=false", "ls-files", "--", f":(literal,icase){path.name}")
    return bool(read_program_output("git", *git_arguments, folder=path.parent))
