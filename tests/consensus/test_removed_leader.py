"""Tests that a member learns of a committed membership change when it requests votes or is asked for its vote.

Without that, the remaining members might never elect a leader. They would request votes under the old
configuration, while the removed leader refuses because its log is longer, and does not campaign itself.
"""

import pytest

from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Change, ChangeKind, MembershipChange
from bot.consensus.raft.roles import RaftRole
from tests.consensus.cluster import Cluster, make_configuration, make_draft, make_node_ids

pytestmark = pytest.mark.slow

LONG = 40
WITHOUT_1 = MembershipChange((Change(ChangeKind.REMOVE, NodeId(1)),))


def make_cluster_with_removed_leader(*others: int, down: tuple[int, ...] = ()) -> Cluster:
    """Build a cluster in which the leader, node 1, has applied its own removal.

    Those of ``others`` that are up have the entry, but do not know that it is committed.
    """
    cluster = Cluster(make_configuration((1, *others)))
    cluster.lead(1)
    cluster.isolate(*down)
    cluster[1].propose(WITHOUT_1)
    cluster.round()
    cluster[1].propose(make_draft(1))
    for node in make_node_ids(*others) - make_node_ids(*down):
        cluster.process_ready(node)
    cluster.deliver()
    cluster.isolate(1, *down)
    cluster.settle()
    assert cluster[1].member.configuration == make_configuration(others)
    assert {cluster[node].member.configuration for node in others} == {make_configuration((1, *others))}
    cluster.isolate(*down)
    return cluster


def leaders(cluster: Cluster) -> set[int]:
    return {node.member.me for node in cluster.nodes.values() if node.member.role is RaftRole.LEADER}


@pytest.mark.parametrize(("others", "down"), [((2,), ()), ((2, 3, 4), (4,))])
def test_remaining_members_elect_a_leader_although_the_removed_leader_has_a_longer_log(
    others: tuple[int, ...], down: tuple[int, ...]
) -> None:
    cluster = make_cluster_with_removed_leader(*others, down=down)

    cluster.tick(LONG)

    (leader,) = leaders(cluster)
    assert leader in set(others) - set(down)
    assert cluster[leader].member.configuration == make_configuration(others)
    cluster.propose(leader, make_draft(2))
    assert cluster.list_applied_proposals(leader) == [make_draft(2).id]


def test_vote_request_passes_the_candidates_commit_index_to_voters() -> None:
    cluster = make_cluster_with_removed_leader(2, 3, 4, down=(4,))
    before = cluster[3].member.log.committed
    cluster.isolate(3, 4)
    cluster.tick(LONG, 2)
    assert cluster[2].member.configuration == make_configuration((2, 3, 4))
    cluster.isolate(1, 4)
    assert cluster[3].member.log.committed == before

    cluster[2].campaign()
    cluster.process_ready(2)
    cluster.deliver()

    assert cluster[3].member.log.committed == cluster[2].member.log.committed > before


def test_candidate_abandons_its_campaign_on_learning_that_the_configuration_changed() -> None:
    cluster = make_cluster_with_removed_leader(2, 3, 4, down=(4,))
    cluster.isolate(3, 4)
    cluster[2].campaign()
    campaigning = cluster[2].member.role
    assert campaigning is RaftRole.PRE_CANDIDATE

    cluster.settle()

    given_up = cluster[2].member.role
    assert given_up is RaftRole.FOLLOWER
    assert cluster[2].member.configuration == make_configuration((2, 3, 4))
    assert cluster[2].member.term == 2


def test_commit_index_in_a_vote_response_is_ignored_when_the_logs_differ() -> None:
    cluster = make_cluster_with_removed_leader(2, 3, 4, down=(4,))
    before = cluster[4].member.log.committed
    cluster.isolate(2, 3)

    cluster.tick(LONG, 4)

    assert cluster[4].member.log.committed == before
    assert leaders(cluster) == set()
