"""Tests that nothing is applied twice when a message arrives during a member's disk write."""

import pytest

from bot.basics.vocabulary import Index, Term
from bot.consensus.raft.entry import Entry, Position, ProposerSession, RaftSnapshot
from bot.consensus.raft.membership import Change, ChangeKind, MembershipChange
from bot.consensus.raft.messages import AppendEntries, InstallSnapshot
from bot.consensus.raft.node import RaftNode
from tests.consensus.cluster import INITIAL_POSITION, make_configuration, make_draft, make_node_ids, make_storage

pytestmark = pytest.mark.slow


def test_snapshot_received_while_applying_entries_supersedes_those_entries() -> None:
    leader, me, learner = sorted(make_node_ids(1, 2, 4))
    before, after = make_configuration([1, 2, 3]), make_configuration([1, 2, 3], [4])
    disk = make_storage(before)
    node = RaftNode(me, disk)
    change = MembershipChange((Change(ChangeKind.LEARNER, learner),))
    entries = (Entry(Index(2), Term(1), make_draft(1)), Entry(Index(3), Term(1), change))
    node.step(AppendEntries(leader, me, Term(1), INITIAL_POSITION, entries, Index(3)))
    applying = node.take_ready()
    assert applying.apply == entries

    sessions = {leader: ProposerSession(1, 0, {1: Index(2)})}
    snapshot = RaftSnapshot(Position(Index(5), Term(1)), after, sessions, b"state")
    node.step(InstallSnapshot(leader, me, Term(1), snapshot))
    disk.write(applying.persist)
    node.advance()
    while node.has_ready:
        disk.write(node.take_ready().persist)
        node.advance()

    assert node.member.log.applied == Index(5)
    assert node.member.configuration == after
    assert node.member.sessions.applied_sessions == sessions
