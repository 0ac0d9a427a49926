"""Lets readers follow the log: wakes them when it grows, and ends when it closes.

The newest committed entries are cached in memory, up to a limit in bytes. Readers further behind read the disk.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator

from bot.log.history import Reading
from bot.log.outcome import Stopped
from bot.record.entry import CommittedEntry
from bot.vocabulary import Index, Instant

KEPT_BYTES = 4 * 1024 * 1024
_ENTRY_BYTES = 512
"""Estimated memory of an entry besides its payload."""


class Recent:
    """Runs of consecutive entries, the newest last. ``head`` is the last index that was added."""

    def __init__(self, head: Index) -> None:
        self.head = head
        self._runs: deque[tuple[int, tuple[CommittedEntry, ...]]] = deque()
        self._bytes = 0

    def add(self, run: tuple[CommittedEntry, ...]) -> None:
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

    def after(self, position: Index) -> tuple[CommittedEntry, ...] | None:
        """The entries right after ``position``, up to the end of their run; None if they are not in memory."""
        for _, run in reversed(self._runs):
            first = run[0].entry.index
            if first <= position + 1:
                return run[position + 1 - first :] or None
        return None


class Tail:
    """The end of one committed log. ``fault``: the error that stopped it. ``closing``: it takes no more calls."""

    def __init__(self, history: Reading) -> None:
        head = history.head()
        self._history = history
        self._recent = Recent(head.index)
        self._positions: dict[object, Index] = {}  # how far each follower has read
        self._grown = asyncio.Event()
        self.last_recorded_at: Instant | None = head.recorded_at
        self.fault: Exception | None = None
        self.closing = False
        self.ended = asyncio.Event()

    @property
    def head(self) -> Index:
        return self._recent.head

    def add(self, run: tuple[CommittedEntry, ...]) -> None:
        self._recent.add(run)
        self.last_recorded_at = run[-1].entry.recorded_at
        self._wake()

    def end(self, fault: Exception | None) -> None:
        self.fault = fault
        self.ended.set()
        self._wake()

    async def follow(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        """See ``Agreement.tail``."""
        follower = object()
        position = after
        self._positions[follower] = position
        try:
            while True:
                grown = self._grown
                run = self._recent.after(position)
                if run is None and position < self.head:
                    run = await asyncio.to_thread(self._history.page, position)
                if run:
                    position = run[-1].entry.index
                    self._positions[follower] = position
                    yield run
                    self._recent.forget(min(self._positions.values()))
                elif self.fault is not None:
                    self.refuse_when_stopped()
                elif self.ended.is_set():
                    return
                else:
                    await grown.wait()
        finally:
            del self._positions[follower]

    def refuse_when_stopped(self) -> None:
        if self.fault is not None:
            raise Stopped(f"the log stopped: {self.fault}") from self.fault
        if self.closing:
            raise Stopped("the log is closed")

    def _wake(self) -> None:
        self._grown.set()
        self._grown = asyncio.Event()
