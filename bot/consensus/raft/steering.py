"""The next safe step of a leader towards the voters that are wanted (§4.2.1, §4.2.2). Nothing here changes a member."""

from collections.abc import Iterator

from bot.consensus.quorum import NodeId, Poll
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.member import Member
from bot.consensus.raft.membership import Change, ChangeKind, Configuration, MembershipChange
from bot.consensus.raft.progress import Flow

Nodes = frozenset[NodeId]
LAG = 1_024
"""Committed entries that a member may lack and still count as caught up: under load it never has all."""


def next_step(member: Member, wanted: Nodes, connected: Nodes) -> MembershipChange | NodeId | None:
    """A change to propose, a member to hand the lead to, or None if there is nothing to do now."""
    now = member.configuration
    busy = member.successor is not None or member.last_change > member.log.applied or now.joint
    if member.role is not Role.LEADER or busy or not wanted:
        return None
    fit = _fit(member, connected)
    if not _has_quorum(now, fit):
        return None
    if member.me not in wanted and (to := successor(member, fit & wanted)) is not None:
        return to
    for kind, nodes in _changes(now, wanted, fit):
        for node in sorted(nodes - {member.me}):
            change = MembershipChange((Change(kind, node),))
            if _has_quorum(now.changed(change), fit):
                return change
    return None


def successor(member: Member, among: Nodes) -> NodeId | None:
    """The other voter that has most of this leader's log."""
    others = sorted(among & member.configuration.voters.voters - {member.me})
    progress = member.progress
    return max(others, key=lambda one: (progress[one].match, progress[one].active), default=None)


def _changes(now: Configuration, wanted: Nodes, fit: Nodes) -> Iterator[tuple[ChangeKind, Nodes]]:
    """A voter that still works is removed last, since it helps to commit the other changes."""
    yield ChangeKind.REMOVE, now.members - wanted - fit
    yield ChangeKind.LEARNER, wanted - now.members
    yield ChangeKind.VOTER, now.learners & wanted & fit
    yield ChangeKind.REMOVE, now.members - wanted


def _fit(member: Member, connected: Nodes) -> Nodes:
    """The leader, and the members that answer it and have caught up."""
    needed = max(member.log.committed - LAG, member.last_change)
    return frozenset(
        node
        for node, one in member.progress.items()
        if node == member.me
        or (node in connected and one.active and one.flow is Flow.REPLICATE and one.match >= needed)
    )


def _has_quorum(configuration: Configuration, fit: Nodes) -> bool:
    return configuration.voters.poll(dict.fromkeys(fit, True)) is Poll.WON
