"""Tests that the limit on uncommitted proposals does not block the entry that leaves a joint configuration.

Otherwise the leader would propose that entry again forever.
"""

from copy import replace

import pytest

from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Change, ChangeKind, JointTransition, MembershipChange
from bot.consensus.raft.options import Options
from tests.consensus.cluster import Cluster, make_configuration, make_draft

pytestmark = pytest.mark.slow


def test_leader_over_the_uncommitted_size_limit_still_leaves_joint_configuration() -> None:
    options = replace(Options(), message_size=1, uncommitted_size=10)
    cluster = Cluster(make_configuration((1, 2, 3)), options=options)
    cluster.lead(1)
    without = (Change(ChangeKind.REMOVE, NodeId(3)),)
    cluster[1].propose(MembershipChange(without, JointTransition.IMPLICIT))
    cluster[1].propose(make_draft(1, data=bytes(100)))
    cluster.round()
    for node in (2, 3):
        cluster.process_ready(node)
    of_the_proposal = cluster.wire[1::2]
    cluster.wire = cluster.wire[::2]

    cluster.deliver()
    for _ in range(3):
        cluster.process_ready(1)
    waiting = cluster[1].member.uncommitted_bytes
    cluster.wire += of_the_proposal
    cluster.settle()

    assert waiting > options.uncommitted_size
    assert cluster.list_drop_reasons(1) == []
    assert cluster[1].member.configuration == make_configuration((1, 2))
