"""Lets readers follow the log: wakes them when it grows, and ends when it closes.

The newest committed entries are cached in memory, up to a limit in bytes. Readers further behind read the disk.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator

from bot.basics.vocabulary import Index, Instant
from bot.log.errors import Stopped
from bot.log.history import HistoryReader
from bot.record.entry import CommittedEntry

MAX_CACHE_BYTES = 4 * 1024 * 1024
_ENTRY_OVERHEAD_BYTES = 512
"""The estimated memory that an entry takes besides its payload."""


class RecentEntryCache:
    """Caches the newest committed entries in chunks of consecutive entries, the newest chunk last."""

    def __init__(self, head: Index) -> None:
        self.head_index = head
        """The index of the last entry that was added."""
        self._chunks: deque[tuple[int, tuple[CommittedEntry, ...]]] = deque()
        self._cached_bytes = 0

    def add(self, chunk: tuple[CommittedEntry, ...]) -> None:
        """Cache ``chunk``, which must begin right after ``head_index`` and must not be empty."""
        size = sum([len(committed.entry.payload) for committed in chunk]) + _ENTRY_OVERHEAD_BYTES * len(chunk)
        self._chunks.append((size, chunk))
        self._cached_bytes += size
        while self._cached_bytes > MAX_CACHE_BYTES:
            self._cached_bytes -= self._chunks.popleft()[0]
        self.head_index = chunk[-1].entry.index

    def evict_up_to(self, upto: Index) -> None:
        """Drop the chunks that end at the index ``upto`` or before.

        Freeing them is cheaper while they are still in the CPU's cache.
        """
        while self._chunks and self._chunks[0][1][-1].entry.index <= upto:
            self._cached_bytes -= self._chunks.popleft()[0]

    def get_entries_after(self, position: Index) -> tuple[CommittedEntry, ...] | None:
        """Return the entries right after ``position``, up to the end of their chunk, or None if they are not cached."""
        for _, chunk in reversed(self._chunks):
            first_index = chunk[0].entry.index
            if first_index <= position + 1:
                return chunk[position + 1 - first_index :] or None
        return None


class LogTail:
    """Tracks the end of one committed log, and streams new entries to the readers that follow it."""

    def __init__(self, history: HistoryReader) -> None:
        head = history.get_head()
        self._history = history
        self._recent = RecentEntryCache(head.index)
        self._reader_positions: dict[object, Index] = {}  # how far each follower has read
        self._log_changed = asyncio.Event()
        self.last_recorded_at: Instant | None = head.recorded_at
        self.fault: Exception | None = None
        """The error that stopped the log, or None."""
        self.closing = False
        """Whether the log is being closed, and accepts no more calls."""
        self.ended = asyncio.Event()

    @property
    def head_index(self) -> Index:
        """The index of the last committed entry."""
        return self._recent.head_index

    def add_entries(self, entries: tuple[CommittedEntry, ...]) -> None:
        """Pass newly committed entries to the readers."""
        self._recent.add(entries)
        self.last_recorded_at = entries[-1].entry.recorded_at
        self._wake_readers()

    def mark_ended(self, fault: Exception | None) -> None:
        """Mark the log as ended, because of ``fault`` if that is given, and wake the readers."""
        self.fault = fault
        self.ended.set()
        self._wake_readers()

    async def follow(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        """Yield all committed entries after the index ``after`` in batches, waiting for new ones.

        See ``Log.follow_entries`` for how the iterator ends.
        """
        follower = object()
        position = after
        self._reader_positions[follower] = position
        try:
            while True:
                log_changed = self._log_changed
                entries = self._recent.get_entries_after(position)
                if entries is None and position < self.head_index:
                    entries = await asyncio.to_thread(self._history.read_page, position)
                if entries:
                    position = entries[-1].entry.index
                    self._reader_positions[follower] = position
                    yield entries
                    self._recent.evict_up_to(min(self._reader_positions.values()))
                elif self.fault is not None:
                    self.raise_if_stopped()
                elif self.ended.is_set():
                    return
                else:
                    await log_changed.wait()
        finally:
            del self._reader_positions[follower]

    def raise_if_stopped(self) -> None:
        """Raise ``Stopped`` if the log has failed or is being closed."""
        if self.fault is not None:
            raise Stopped(f"the log stopped: {self.fault}") from self.fault
        if self.closing:
            raise Stopped("the log is closed")

    def _wake_readers(self) -> None:
        self._log_changed.set()
        self._log_changed = asyncio.Event()
