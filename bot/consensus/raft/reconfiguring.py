"""Handles applied entries: it records their proposals as known, and changes the membership (§4, §6.3)."""

from bot.consensus.raft.entry import Command, Entry
from bot.consensus.raft.leading import advance_commit_index, broadcast_append, handle_proposals, send_append
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import NO_TERM, Forward
from bot.consensus.raft.roles import RaftRole, RoleChangeReason


def change_membership(member: RaftMember, change: MembershipChange) -> None:
    """Apply a membership change. A leader that is not a voter any more steps down (§4.2.2)."""
    member.adopt_configuration(member.configuration.apply_change(change))
    if member.role is not RaftRole.LEADER:
        return
    own_progress = member.progress.get(member.me)
    if own_progress is None or own_progress.learner:
        member.become_follower(RoleChangeReason.REMOVED, member.term, None)
        return
    if advance_commit_index(member):
        broadcast_append(member)
    else:
        for node in member.progress:
            if node != member.me:
                send_append(member, node, even_empty=False)
    if member.successor not in member.configuration.voters.voters:
        member.successor = None


def record_applied_entries(member: RaftMember, entries: tuple[Entry, ...]) -> None:
    """Update the sessions and the log after ``entries`` were applied, and leave a joint configuration if that
    is due.
    """
    for entry in entries:
        member.sessions.record_applied(entry)
        if member.uncommitted_bytes and isinstance(entry.content, Command):
            member.uncommitted_bytes = max(0, member.uncommitted_bytes - len(entry.content.data))
    if entries:
        member.log.mark_applied(entries[-1].index)
    leave_joint_if_due(member)


def leave_joint_if_due(member: RaftMember) -> None:
    """As the leader, propose to leave a joint configuration as soon as it is in force.

    Nothing happens if the configuration must be left on request (§4.3).
    """
    is_due = member.configuration.auto_leave and member.last_membership_change <= member.log.applied
    if is_due and member.role is RaftRole.LEADER and member.successor is None:
        handle_proposals(member, Forward(member.me, member.me, NO_TERM, (MembershipChange(),)))
