"""The newest committed entries, kept in memory so that readers near the end of the log need not read the disk.

The size is limited in bytes; readers further behind use the history.
"""

from collections import deque

from bot.record.entry import Committed
from bot.vocabulary import Index

KEPT_BYTES = 4 * 1024 * 1024
_ENTRY_BYTES = 512
"""Estimated memory of an entry besides its payload."""


class Recent:
    """Runs of consecutive entries, the newest last. ``head`` is the last index that was added."""

    def __init__(self, head: Index) -> None:
        self.head = head
        self._runs: deque[tuple[int, tuple[Committed, ...]]] = deque()
        self._bytes = 0

    def add(self, run: tuple[Committed, ...]) -> None:
        """Keep ``run``, which begins right after ``head`` and is not empty."""
        size = sum([len(one.entry.payload) for one in run]) + _ENTRY_BYTES * len(run)
        self._runs.append((size, run))
        self._bytes += size
        while self._bytes > KEPT_BYTES:
            self._bytes -= self._runs.popleft()[0]
        self.head = run[-1].entry.index

    def forget(self, upto: Index) -> None:
        """Drop the runs that end at ``upto`` or before. Freeing them is cheaper while they are in the CPU's cache."""
        while self._runs and self._runs[0][1][-1].entry.index <= upto:
            self._bytes -= self._runs.popleft()[0]

    def after(self, position: Index) -> tuple[Committed, ...] | None:
        """The entries right after ``position``, up to the end of their run; None if they are not in memory."""
        for _, run in reversed(self._runs):
            first = run[0].entry.index
            if first <= position + 1:
                return run[position + 1 - first :] or None
        return None
