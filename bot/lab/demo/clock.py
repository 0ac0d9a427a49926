"""The time of a story, which other processes can share."""

import mmap
import time
from pathlib import Path

from bot.basics.vocabulary import Instant

_BYTES = 8


class Clock:
    """Stands still while anything is running, then jumps to the next act, or to when the next thing is due.

    GitHub and the bot share it. Its whole state is one number, so that another process never reads half of a change:
    twice the time, or, while it runs, one more than twice its distance from the monotonic clock.
    """

    def __init__(self, starts: Instant) -> None:
        self._cell = memoryview(bytearray(_BYTES)).cast("q")
        self._cell[0] = 2 * starts

    @classmethod
    def shared_in(cls, path: Path) -> Clock:
        """The clock that another process has given to :meth:`share`."""
        clock = cls(Instant(0))
        clock._map(path)
        return clock

    def __call__(self) -> Instant:
        at, runs = divmod(self._cell[0], 2)
        return Instant(at + _monotonic() if runs else at)

    def leap(self, at: Instant) -> None:
        """Jump to ``at``, unless that is past."""
        self._cell[0] += 2 * max(0, at - self())

    def run(self) -> None:
        """Follow real time from here on."""
        self._cell[0] = 2 * (self() - _monotonic()) + 1

    def share(self, path: Path) -> None:
        path.write_bytes(self._cell)
        self._map(path)

    def _map(self, path: Path) -> None:
        with path.open("r+b") as file:
            self._cell = memoryview(mmap.mmap(file.fileno(), _BYTES)).cast("q")


def _monotonic() -> int:
    return time.monotonic_ns() // 1_000_000
