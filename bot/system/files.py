"""Syncs, replaces and removes files. Each function may raise OSError.

Windows refuses to replace or remove a file while a reader or a virus scanner has it open, so ecos tries again there.
"""

import os
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

_PAUSES = (0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0) if sys.platform == "win32" else ()


def replace_file(new: Path, path: Path) -> None:
    _retry(lambda: new.replace(path))


def remove_file(path: Path) -> None:
    """If it exists."""
    _retry(lambda: path.unlink(missing_ok=True))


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
