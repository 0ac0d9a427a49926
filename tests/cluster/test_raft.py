"""Tests a Raft member as a log engine: who leads, which calls it accepts, and how it stops."""

import asyncio
import selectors
from collections.abc import Awaitable, Callable
from copy import replace
from pathlib import Path

import pytest
from msgspec import msgpack

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, ReplicaId, Term
from bot.cluster.raft import wire
from bot.cluster.raft.driver import RetryTicks
from bot.cluster.raft.settings import DEFAULT_RAFT_OPTIONS, MIB, MemberBootstrap
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, Position
from bot.consensus.raft.messages import AppendEntries, Forward, Heartbeat
from bot.log.errors import NoLeader, NotCommitted, OutcomeUnknown, Refused, Stopped
from bot.log.ledger import Ledger
from bot.log.port import Fence
from bot.record.entry import Proposal
from bot.record.text import make_salted_text
from tests.cluster.meshes import until
from tests.cluster.raft_group import NEVER, RaftTestGroup

pytestmark = pytest.mark.slow

ONE, TWO, THREE = map(NodeId, (1, 2, 3))
SOME = [Proposal("received", "k", b"")]
LONG = 10**6
"""Ticks that pass only when a test moves the clock."""


class GroupWithoutTimeouts(RaftTestGroup):
    """A Raft group in which no timeout starts an election and no call is retried on a timer."""

    pace = replace(
        RaftTestGroup.pace,
        options=replace(DEFAULT_RAFT_OPTIONS, election_ticks=LONG),
        retry=RetryTicks(again=NEVER, give_up=10 * LONG),
    )


class IdleClock(selectors.DefaultSelector):
    """A selector with a virtual clock that advances only while the loop is idle, so a slow machine reorders
    no timers.
    """

    now = 0.0

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self.now += timeout or 0
        return super().select(0)

    def loop(self) -> asyncio.AbstractEventLoop:
        loop = asyncio.SelectorEventLoop(self)
        loop.time = lambda: self.now  # type: ignore[method-assign]
        return loop


def in_three_member_group(story: Callable[[RaftTestGroup, Fence], Awaitable[None]]) -> Callable[[], None]:
    """Decorate an async test so that it runs in a group of three without timeouts, whose first member leads."""

    async def whole() -> None:
        group = GroupWithoutTimeouts(3)
        await story(group, await group.members[0].claim_leadership())
        await group.close()

    def run() -> None:
        with asyncio.Runner(loop_factory=IdleClock().loop) as runner:
            runner.run(whole())

    return run


def freeze(ticks: int) -> None:
    """Advance the loop's clock by ``ticks`` without running anything, as after SIGSTOP and SIGCONT."""
    loop = asyncio.get_running_loop()
    before = loop.time
    loop.time = lambda: before() + ticks * GroupWithoutTimeouts.pace.tick  # type: ignore[method-assign]


def test_sole_voter_becomes_leader_without_waiting_for_an_election_timeout() -> None:
    async def story() -> None:
        group, seen = GroupWithoutTimeouts(1), []
        (raft,) = group.members
        raft.on_leadership_change(lambda: seen.append((raft.fence, raft.get_status().committed)))
        await raft.append(SOME)
        await group.close()
        assert [fence for fence, _ in seen] == [Fence(Term(1), ReplicaId("replica-1")), None]
        assert seen[0][1] >= 1

    asyncio.run(story())


@in_three_member_group
async def test_pending_calls_are_completed_by_the_new_leader_after_failover(group: RaftTestGroup, fence: Fence) -> None:
    group.wire.cut.add(ONE)
    calls = asyncio.gather(group.members[2].append(SOME), group.members[2].fetch_read_index())
    await asyncio.sleep(0.01)
    group.wire.lose(ONE)
    (receipt,), _index = await calls
    assert receipt.term > 1


@in_three_member_group
async def test_a_voter_that_is_behind_does_not_block_the_failover(group: RaftTestGroup, fence: Fence) -> None:
    group.wire.cut.add(TWO)
    await group.members[0].append(SOME)
    group.wire.cut.clear()
    group.wire.lose(ONE)
    await until(lambda: group.members[2].fence)


