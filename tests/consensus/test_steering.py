"""Tests the steps by which a Raft leader moves the group to the desired set of voters."""

import pytest

from bot.cluster.raft.journal import format_membership_change
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.membership_steps import MAX_LAG_ENTRIES, choose_next_step
from tests.consensus.cluster import Cluster, make_configuration, make_draft, make_node_ids

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("voters", "wanted", "down", "expected"),
    [
        ([1], [1, 2, 3], [], "learner 2, learner 3, voter 2, voter 3"),
        ([1], [1, 2, 3], [2], "learner 2, learner 3, voter 3"),
        ([1, 2, 3], [1, 2, 4], [3], "remove 3, learner 4, voter 4"),
        ([1, 2, 3], [1, 2, 4], [], "learner 4, voter 4, remove 3"),
        ([1, 2, 3], [1, 2], [2], ""),
        ([1, 2, 3], [1, 2, 3, 4], [2, 3], ""),
        ([1, 2, 3], [2, 3], [2], "lead 3"),
        ([1], [2], [], "learner 2, voter 2, lead 2"),
        ([1, 2, 3], [], [], ""),
    ],
)
def test_leader_reaches_the_desired_voters_one_safe_step_at_a_time(
    voters: list[int], wanted: list[int], down: list[int], expected: str
) -> None:
    cluster = Cluster(make_configuration(voters), strangers=2)
    leader, steps = cluster.lead(1), []
    cluster.isolate(*down)
    asked = (leader.member, make_node_ids(*wanted), make_node_ids(*cluster.nodes) - make_node_ids(*down))
    while (step := choose_next_step(*asked)) is not None:
        if isinstance(step, MembershipChange):
            steps.append(format_membership_change(step).removeprefix("auto: "))
            leader.propose(step)
        else:
            steps.append(f"lead {step}")
            leader.transfer_leadership(step)
        assert choose_next_step(*asked) is None, "one step at a time"
        cluster.settle()

    assert ", ".join(steps) == expected


@pytest.mark.parametrize(("entries", "ticks"), [(MAX_LAG_ENTRIES + 1, 0), (0, 10)], ids=["behind", "silent"])
def test_lagging_or_silent_learner_is_not_promoted_to_voter(entries: int, ticks: int) -> None:
    cluster = Cluster(make_configuration([1], [2]))
    member = cluster.lead(1).member
    assert choose_next_step(member, make_node_ids(1, 2), make_node_ids(2)) is not None
    cluster.isolate(2)

    cluster.propose(1, *map(make_draft, range(entries)))
    cluster.tick(ticks, 1)

    assert choose_next_step(member, make_node_ids(1, 2), make_node_ids(2)) is None


def test_reminder_completes_a_leadership_transfer_whose_request_was_lost() -> None:
    cluster = Cluster(make_configuration([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.isolate(2)
    leader.transfer_leadership(NodeId(2))
    cluster.settle()
    cluster.isolate()

    leader.remind_successor()
    cluster.settle()

    assert leader.member.leader == 2
