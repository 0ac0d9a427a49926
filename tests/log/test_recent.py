"""Tests the bounded in-memory cache of recent entries, which serves readers near the end of the log."""

import pytest

from bot.basics.vocabulary import Index, Instant, Term
from bot.log.memory import MemoryHistory
from bot.log.tail import MAX_CACHE_BYTES, LogTail, RecentEntryCache
from bot.record.entry import CommittedEntry, Entry


def run(first: int, last: int, size: int = 0) -> tuple[CommittedEntry, ...]:
    return tuple(
        CommittedEntry(Entry(Index(i), Term(1), "k", "k", bytes(size), Instant(0)), True)
        for i in range(first, last + 1)
    )


def test_recent_cache_returns_the_batch_after_an_index_or_none_if_out_of_range() -> None:
    recent = RecentEntryCache(Index(4))
    recent.add(run(5, 7))
    recent.add(run(8, 9))
    assert recent.head_index == 9
    assert recent.get_entries_after(Index(3)) is None
    assert recent.get_entries_after(Index(4)) == run(5, 7)
    assert recent.get_entries_after(Index(6)) == run(7, 7)
    assert recent.get_entries_after(Index(7)) == run(8, 9)
    assert recent.get_entries_after(Index(9)) is None


def test_recent_cache_evicts_the_oldest_batches_beyond_the_size_limit() -> None:
    recent = RecentEntryCache(Index(0))
    for index in range(1, 10):
        recent.add(run(index, index, MAX_CACHE_BYTES // 4))
    assert recent.get_entries_after(Index(5)) is None
    assert recent.get_entries_after(Index(6)) == run(7, 7, MAX_CACHE_BYTES // 4)


@pytest.mark.anyio
async def test_batch_stays_cached_until_every_tail_reader_has_read_the_batch() -> None:
    """The history is empty, so what a follower gets comes from memory."""
    tail = LogTail(MemoryHistory())
    tail.add_entries(run(1, 2))
    tail.add_entries(run(3, 3))
    tail.add_entries(run(4, 4))
    fast, slow = tail.follow(Index(0)), tail.follow(Index(0))
    kept = tail._recent

    assert await anext(slow) == run(1, 2)
    assert [await anext(fast) for _ in range(3)] == [run(1, 2), run(3, 3), run(4, 4)]
    assert (kept.get_entries_after(Index(0)), kept.get_entries_after(Index(2))) == (None, run(3, 3))
    assert [await anext(slow) for _ in range(2)] == [run(3, 3), run(4, 4)]
    assert (kept.get_entries_after(Index(2)), kept.get_entries_after(Index(3))) == (None, run(4, 4))