@in_three_member_group
async def test_voters_that_wake_together_after_a_stall_elect_a_successor(group: RaftTestGroup, fence: Fence) -> None:
    group.wire.lose(ONE)
    await asyncio.sleep(0)
    freeze(3)
    await asyncio.sleep(50 * GroupWithoutTimeouts.pace.tick)
    assert group.members[1].fence or group.members[2].fence


@in_three_member_group
async def test_leader_keeps_its_term_when_one_follower_loses_the_connection(group: RaftTestGroup, fence: Fence) -> None:
    group.wire.ends[TWO].lost(fence.replica)
    await group.members[1].append(SOME)
    await group.members[0].confirm_leadership(fence)


@in_three_member_group
async def test_leader_transfers_leadership_on_close(group: RaftTestGroup, fence: Fence) -> None:
    await group.members[0].close()
    assert group.leader() is not group.members[0]


@in_three_member_group
async def test_old_leader_drops_its_fence_before_the_next_term_is_committed(group: RaftTestGroup, fence: Fence) -> None:
    old, seen = group.members[0], []
    old.on_leadership_change(lambda: seen.append((old.fence, old.get_status().committed)))
    old.transfer_leadership(ReplicaId("replica-3"))
    await old.append(SOME)
    assert seen == [(None, 1)]
    assert group.leader() is group.members[2]


@in_three_member_group
async def test_responses_from_before_a_process_freeze_do_not_confirm_leadership(
    group: RaftTestGroup, fence: Fence
) -> None:
    end, unread = group.wire.ends[ONE], []
    heard, end.heard = end.heard, lambda *message: unread.append(message)
    confirming = asyncio.create_task(group.members[0].confirm_leadership(fence))
    await until(lambda: any(getattr(m, "read", 0) for _, body in unread for m in wire.decode(body)))
    group.wire.lose(ONE)
    await group.members[1].append(SOME)
    freeze(LONG)
    for message in unread:
        heard(*message)
    await asyncio.sleep(0.01)
    end.heard = heard
    group.wire.cut.clear()
    with pytest.raises(NotCommitted):
        await confirming


@in_three_member_group
async def test_appends_time_out_by_elapsed_time_even_when_ticks_were_missed(group: RaftTestGroup, fence: Fence) -> None:
    group.wire.cut.add(THREE)
    group.wire.lose(ONE)
    calls = [asyncio.create_task(member.append(SOME)) for member in group.members[:2]]
    await asyncio.sleep(0.01)
    freeze(10 * LONG)
    errors = await asyncio.gather(*calls, return_exceptions=True)
    assert list(map(type, errors)) == [OutcomeUnknown, NoLeader]


@in_three_member_group
async def test_follower_forwards_appends_of_one_loop_turn_in_a_single_message(
    group: RaftTestGroup, fence: Fence
) -> None:
    end, bodies = group.wire.ends[ONE], []
    end.heard = lambda _sender, body: bodies.append(body)
    calls = asyncio.gather(*(group.members[1].append(SOME) for _ in range(50)))
    await until(lambda: any(b"Forward" in body for body in bodies))
    sent = [message for body in bodies for message in wire.decode(body) if isinstance(message, Forward)]
    assert [len(message.contents) for message in sent] == [50]
    group.wire.lose(ONE)
    await calls


@in_three_member_group
async def test_large_text_is_replicated_and_oversized_batch_is_refused(group: RaftTestGroup, fence: Fence) -> None:
    text = make_salted_text("x" * 10 * MIB, bytes(16))
    large = Proposal("received", "k", b"", (text,))
    with pytest.raises(Refused, match="with its texts"):
        await group.members[1].append([large] * 5)
    await group.members[1].append([large])
    await group.members[2].fetch_read_index()
    assert group.histories[THREE].get_text(text.id) == text.content


@in_three_member_group
async def test_malformed_or_misaddressed_raft_messages_are_dropped(group: RaftTestGroup, fence: Fence) -> None:
    ends = group.wire.ends
    wrong = [Heartbeat(THREE, ONE, Term(9), Index(0)), Heartbeat(TWO, THREE, Term(9), Index(0))]
    for body in (b"", b"\xc1", wire.encode([["Heartbeat", "x"]]), wire.encode(wrong)):
        ends[ONE].heard(ends[TWO].me, body)
    assert group.members[0].fence == fence


