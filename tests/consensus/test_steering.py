"""The steps of a leader towards the voters that are wanted."""

import pytest

from bot.cluster.raft.journal import format_membership_change
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.steering import MAX_LAG_ENTRIES, plan_next_step
from tests.consensus.cluster import Cluster, ids, members, proposal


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
def test_steps(voters: list[int], wanted: list[int], down: list[int], expected: str) -> None:
    cluster = Cluster(members(voters), strangers=2)
    leader, steps = cluster.lead(1), []
    cluster.isolate(*down)
    asked = (leader.member, ids(*wanted), ids(*cluster.nodes) - ids(*down))
    while (step := plan_next_step(*asked)) is not None:
        if isinstance(step, MembershipChange):
            steps.append(format_membership_change(step).removeprefix("auto: "))
            leader.propose(step)
        else:
            steps.append(f"lead {step}")
            leader.transfer_leadership(step)
        assert plan_next_step(*asked) is None, "one step at a time"
        cluster.settle()

    assert ", ".join(steps) == expected


@pytest.mark.parametrize(
    ("entries", "ticks"), [(MAX_LAG_ENTRIES + 1, 0), (0, 10)], ids=["behind", "silent"]
)
def test_a_learner_that_would_hold_up_commits_is_not_promoted(entries: int, ticks: int) -> None:
    cluster = Cluster(members([1], [2]))
    member = cluster.lead(1).member
    assert plan_next_step(member, ids(1, 2), ids(2)) is not None
    cluster.isolate(2)

    cluster.propose(1, *map(proposal, range(entries)))
    cluster.tick(ticks, 1)

    assert plan_next_step(member, ids(1, 2), ids(2)) is None


def test_a_successor_that_missed_the_request_is_reminded() -> None:
    cluster = Cluster(members([1, 2, 3]))
    leader = cluster.lead(1)
    cluster.isolate(2)
    leader.transfer_leadership(NodeId(2))
    cluster.settle()
    cluster.isolate()

    leader.remind_successor()
    cluster.settle()

    assert leader.member.leader == 2
