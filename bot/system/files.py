"""Syncs, replaces and removes files. Each function may raise OSError.

Windows refuses to replace or remove a file while a reader or a virus scanner has it open, so ecos tries again there.
"""

import os
import stat
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

_PAUSES = (0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0) if sys.platform == "win32" else ()
_JUNCTION = 0xA0000003


def replace_file(new: Path, path: Path) -> None:
    _retry(lambda: new.replace(path))


def remove_file(path: Path) -> None:
    """If it exists."""
    _retry(lambda: path.unlink(missing_ok=True))


def is_link(path: Path) -> bool:
    """A symbolic link, or a junction of Windows."""
    status = path.lstat()
    junction = getattr(status, "st_reparse_tag", 0) == _JUNCTION
    return junction or stat.S_ISLNK(status.st_mode)


def remove_tree(path: Path) -> None:
    """A file or a folder, if it exists, and even if parts of it are read-only. No link is followed."""
    if sys.platform == "win32" and not str(path.absolute()).startswith("\\\\"):
        # Only with this prefix can Windows name a file called `nul`, or a path of over 260 characters.
        path = Path("\\\\?\\" + os.path.normpath(path.absolute()))
    waiting = [path] if os.path.lexists(path) else []
    emptied = []
    while waiting:
        one = waiting.pop()
        if is_link(one):
            remove_file(one)
        elif one.is_dir():
            one.chmod(0o700)
            waiting += one.iterdir()
            emptied.append(one)
        else:
            if sys.platform == "win32":
                one.chmod(0o600)
            remove_file(one)
    for folder in reversed(emptied):
        _retry(folder.rmdir)


def _retry(change: Callable[[], object]) -> None:
    for pause in _PAUSES:
        with suppress(PermissionError):
            change()
            return
        time.sleep(pause)
    change()


def sync(path: Path) -> None:
    """Return when a file, or the names in a folder, would survive a power loss. NTFS has a journal for the names."""
    if sys.platform == "win32" and path.is_dir():
        return
    descriptor = os.open(path, os.O_RDWR if sys.platform == "win32" else os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def open_file_limit() -> int:
    """How many files and sockets this process may have open."""
    if sys.platform == "win32":
        limit = 8_192
    else:
        import resource  # noqa: PLC0415 Windows lacks it

        limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return limit


def write_script(path: Path, content: bytes) -> None:
    """Write a file that its owner can run. One with the same content stays, since it may be running."""
    if not path.exists() or path.read_bytes() != content:
        path.write_bytes(content)
    path.chmod(0o700)
