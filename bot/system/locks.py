"""Locks on files. The operating system releases them when their process ends.

On Linux and macOS they are those of ``flock``, so they exclude earlier versions of ecos too.
"""

import os
import sys
from pathlib import Path

from bot.system.private_files import ensure_private_file


def lock_open_file(descriptor: int, *, wait: bool = False) -> bool:
    """Lock an open file until it is closed. Return False if somebody else has locked it. Raises OSError."""
    from filelock import lock_descriptor  # noqa: PLC0415 most commands only read, and start faster without it

    return lock_descriptor(descriptor, blocking=wait, poll_interval=0.005)


class FileLock:
    """An exclusive lock on the file at ``path``, held from its creation until :meth:`close`.

    The file is created if needed, and never removed. Raises BlockingIOError if somebody else holds the lock,
    or another OSError.
    """

    def __init__(self, path: Path, *, wait: bool = False) -> None:
        ensure_private_file(path)
        self._descriptor = os.open(path, os.O_RDWR)
        try:
            if not lock_open_file(self._descriptor, wait=wait):
                raise BlockingIOError(f"{path} is locked")
        except BaseException:
            self.close()
            raise

    @property
    def inheritable_descriptors(self) -> tuple[int, ...]:
        """The descriptors to pass to a child process so that it holds the lock too.

        There are none on Windows, where a child process ends with its parent.
        """
        return () if sys.platform == "win32" else (self._descriptor,)

    def close(self) -> None:
        os.close(self._descriptor)
