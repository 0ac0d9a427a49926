"""Locks on files. The operating system releases them when their process ends.

On Linux and macOS they are those of ``flock``, so they exclude earlier versions of ecos too.
"""

import asyncio
import os
import sys
from contextlib import suppress
from itertools import count
from pathlib import Path

from filelock import lock_descriptor

from bot.system.private_files import ensure_private_file

SEAT_PATTERN = "seat-*.lock"
POLL_SECONDS = 0.02


def lock_open_file(descriptor: int, *, wait: bool = False) -> bool:
    """Lock an open file until it is closed. Return False if somebody else has locked it. Raises OSError."""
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


async def wait_for_lock(path: Path) -> FileLock:
    """Take the lock at ``path`` as soon as it is free. Nothing signals the end of another process's lock."""
    while True:
        with suppress(BlockingIOError):
            return FileLock(path)
        await asyncio.sleep(POLL_SECONDS)


def take_free_seat(folder: Path) -> FileLock:
    """Lock one of many numbered files in ``folder``. That stands in for a shared lock, which not every system has."""
    numbers = count(1)
    while True:
        with suppress(BlockingIOError):
            return FileLock(folder / f"seat-{next(numbers)}.lock")


def is_any_seat_taken(folder: Path) -> bool:
    try:
        for seat in folder.glob(SEAT_PATTERN):
            FileLock(seat).close()
    except BlockingIOError:
        return True
    return False
