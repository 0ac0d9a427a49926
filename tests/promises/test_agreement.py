"""The contract of ``ConsensusLog``, tested on a single replica, and on the leader and a follower of Raft and
etcd groups.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, Instant, ReplicaId
from bot.cluster.etcd.engine import EtcdEngine
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.membership import Configuration
from bot.log.admission import MAX_KEY_CHARACTERS, MAX_WAITING_PROPOSALS
from bot.log.errors import NotCommitted, Overloaded, Refused, Stopped
from bot.log.ledger import Ledger
from bot.log.memory import MemoryHistory
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED, ConsensusLog, LogGuarantees, ReplicaRole
from bot.log.solo import SoloLog
from bot.log.tail import MAX_CACHE_BYTES
from bot.record.entry import MAX_BATCH_BYTES, MAX_ENTRY_BYTES, CommittedEntry, Proposal
from bot.record.text import make_salted_text
from tests.cluster.etcd_group import open_etcd_group
from tests.cluster.etcd_servers import EtcdCluster
from tests.cluster.etcd_servers import etcd as etcd
from tests.cluster.raft_group import DEDUPLICATED_KINDS, RaftTestGroup

pytestmark = pytest.mark.slow

Story = Callable[[ConsensusLog], Awaitable[Any]]
NOW = Instant(7)
WORDS = make_salted_text("words \ud83d", b"s" * 16)


@asynccontextmanager
async def solo() -> AsyncIterator[ConsensusLog]:
    agreement = SoloLog(MemoryHistory(DEDUPLICATED_KINDS), ReplicaId("a"), lambda: NOW)
    await agreement.claim_leadership()
    yield agreement
    await agreement.close()


@asynccontextmanager
async def alone() -> AsyncIterator[ConsensusLog]:
    group = RaftTestGroup(1)
    await group.members[0].claim_leadership()
    yield group.members[0]
    await group.close()


@asynccontextmanager
async def leading() -> AsyncIterator[ConsensusLog]:
    group = RaftTestGroup(3)
    await group.members[0].claim_leadership()
    yield group.members[0]
    await group.close()


@asynccontextmanager
async def following() -> AsyncIterator[ConsensusLog]:
    group = RaftTestGroup(3)
    await group.members[0].claim_leadership()
    yield group.members[1]
    await group.close()


@asynccontextmanager
async def etcd_leading(cluster: EtcdCluster) -> AsyncIterator[ConsensusLog]:
    async with open_etcd_group(cluster.address()) as group:
        yield await group.start_leader()


@asynccontextmanager
async def etcd_following(cluster: EtcdCluster) -> AsyncIterator[ConsensusLog]:
    async with open_etcd_group(cluster.address()) as group:
        await group.start_leader()
        yield group.start()


ON_ETCD = (etcd_leading, etcd_following)


@pytest.fixture(params=[solo, alone, leading, following, *ON_ETCD], ids=lambda way: way.__name__)
def play(request: pytest.FixtureRequest) -> Callable[[Story], Any]:
    """Run a story on an agreement that has a leader; ``following`` is not it."""
    needs = [request.getfixturevalue("etcd")] if request.param in ON_ETCD else []

    def run(story: Story) -> Any:
        async def whole() -> Any:
            async with request.param(*needs) as agreement:
                return await story(agreement)

        return asyncio.run(whole())

    return run


def proposal(key: str, payload: bytes = b"") -> Proposal:
    return Proposal("received", key, payload)


async def follow(agreement: ConsensusLog, after: int, key: str) -> list[CommittedEntry]:
    """What stands in the log after ``after``, up to the entry under ``key``."""
    found: list[CommittedEntry] = []
    async for run in agreement.follow_entries(Index(after)):
        found += run
        if any(committed.entry.key == key for committed in run):
            break
    return found


def test_append_receipts_give_index_and_term_of_each_proposal(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        batches = [[proposal(f"{n}.{m}") for m in range(n)] for n in range(5)]
        receipts = await asyncio.gather(*(agreement.append(batch) for batch in batches))
        await agreement.append([proposal("last")])
        log = {committed.entry.index: committed.entry for committed in await follow(agreement, 0, "last")}
        for batch, got in zip(batches, receipts, strict=True):
            for wanted, receipt in zip(batch, got, strict=True):
                assert log[receipt.index].key == wanted.key
                assert log[receipt.index].term == receipt.term
            indexes = [receipt.index for receipt in got]
            assert indexes == list(range(min(indexes, default=0), max(indexes, default=-1) + 1))

    play(story)


def test_appended_proposal_is_read_back_unchanged(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        wanted = Proposal("received", "ключ", b"\x00\xff", (WORDS,))
        (receipt,) = await agreement.append([wanted])
        found = (await follow(agreement, 0, wanted.key))[-1]
        entry = found.entry
        assert (entry.kind, entry.key, entry.payload) == ("received", "ключ", b"\x00\xff")
        assert (entry.index, entry.term) == (receipt.index, receipt.term)
        assert (entry.recorded_at, found.first) == (NOW, True)

    play(story)


def test_entry_with_duplicate_key_is_logged_but_not_flagged_as_first(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        for key in ("k", "k", "end"):
            await agreement.append([proposal(key)])
        log = await follow(agreement, 0, "end")
        assert [committed.first for committed in log if committed.entry.key == "k"] == [True, False]

    play(story)


@pytest.mark.parametrize(
    "batch",
    [
        [proposal("k", bytes(MAX_ENTRY_BYTES + 1))],
        [proposal("k", bytes(MAX_ENTRY_BYTES))] * (MAX_BATCH_BYTES // MAX_ENTRY_BYTES + 1),
        [proposal("k" * (MAX_KEY_CHARACTERS + 1))],
        [proposal("\ud800")],
        [Proposal("\udfff", "k", b"")],
        [Proposal(TERM_STARTED, "k", b"")],
        [Proposal(MEMBERSHIP_CHANGED, "k", b"")],
    ],
    ids=["entry", "batch", "long key", "key", "kind", "protocol", "membership"],
)
def test_oversized_or_invalid_batch_is_rejected_entirely(play: Callable[[Story], Any], batch: list[Proposal]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        with pytest.raises(Refused):
            await agreement.append([proposal("good"), *batch])
        await agreement.append([proposal("next")])
        kinds = [committed.entry.kind for committed in await follow(agreement, 0, "next")]
        assert kinds == [TERM_STARTED, "received"]

    play(story)


def test_entries_and_batch_at_size_limit_are_accepted(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        batch = [proposal("k", bytes(MAX_ENTRY_BYTES))] * (MAX_BATCH_BYTES // MAX_ENTRY_BYTES)
        assert len(await agreement.append(batch)) == len(batch)

    play(story)


@pytest.mark.long
def test_append_raises_overloaded_when_too_many_proposals_are_pending(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        batch = [proposal("k")] * (MAX_WAITING_PROPOSALS // 10)
        asked = [asyncio.ensure_future(agreement.append(batch)) for _ in range(11)]
        done, _ = await asyncio.wait(asked)
        assert [type(task.exception()) for task in done if task.exception()] == [Overloaded]
        await agreement.append([proposal("k")])
        assert agreement.get_status().waiting == 0

    play(story)


@pytest.mark.long
def test_tail_yields_every_entry_once_in_order_from_requested_index(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        early = asyncio.create_task(follow(agreement, 0, "end"))
        for n in range(50):
            await asyncio.gather(*(agreement.append([proposal(f"{n} {m}")]) for m in range(3)))
        await agreement.append([proposal("end")])
        indexes = [committed.entry.index for committed in await early]
        assert indexes == list(range(1, len(indexes) + 1))
        assert [committed.entry.index for committed in await follow(agreement, 70, "end")] == indexes[70:]

    play(story)


@pytest.mark.long
def test_tail_reads_entries_that_are_no_longer_in_the_memory_buffer(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        payload = bytes(MAX_ENTRY_BYTES // 2)
        for n in range(2 * MAX_CACHE_BYTES // len(payload)):
            await agreement.append([proposal(str(n), payload)])
        await agreement.append([proposal("end")])
        indexes = [committed.entry.index for committed in await follow(agreement, 0, "end")]
        assert indexes == list(range(1, len(indexes) + 1))

    play(story)


def test_barrier_index_covers_acknowledged_appends(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        (receipt,) = await agreement.append([proposal("k")])
        assert await agreement.fetch_read_index() >= receipt.index

    play(story)


def test_close_commits_pending_appends_ends_tails_and_rejects_new_appends(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        following = asyncio.create_task(follow(agreement, 0, "never"))
        asked = [asyncio.ensure_future(agreement.append([proposal(str(n))])) for n in range(9)]
        await asyncio.sleep(0)
        closing = asyncio.gather(agreement.close(), agreement.close())
        await asyncio.sleep(0)
        with pytest.raises(Stopped):
            await agreement.append([proposal("late")])
        assert len(await asyncio.gather(*asked)) == 9
        await closing
        assert {str(n) for n in range(9)} <= {committed.entry.key for committed in await following}
        with pytest.raises(Stopped):
            await agreement.fetch_read_index()
        assert agreement.get_status().role is ReplicaRole.STOPPED

    play(story)


def test_reported_durability_matches_storage_backend(play: Callable[[Story], Any]) -> None:
    async def story(agreement: ConsensusLog) -> None:
        guarantees = agreement.guarantees
        assert guarantees.durable == isinstance(agreement, EtcdEngine), "these histories are in memory"
        assert guarantees.replicas > guarantees.tolerated_crashes

    play(story)


def test_three_node_group_commits_with_one_node_down_and_blocks_with_two() -> None:
    async def story() -> None:
        group = RaftTestGroup(3)
        await group.members[0].claim_leadership()
        group.wire.cut.add(NodeId(3))
        await group.members[0].append([proposal("two agree")])
        group.wire.cut.add(NodeId(2))
        alone = asyncio.ensure_future(group.members[0].append([proposal("alone")]))
        barrier = asyncio.ensure_future(group.members[0].fetch_read_index())
        for _ in range(40):
            await asyncio.sleep(0.005)
        assert not alone.done()
        assert not barrier.done(), "nobody confirms that it still leads"
        group.wire.cut.clear()
        await alone
        await barrier
        await group.close()

    asyncio.run(story())


def test_claiming_leadership_invalidates_fence_of_previous_leader() -> None:
    async def story() -> None:
        group = RaftTestGroup(3)
        first = await group.members[0].claim_leadership()
        await group.members[0].confirm_leadership(first)
        second = await group.members[2].claim_leadership()
        await group.members[2].confirm_leadership(second)
        with pytest.raises(NotCommitted):
            await group.members[0].confirm_leadership(first)
        assert second.term > first.term
        assert group.leader() is group.members[2]
        await group.members[0].append([proposal("through the other")])
        await group.close()

    asyncio.run(story())


def test_restarted_member_keeps_its_log_and_catches_up() -> None:
    async def story() -> None:
        group = RaftTestGroup(3)
        await group.members[0].claim_leadership()
        await group.members[0].append([proposal("before")])
        lost = group.wire.members.pop(NodeId(3))
        await lost.close()
        await group.members[0].append([proposal("meanwhile")])
        again = group.start(NodeId(3))
        log = await follow(again, 0, "meanwhile")
        assert [committed.entry.key for committed in log][-2:] == ["before", "meanwhile"]
        await group.close()

    asyncio.run(story())


def test_members_on_disk_have_identical_valid_logs_after_restart(tmp_path: Path) -> None:
    def disk(node: NodeId) -> Ledger:
        return Ledger(tmp_path / f"{node}", DEDUPLICATED_KINDS)

    async def first_life() -> None:
        group = RaftTestGroup(3, disk=disk)
        await group.members[0].claim_leadership()
        assert group.members[0].guarantees == LogGuarantees(
            durable=True, replicas=2, tolerated_crashes=1, byzantine=False
        )
        for n in range(20):
            await group.members[n % 3].append([Proposal("received", f"{n}", b"x", (WORDS,))])
        await group.close()
        for history in group.histories.values():
            history.close()

    asyncio.run(first_life())

    async def second_life() -> None:
        group = RaftTestGroup(0)
        group.founders = Configuration(JointMajority(MajorityQuorum(frozenset(map(NodeId, (1, 2, 3))))))
        for node in map(NodeId, (1, 2, 3)):
            group.histories[node] = disk(node)
            group.start(node)
        await group.members[2].claim_leadership()
        await group.members[2].append([proposal("end")])
        logs = [await follow(member, 0, "end") for member in group.members]
        assert logs[0] == logs[1] == logs[2]
        assert [committed.entry.key for committed in logs[0] if committed.entry.kind == "received"] == [
            *map(str, range(20)),
            "end",
        ]
        await group.close()
        for history in group.histories.values():
            assert history.verify().is_valid
            assert history.get_text(WORDS.id) == WORDS.content
            history.close()

    asyncio.run(second_life())


def test_member_with_wiped_storage_cannot_rejoin_under_old_id() -> None:
    async def story() -> None:
        group = RaftTestGroup(3)
        await group.members[0].claim_leadership()
        lost = group.wire.members.pop(NodeId(3))
        await lost.close()
        group.histories[NodeId(3)] = MemoryHistory(DEDUPLICATED_KINDS)
        with pytest.raises(Misconfigured, match="join as a new one"):
            group.start(NodeId(3))
        await group.close()

    asyncio.run(story())
