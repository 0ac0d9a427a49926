"""Asks ``git`` and ``gh``, which may be missing. The current folder may be a checkout that somebody else wrote."""

import subprocess
from pathlib import Path

from bot.errors import Misconfigured
from bot.system.places import find_program

TIMEOUT = 30
"""Seconds; ``gh`` may wait for a keyring."""


def output_of(program: str, *arguments: str, folder: Path | None = None) -> str | None:
    """``None`` if the program is missing or fails. One in the current folder is never run."""
    found = find_program(program)
    if found is None:
        return None
    try:
        done = subprocess.run(  # noqa: S603 no shell, and no argument comes from a file
            (found, *arguments),
            cwd=folder,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=TIMEOUT,
            check=True,
        )
    except (OSError, subprocess.SubprocessError):
        return None
    return done.stdout.decode(errors="replace").strip()


def refuse_tracked(folder: Path) -> None:
    """Raise Misconfigured if git tracks a file in the data folder: it came with the checkout, or will leave with it."""
    if folder.exists() and any(map(_is_tracked, {folder.absolute(), folder.resolve()})):
        raise Misconfigured(
            f"git tracks the data folder {folder}, so anybody may have written it: name another one in "
            f"ECOS_DATA_DIR, or if it is yours, run `git rm -r --cached {folder}`"
        )


def _is_tracked(path: Path) -> bool:
    """Without regard to case, which some file systems ignore."""
    if not any((one / ".git").exists() for one in path.parents):
        return False
    listing = ("-c", "core.fsmonitor=false", "ls-files", "--", f":(literal,icase){path.name}")
    return bool(output_of("git", *listing, folder=path.parent))
