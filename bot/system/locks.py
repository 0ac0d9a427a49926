"""Locks on files. The operating system releases them when their process ends.

On Linux and macOS they are those of ``flock``, so they exclude earlier versions of ecos too.
"""

import os
import sys
from pathlib import Path

from bot.system.private_files import make_private


def lock(descriptor: int, *, wait: bool = False) -> bool:
    """Lock an open file until it is closed. False if somebody else has locked it. Raises OSError."""
    from filelock import lock_descriptor  # noqa: PLC0415 most commands only read, and start faster without it

    return lock_descriptor(descriptor, blocking=wait, poll_interval=0.005)


class FileLock:
    """Creates the file if needed, and never removes it. Raises BlockingIOError if it is held, or another OSError."""

    def __init__(self, path: Path, *, wait: bool = False) -> None:
        make_private(path)
        self._descriptor = os.open(path, os.O_RDWR)
        try:
            if not lock(self._descriptor, wait=wait):
                raise BlockingIOError(f"{path} is locked")
        except BaseException:
            self.close()
            raise

    @property
    def inherited(self) -> tuple[int, ...]:
        """For a child process, which then holds the lock too. Nothing on Windows, where it ends with its parent."""
        return () if sys.platform == "win32" else (self._descriptor,)

    def close(self) -> None:
        os.close(self._descriptor)
