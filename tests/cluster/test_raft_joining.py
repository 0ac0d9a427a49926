"""Tests a Raft group that is founded on an existing log: members join, catch up and restart."""

import asyncio
import tracemalloc
from pathlib import Path

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, Term
from bot.cluster.raft.engine import RaftEngine
from bot.cluster.raft.journal import to_replica_id
from bot.cluster.raft.settings import DEFAULT_RAFT_OPTIONS, MIB, MemberBootstrap
from bot.consensus.quorum import NodeId
from bot.log.history import ENTRIES_PER_PAGE, Change, History, LogSlot, Vote
from bot.log.ledger import Ledger
from bot.log.memory import MemoryHistory
from bot.log.port import TERM_STARTED, Electorate
from bot.record.entry import Proposal
from bot.record.text import make_salted_text
from tests.cluster.meshes import until
from tests.cluster.raft_group import DEDUPLICATED_KINDS, RaftTestGroup

pytestmark = pytest.mark.slow

WORDS = make_salted_text("words", bytes(16))
SOME = [Proposal("received", "k", b"")]


class ReadCountingLedger(Ledger):
    read_slots = 0

    def slots(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[LogSlot, ...]:
        found = super().slots(after, limit)
        self.read_slots += len(found)
        return found


def write_solo_log(history: History, entries: int) -> History:
    first = LogSlot(Index(1), Term(1), TERM_STARTED, "8c1e-a-uuid", b"", Instant(1), (WORDS,))
    history.write(Change(Vote(Term(1)), slots=[first], commit_to=Index(1)))
    for start in range(2, entries + 1, 1_000):
        some = map(Index, range(start, min(start + 1_000, entries + 1)))
        slots = [LogSlot(at, Term(1), "received", str(at), bytes(400), Instant(1)) for at in some]
        history.write(Change(slots=slots, commit_to=slots[-1].index))
    return history


def found_group(history: History, founder: int) -> RaftTestGroup:
    group, name = RaftTestGroup(0), to_replica_id(NodeId(founder))
    group.founded = history.get_head().index
    group.founders = MemberBootstrap.from_replica_ids(name, name, group.founded).founders
    join(group, founder, history)
    return group


def join(group: RaftTestGroup, node: int, history: History) -> RaftEngine:
    history.write(Change(replace(history.get_vote(), member=to_replica_id(NodeId(node)))))
    group.histories[NodeId(node)] = history
    return group.start(NodeId(node))


async def change_voters(group: RaftTestGroup, *nodes: int) -> None:
    wanted = Electorate(frozenset(to_replica_id(NodeId(node)) for node in nodes))
    while any(group.wire.members[NodeId(node)].electorate != wanted for node in nodes):
        for member in group.members:
            assert member.get_status().fault is None
            member.step_towards_voters(wanted.voters)
        await asyncio.sleep(0.005)


def test_new_group_replicates_an_older_log_but_ignores_its_membership_and_sessions() -> None:
    async def story() -> None:
        history = write_solo_log(MemoryHistory(DEDUPLICATED_KINDS), 5)
        earlier = found_group(history, 1)
        join(earlier, 2, MemoryHistory(DEDUPLICATED_KINDS))
        await change_voters(earlier, 1, 2)
        await earlier.members[1].append(SOME * 1_000)
        await earlier.members[0].append(SOME)
        await earlier.close()
        history.write(Change(cut_after=history.get_head().index))
        assert history.get_vote().checkpoint

        group, copy = found_group(history, 7), MemoryHistory(DEDUPLICATED_KINDS)
        joiner = join(group, 2, copy)  # the same id: old marks would hide its proposals
        await change_voters(group, 7, 2)
        await joiner.append(SOME)
        await until(lambda: copy.get_head() == history.get_head())
        assert copy.get_text(WORDS.id) == WORDS.content

        await change_voters(group, 2)
        await joiner.append(SOME)
        await group.close()

    asyncio.run(story())


def test_restart_restores_voters_and_sessions_by_reading_only_the_log_tail(tmp_path: Path) -> None:
    async def story() -> None:
        with Ledger(tmp_path / "1") as ledger:
            group = found_group(write_solo_log(ledger, 1), 1)
            other = join(group, 2, MemoryHistory())
            await change_voters(group, 1, 2)
            await other.append(SOME)
            for _ in range(10):
                await group.members[0].append(SOME * 400)
            before = group.members[0]
            group.wire.lose(NodeId(1))
            await before.close()
        with ReadCountingLedger(tmp_path / "1") as ledger:
            again = join(group, 1, ledger)
            assert ledger.read_slots < 2 * group.pace.checkpoint
            assert again.electorate == before.electorate
            assert again._member.sessions.applied_sessions == before._member.sessions.applied_sessions
            await group.close()

    asyncio.run(story())


@pytest.mark.parametrize("entries", [8_000, pytest.param(200_000, marks=pytest.mark.long)])
def test_learner_catches_up_in_bounded_chunks_and_resumes_after_restart(tmp_path: Path, entries: int) -> None:
    async def story(source: ReadCountingLedger) -> None:
        group = found_group(source, 1)
        leader = group.members[0]
        await leader.claim_leadership()
        with Ledger(tmp_path / "2", DEDUPLICATED_KINDS) as copy:
            learner = join(group, 2, copy)
            leader.step_towards_voters(frozenset(member.get_status().replica for member in group.members))
            await leader.append(SOME)
            await anext(learner.follow_entries(Index(entries // 2)))
            await learner.close()
            assert copy.get_head().index < entries
        source.read_slots = 0
        with Ledger(tmp_path / "2", DEDUPLICATED_KINDS) as copy:
            join(group, 2, copy)
            await change_voters(group, 1, 2)
            await until(lambda: copy.get_head() == source.get_head())
            await group.close()
        assert source.read_slots < entries
        assert group.wire.largest < 4 * DEFAULT_RAFT_OPTIONS.window.size

    with ReadCountingLedger(tmp_path / "1", DEDUPLICATED_KINDS) as source:
        write_solo_log(source, entries)
        if entries > 8_000:
            tracemalloc.start()
        try:
            asyncio.run(story(source))
            assert tracemalloc.get_traced_memory()[1] < 32 * MIB
        finally:
            tracemalloc.stop()


def test_page_of_ledger_entries_is_limited_by_total_text_size(tmp_path: Path) -> None:
    texts = [make_salted_text(letter * (MIB // 2 + 1), bytes(16)) for letter in "abc"]
    slots = tuple(LogSlot(Index(at), Term(1), "k", "k", b"", Instant(0), (text,)) for at, text in enumerate(texts, 1))
    with Ledger(tmp_path / "1") as ledger:
        ledger.write(Change(slots=slots))

        assert ledger.slots(Index(0)) == slots[:2]
