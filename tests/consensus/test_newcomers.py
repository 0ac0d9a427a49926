"""Tests a member that joins after the beginning of the log has been compacted."""

import pytest

from bot.basics.vocabulary import Index
from bot.consensus.raft.membership import Change, ChangeKind, MembershipChange
from tests.consensus.cluster import Cluster, make_configuration, make_draft, make_node_ids

pytestmark = pytest.mark.slow

LEADER, NEWCOMER = 1, 4
BEYOND = 200
"""Ticks: far more than anything here may need."""


def test_new_learner_accepts_a_snapshot_older_than_its_membership_and_catches_up() -> None:
    cluster = Cluster(make_configuration([1, 2, 3]), strangers=1)
    leader = cluster.lead(LEADER)
    cluster.propose(LEADER, *(make_draft(number) for number in range(1, 6)))
    (leader_id,) = make_node_ids(LEADER)
    cluster.disks[leader_id].save(leader.create_snapshot(b"state"))
    cluster.disks[leader_id].compact(leader.member.log.applied)

    (newcomer,) = make_node_ids(NEWCOMER)
    cluster.propose(LEADER, MembershipChange((Change(ChangeKind.LEARNER, newcomer),)))
    cluster.tick(BEYOND)

    assert cluster.disks[newcomer].read_snapshot().data == b"state"
    assert cluster[NEWCOMER].member.configuration.learners == {newcomer}
    assert cluster[NEWCOMER].member.log.applied == leader.member.log.last_index > Index(6)
