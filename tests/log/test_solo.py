"""Tests the log of a single replica: claiming leadership, receipts of appends, tailing the log, and closing."""

import asyncio
import threading
from collections.abc import Awaitable, Callable
from hashlib import sha256
from typing import Any

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.log.admission import MAX_KEY_CHARACTERS, MAX_WAITING_PROPOSALS
from bot.log.errors import NotCommitted, OutcomeUnknown, Overloaded, Refused, Stopped
from bot.log.history import Change, History, LogSlot
from bot.log.memory import MemoryHistory
from bot.log.port import TERM_STARTED, ConsensusLog, Fence, LogGuarantees, Receipt, ReplicaRole
from bot.log.solo import SoloLog
from bot.log.tail import MAX_CACHE_BYTES
from bot.log.writer import MAX_PROPOSALS_PER_SYNC
from bot.record.entry import MAX_BATCH_BYTES, MAX_ENTRY_BYTES, CommittedEntry, Proposal

ME = ReplicaId("a")


class GatedHistory(MemoryHistory):
    """An in-memory history whose writes block until the test sets ``gate``, and fail while ``broken`` is set."""

    def __init__(self) -> None:
        super().__init__({"received"})
        self.gate = threading.Event()
        self.groups: list[tuple[int, int]] = []
        self.broken = False

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        self.gate.wait()
        if self.broken:
            raise OutcomeUnknown("cannot sync")
        self.groups.append((len(change.slots), sum(len(slot.payload) for slot in change.slots)))
        return super().write(change)


def proposal(key: str, payload: bytes = b"") -> Proposal:
    return Proposal("received", key, payload)


def run_as_leader(story: Callable[[ConsensusLog], Awaitable[Any]], history: History | None = None) -> Any:
    """Run ``story`` with a single replica that has claimed leadership, then close the replica."""

    async def whole() -> Any:
        solo = SoloLog(history or MemoryHistory({"received"}), ME, lambda: Instant(7))
        try:
            await solo.claim_leadership()
            return await story(solo)
        finally:
            await solo.close()

    return asyncio.run(whole())


async def follow(solo: ConsensusLog, after: int, until: int) -> list[int]:
    indexes: list[int] = []
    async for run in solo.follow_entries(Index(after)):
        indexes += [done.entry.index for done in run]
        if indexes[-1] >= until:
            break
    return indexes


def test_append_receipts_give_the_log_index_and_term_of_each_proposal() -> None:
    async def story(solo: ConsensusLog) -> None:
        batches = [[proposal(f"{n}.{m}") for m in range(n)] for n in range(5)]
        receipts = await asyncio.gather(*(solo.append(batch) for batch in batches))
        for batch, got in zip(batches, receipts, strict=True):
            for wanted, receipt in zip(batch, got, strict=True):
                done = history.get_entry(receipt.index)
                assert done is not None
                assert done.entry.key == wanted.key
                assert done.entry.term == receipt.term == 1
            indexes = [receipt.index for receipt in got]
            assert indexes == list(range(min(indexes, default=0), max(indexes, default=-1) + 1))

    history = MemoryHistory()
    run_as_leader(story, history)
    assert history.get_head().index == 11


def test_each_leadership_claim_starts_a_new_term_and_logs_the_start() -> None:
    async def story(solo: ConsensusLog) -> None:
        assert await solo.claim_leadership() == Fence(Term(2), ME)
        assert (await solo.append([proposal("k")]))[0] == Receipt(Index(3), Term(2))

    history = MemoryHistory()
    run_as_leader(story, history)
    run_as_leader(story_of_a_restart, history)
    kinds = [(done.entry.kind, done.entry.term) for done in history.read()]
    assert kinds == [(TERM_STARTED, 1), (TERM_STARTED, 2), ("received", 2), (TERM_STARTED, 3)]


async def story_of_a_restart(solo: ConsensusLog) -> None:
    assert solo.get_status().term == 3


def test_leadership_claim_commits_uncommitted_entries_of_an_earlier_leader() -> None:
    async def story(solo: ConsensusLog) -> None:
        assert await follow(solo, 0, 2) == [1, 2]
        assert solo.get_status().committed == 2

    history = MemoryHistory()
    history.write(Change(slots=[LogSlot(Index(1), Term(0), "received", "k", b"", Instant(3))]))
    run_as_leader(story, history)


def test_append_and_barrier_fail_before_leadership_is_claimed() -> None:
    async def story() -> None:
        solo = SoloLog(MemoryHistory(), ME, lambda: Instant(0))
        assert solo.get_status().role is ReplicaRole.FOLLOWER
        assert solo.get_status().leader is None
        with pytest.raises(NotCommitted, match="claim"):
            await solo.append([proposal("k")])
        with pytest.raises(NotCommitted):
            await solo.fetch_read_index()
        await solo.close()

    asyncio.run(story())