@in_three_member_group
async def test_broken_raft_invariant_stops_the_member_and_fails_pending_calls(
    group: RaftTestGroup, fence: Fence
) -> None:
    raft, ends = group.members[0], group.wire.ends
    calls = asyncio.gather(raft.append(SOME), raft.fetch_read_index(), return_exceptions=True)
    await asyncio.sleep(0)
    ends[ONE].heard(ends[TWO].me, wire.encode([Heartbeat(TWO, ONE, fence.term, Index(0))]))
    assert (raft.fence, raft.get_status().fault) == (None, "2 and 1 lead term 1")
    assert list(map(type, await calls)) == [OutcomeUnknown, Stopped]
    with pytest.raises(Stopped):
        await anext(raft.follow_entries(Index(1)))


def test_commit_index_is_not_sent_to_an_idle_follower_until_a_barrier_needs_it() -> None:
    class Still(GroupWithoutTimeouts):
        pace = replace(GroupWithoutTimeouts.pace, tick=LONG)

    async def story() -> None:
        group = Still(3)
        leader, follower, other = group.members
        await leader.claim_leadership()
        (receipt,) = await follower.append(SOME)
        await asyncio.sleep(0.01)
        assert other.get_status().committed < receipt.index
        assert await other.fetch_read_index() == receipt.index
        await group.close()

    asyncio.run(story())


def test_failed_ledger_write_stops_the_member(tmp_path: Path) -> None:
    async def story() -> None:
        with Ledger(tmp_path / "ledger") as ledger:
            (raft,) = GroupWithoutTimeouts(1, disk=lambda _: ledger).members
            await raft.claim_leadership()
        with pytest.raises(OutcomeUnknown, match="ledger: closed"):
            await raft.append(SOME)
        assert raft.fence is None
        await raft.close()

    asyncio.run(story())


@in_three_member_group
async def test_leadership_transfer_to_a_lost_member_does_not_block_appends(group: RaftTestGroup, fence: Fence) -> None:
    for _ in range(2):
        group.members[0].transfer_leadership(ReplicaId("replica-3"))
        if THREE not in group.wire.cut:
            group.wire.lose(THREE)
        await group.members[0].append(SOME)


def test_raft_wire_format_is_stable_and_tolerates_newer_fields() -> None:
    entry = Entry(Index(6), Term(3), Command(CommandId(TWO, 7, 9), 8, b"x"), 10)
    message = AppendEntries(ONE, TWO, Term(3), Position(Index(5), Term(2)), (entry,), Index(4))
    entries = [["Entry", 6, 3, ["Command", ["CommandId", 2, 7, 9], 8, b"x"], 10]]
    plain = ["AppendEntries", 1, 2, 3, ["Position", 5, 2], entries, 4]

    assert msgpack.decode(wire.encode(message)) == plain
    assert wire.decode(msgpack.encode([[*plain, "a newer field"]])) == [message]


@pytest.mark.parametrize("name", ["a", "replica-0", "replica-01", f"replica-{2**64}"])
def test_malformed_or_out_of_range_replica_id_is_rejected(name: ReplicaId) -> None:
    with pytest.raises(Misconfigured, match="replica-N"):
        MemberBootstrap.from_replica_ids(name, ReplicaId("replica-1"), Index(0))


def test_a_member_whose_disk_hangs_stops(monkeypatch: pytest.MonkeyPatch) -> None:
    class Hanging(GroupWithoutTimeouts):
        pace = replace(GroupWithoutTimeouts.pace, write=lambda _: asyncio.Future())

    async def story() -> None:
        group = Hanging(1)
        with pytest.raises(Stopped, match="the disk has not answered"):
            await group.members[0].fetch_read_index()
        await group.close()

    monkeypatch.setattr("bot.cluster.protocol_driver.WRITE_TIMEOUT_SECONDS", 0.05)
    asyncio.run(story())


@in_three_member_group
async def test_old_leader_does_not_forward_proposals_bound_to_its_term_to_the_successor(
    group: RaftTestGroup, fence: Fence
) -> None:
    old = group.members[0]
    old.transfer_leadership(ReplicaId("replica-3"))
    late = asyncio.create_task(old.append([Proposal("done", "late", b"", term=fence.term)]))
    await old.append(SOME)
    await old.append(SOME)
    assert not group.histories[ONE].find_entries_by_key("late")
    late.cancel()
