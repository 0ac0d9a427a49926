"""Chooses a leader's next safe step towards the wanted set of voters (§4.2.1, §4.2.2).

Nothing here changes the state of a member.
"""

from collections.abc import Iterator

from bot.consensus.quorum import NodeId, VoteResult
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import Change, ChangeKind, Configuration, MembershipChange
from bot.consensus.raft.progress import ReplicationState
from bot.consensus.raft.roles import RaftRole

NodeSet = frozenset[NodeId]
MAX_LAG_ENTRIES = 1_024
"""How many committed entries a member may lack and still count as caught up. Under load it never has them all."""


def choose_next_step(member: RaftMember, wanted: NodeSet, connected: NodeSet) -> MembershipChange | NodeId | None:
    """Return a membership change to propose, a member to hand the leadership to, or None if there is nothing
    to do now.
    """
    configuration = member.configuration
    busy = member.successor is not None or member.last_membership_change > member.log.applied or configuration.is_joint
    if member.role is not RaftRole.LEADER or busy or not wanted:
        return None
    healthy = _find_healthy_nodes(member, connected)
    if not _has_quorum(configuration, healthy):
        return None
    if member.me not in wanted and (new_leader := choose_successor(member, healthy & wanted)) is not None:
        return new_leader
    for kind, nodes in _iter_candidate_changes(configuration, wanted, healthy):
        for node in sorted(nodes - {member.me}):
            change = MembershipChange((Change(kind, node),))
            if _has_quorum(configuration.apply_change(change), healthy):
                return change
    return None


def choose_successor(member: RaftMember, candidates: NodeSet) -> NodeId | None:
    """Return the other voter among ``candidates`` that has most of this leader's log, or None if there is none."""
    voters = sorted(candidates & member.configuration.voters.voters - {member.me})
    progress = member.progress
    return max(voters, key=lambda node: (progress[node].match, progress[node].active), default=None)


def _iter_candidate_changes(
    configuration: Configuration, wanted: NodeSet, healthy: NodeSet
) -> Iterator[tuple[ChangeKind, NodeSet]]:
    """Yield each kind of change with the nodes that need it, in the order in which the changes should be made.

    A voter that still works is removed last, since it helps to commit the other changes.
    """
    yield ChangeKind.REMOVE, configuration.members - wanted - healthy
    yield ChangeKind.LEARNER, wanted - configuration.members
    yield ChangeKind.VOTER, configuration.learners & wanted & healthy
    yield ChangeKind.REMOVE, configuration.members - wanted


def _find_healthy_nodes(member: RaftMember, connected: NodeSet) -> NodeSet:
    """Return the leader, and the members that answer it and have caught up."""
    required_index = max(member.log.committed - MAX_LAG_ENTRIES, member.last_membership_change)
    return frozenset(
        node
        for node, progress in member.progress.items()
        if node == member.me
        or (
            node in connected
            and progress.active
            and progress.state is ReplicationState.REPLICATE
            and progress.match >= required_index
        )
    )


def _has_quorum(configuration: Configuration, healthy: NodeSet) -> bool:
    return configuration.voters.tally_votes(dict.fromkeys(healthy, True)) is VoteResult.WON