@pytest.mark.parametrize(
    "batch",
    [
        [proposal("k", bytes(MAX_ENTRY_BYTES + 1))],
        [proposal("k", bytes(MAX_ENTRY_BYTES))] * (MAX_BATCH_BYTES // MAX_ENTRY_BYTES + 1),
        [proposal("k" * (MAX_KEY_CHARACTERS + 1))],
        [proposal("\ud800")],
        [Proposal("\udfff", "k", b"")],
        [Proposal(TERM_STARTED, "k", b"")],
    ],
    ids=["entry", "batch", "long key", "key", "kind", "protocol"],
)
def test_oversized_or_invalid_proposal_makes_the_log_refuse_the_whole_batch(batch: list[Proposal]) -> None:
    async def story(solo: ConsensusLog) -> None:
        with pytest.raises(Refused):
            await solo.append([proposal("good"), *batch])
        assert solo.get_status().committed == 1
        await solo.append([proposal("next")])

    run_as_leader(story)


def test_log_accepts_entries_and_batches_exactly_at_the_size_limits() -> None:
    async def story(solo: ConsensusLog) -> None:
        batch = [proposal("k", bytes(MAX_ENTRY_BYTES))] * (MAX_BATCH_BYTES // MAX_ENTRY_BYTES)
        assert len(await solo.append(batch)) == len(batch)

    run_as_leader(story)


@pytest.mark.slow
def test_concurrent_appends_are_grouped_into_few_writes_within_count_and_size_limits() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        claim = asyncio.create_task(solo.claim_leadership())
        history.gate.set()
        await claim
        history.gate.clear()
        asked = asyncio.gather(*(solo.append([proposal(str(n))]) for n in range(MAX_PROPOSALS_PER_SYNC * 3)))
        large = asyncio.gather(*(solo.append([proposal("l", bytes(MAX_ENTRY_BYTES))]) for _ in range(6)))
        await asyncio.sleep(0)
        history.gate.set()
        await asked
        await large
        await solo.close()

    history = GatedHistory()
    asyncio.run(story())
    assert all(count <= MAX_PROPOSALS_PER_SYNC and size <= MAX_BATCH_BYTES for count, size in history.groups)
    assert len(history.groups) <= 8


def test_appends_in_consecutive_event_loop_iterations_share_a_single_write() -> None:
    async def story(solo: ConsensusLog) -> None:
        asking = []
        for nth in range(10):
            asking.append(asyncio.create_task(solo.append([proposal(str(nth))])))
            await asyncio.sleep(0)
            sha256(bytes(1_000_000))  # as a signature would, this lets the writer's thread run
        await asyncio.gather(*asking)

    history = GatedHistory()
    history.gate.set()
    run_as_leader(story, history)
    assert [count for count, _ in history.groups] == [1, 10]


@pytest.mark.slow
def test_append_is_not_starved_by_a_steady_stream_of_later_appends() -> None:
    async def story(solo: ConsensusLog) -> None:
        first = asyncio.create_task(solo.append([proposal("first")]))
        others: list[asyncio.Task[Any]] = []
        while not first.done() and len(others) < MAX_WAITING_PROPOSALS - 1:
            others.append(asyncio.create_task(solo.append([proposal(str(len(others)))])))
            await asyncio.sleep(0)
        assert first.done()
        await asyncio.gather(*others)

    run_as_leader(story)


@pytest.mark.slow
def test_append_raises_overloaded_while_too_many_proposals_are_pending() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        history.gate.set()
        await solo.claim_leadership()
        history.gate.clear()
        batch = [proposal("k")] * (MAX_WAITING_PROPOSALS // 10)
        asked = asyncio.gather(*(solo.append(batch) for _ in range(10)))
        await asyncio.sleep(0)
        assert solo.get_status().waiting == MAX_WAITING_PROPOSALS
        late = asyncio.ensure_future(solo.append([proposal("k")]))
        await asyncio.sleep(0)
        history.gate.set()
        with pytest.raises(Overloaded):
            await late
        await asked
        await solo.append([proposal("k")])
        assert solo.get_status().waiting == 0
        await solo.close()

    history = GatedHistory()
    asyncio.run(story())


def test_log_tail_yields_every_entry_once_in_order_from_the_requested_index() -> None:
    async def story(solo: ConsensusLog) -> None:
        early = asyncio.create_task(follow(solo, 0, 301))
        for n in range(100):
            await asyncio.gather(*(solo.append([proposal(f"{n} {m}")]) for m in range(3)))
        assert await early == list(range(1, 302))
        assert await follow(solo, 0, 301) == list(range(1, 302))
        assert await follow(solo, 150, 301) == list(range(151, 302))

    run_as_leader(story)


def test_log_tail_reads_from_storage_when_entries_are_no_longer_cached() -> None:
    async def story(solo: ConsensusLog) -> None:
        payload = bytes(MAX_ENTRY_BYTES // 2)
        count = 2 * MAX_CACHE_BYTES // len(payload)
        for n in range(count):
            await solo.append([proposal(str(n), payload)])
        assert await follow(solo, 0, count + 1) == list(range(1, count + 2))

    run_as_leader(story)


def test_log_tail_ends_after_the_last_entry_when_the_log_closes() -> None:
    async def story() -> tuple[list[int], list[int]]:
        solo = SoloLog(MemoryHistory(), ME, lambda: Instant(0))
        await solo.claim_leadership()
        following = asyncio.create_task(follow(solo, 0, 99))
        await solo.append([proposal("k")])
        await solo.close()
        return await following, await follow(solo, 1, 99)

    assert asyncio.run(story()) == ([1, 2], [2])


def test_closing_the_log_writes_pending_appends_and_rejects_new_appends() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        history.gate.set()
        await solo.claim_leadership()
        history.gate.clear()
        asked = [asyncio.ensure_future(solo.append([proposal(str(n))])) for n in range(600)]
        await asyncio.sleep(0)
        closing = asyncio.gather(solo.close(), solo.close())
        await asyncio.sleep(0)
        with pytest.raises(Stopped):
            await solo.append([proposal("late")])
        history.gate.set()
        assert [receipt.index for (receipt,) in await asyncio.gather(*asked)] == list(range(2, 602))
        await closing
        await solo.close()
        assert solo.get_status().role is ReplicaRole.STOPPED

    history = GatedHistory()
    asyncio.run(story())


def test_cancelled_append_is_still_written_to_the_log() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        history.gate.set()
        await solo.claim_leadership()
        history.gate.clear()
        asked = asyncio.ensure_future(solo.append([proposal("k")]))
        await asyncio.sleep(0)
        asked.cancel()
        history.gate.set()
        await solo.close()
        assert history.get_head().index == 2
        assert solo.get_status().waiting == 0

    history = GatedHistory()
    asyncio.run(story())


def test_broken_invariant_in_storage_propagates_instead_of_becoming_an_outage() -> None:
    class Broken(MemoryHistory):
        def write(self, change: Change) -> tuple[CommittedEntry, ...]:
            if change.vote is None:
                raise BrokenInvariant("the log is not a log")
            return super().write(change)

    async def story(solo: ConsensusLog) -> None:
        with pytest.raises(BrokenInvariant):
            await solo.append([proposal("k")])
        assert solo.get_status().fault == "the log is not a log"

    run_as_leader(story, Broken())


def test_read_barrier_index_includes_acknowledged_appends() -> None:
    async def story(solo: ConsensusLog) -> None:
        (receipt,) = await solo.append([proposal("k")])
        assert await solo.fetch_read_index() >= receipt.index

    run_as_leader(story)


def test_single_replica_with_in_memory_storage_does_not_guarantee_durability() -> None:
    async def story(solo: ConsensusLog) -> LogGuarantees:
        return solo.guarantees

    assert run_as_leader(story) == LogGuarantees(False, 1, 0, False)


def test_entry_timestamps_come_from_the_injected_clock() -> None:
    async def story(solo: ConsensusLog) -> None:
        assert solo.get_status().last_recorded_at == 7

    run_as_leader(story)


def test_leadership_claim_between_pending_appends_changes_the_term_of_later_appends_only() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        history.gate.set()
        await solo.claim_leadership()
        history.gate.clear()
        before = asyncio.ensure_future(solo.append([proposal("before")]))
        again = asyncio.ensure_future(solo.append([proposal("again")]))
        await asyncio.sleep(0)
        claim = asyncio.ensure_future(solo.claim_leadership())
        await asyncio.sleep(0)
        after = asyncio.ensure_future(solo.append([proposal("after")]))
        await asyncio.sleep(0)
        history.gate.set()
        receipts = [(await asked)[0] for asked in (before, again, after)]
        assert [receipt.term for receipt in receipts] == [1, 1, 2]
        assert (await claim).term == 2
        await solo.close()

    history = GatedHistory()
    asyncio.run(story())


def test_on_write_failure_only_the_appends_in_flight_have_an_unknown_outcome() -> None:
    async def story() -> None:
        solo = SoloLog(history, ME, lambda: Instant(0))
        history.gate.set()
        await solo.claim_leadership()
        history.gate.clear()
        batch = [proposal("k")] * MAX_PROPOSALS_PER_SYNC
        asked = [asyncio.ensure_future(solo.append(batch)) for _ in range(3)]
        await asyncio.sleep(0)
        history.broken = True
        history.gate.set()
        await solo.close()
        await asyncio.wait(asked)
        kinds = [type(append_task.exception()) for append_task in asked]
        assert kinds == [OutcomeUnknown, Stopped, Stopped]
        assert solo.get_status().waiting == 0

    history = GatedHistory()
    asyncio.run(story())
