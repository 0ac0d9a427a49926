"""Tests cases in which the Raft core must behave like etcd/raft, and that etcd's transcripts do not cover."""

import pytest

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Change, ChangeKind, JointTransition, MembershipChange
from bot.consensus.raft.messages import AppendEntriesResponse
from bot.consensus.raft.roles import RaftRole
from tests.consensus.cluster import Cluster, make_configuration, make_draft

pytestmark = pytest.mark.slow

ONE, THREE = NodeId(1), NodeId(3)


@pytest.mark.parametrize(("source", "role"), [(2, RaftRole.FOLLOWER), (3, RaftRole.LEADER)])
def test_higher_term_response_deposes_the_leader_only_if_sent_by_a_current_member(
    source: NodeId, role: RaftRole
) -> None:
    cluster = Cluster(make_configuration([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.propose(1, MembershipChange((Change(ChangeKind.REMOVE, THREE),)))

    leader.step(AppendEntriesResponse(source, ONE, Term(9), Index(1)))

    assert leader.member.role is role


def test_leadership_transfer_to_the_leader_itself_cancels_a_pending_transfer() -> None:
    cluster = Cluster(make_configuration([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.isolate(3)
    leader.transfer_leadership(THREE)
    cluster.propose(1, make_draft(1))

    leader.transfer_leadership(ONE)
    cluster.propose(1, make_draft(2))

    assert cluster.list_applied_proposals(1) == [make_draft(2).id]


@pytest.mark.parametrize("transition", [JointTransition.IMPLICIT, JointTransition.EXPLICIT])
def test_a_joint_configuration_without_a_change_is_refused(transition: JointTransition) -> None:
    cluster = Cluster(make_configuration([1, 2, 3]))
    last = cluster.lead(1).member.log.last_index

    cluster.propose(1, MembershipChange((), transition))

    assert cluster[1].member.log.last_index == last
    assert cluster.list_drop_reasons(1) == ["a joint configuration needs at least one change"]
