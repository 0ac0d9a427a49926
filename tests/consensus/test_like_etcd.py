"""Cases in which the core must behave as etcd/raft does, and that its transcripts do not cover."""

import pytest

from bot.consensus.quorum import NodeId
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.membership import Change, ChangeKind, MembershipChange, Transition
from bot.consensus.raft.messages import AppendEntriesResponse
from bot.vocabulary import Index, Term
from tests.consensus.cluster import Cluster, members, proposal

ONE, THREE = NodeId(1), NodeId(3)


@pytest.mark.parametrize(("source", "role"), [(2, Role.FOLLOWER), (3, Role.LEADER)])
def test_only_the_answer_of_a_member_ends_a_term(source: NodeId, role: Role) -> None:
    cluster = Cluster(members([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.propose(1, MembershipChange((Change(ChangeKind.REMOVE, THREE),)))

    leader.step(AppendEntriesResponse(source, ONE, Term(9), Index(1)))

    assert leader.member.role is role


def test_a_transfer_to_the_leader_calls_off_a_transfer() -> None:
    cluster = Cluster(members([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.isolate(3)
    leader.transfer_leadership(THREE)
    cluster.propose(1, proposal(1))

    leader.transfer_leadership(ONE)
    cluster.propose(1, proposal(2))

    assert cluster.proposals(1) == [proposal(2).id]


@pytest.mark.parametrize("transition", [Transition.IMPLICIT, Transition.EXPLICIT])
def test_a_joint_configuration_without_a_change_is_refused(transition: Transition) -> None:
    cluster = Cluster(members([1, 2, 3]))
    last = cluster.lead(1).member.log.last_index

    cluster.propose(1, MembershipChange((), transition))

    assert cluster[1].member.log.last_index == last
    assert cluster.reasons(1) == ["a joint configuration needs at least one change"]
