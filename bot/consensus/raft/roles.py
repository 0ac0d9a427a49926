"""The roles of a Raft member and every transition between them (§3.2, Figure 3.3; §9.6 for pre-candidates)."""

from enum import StrEnum

from bot.basics.errors import BrokenInvariant


class RaftRole(StrEnum):
    FOLLOWER = "follower"
    PRE_CANDIDATE = "pre-candidate"
    CANDIDATE = "candidate"
    LEADER = "leader"


class RoleChangeReason(StrEnum):
    """The event that makes a member change its role."""

    TIMEOUT = "election timeout"
    ASKED = "told to by the leader"
    PRE_WON = "would win"
    WON = "majority of votes"
    LOST = "majority against"
    NEWER_TERM = "newer term"
    LEADER_SEEN = "leader of this term"
    NO_QUORUM = "no majority heard of"
    REMOVED = "not a voter any more"
    CHANGED = "membership has changed"


ROLE_TRANSITIONS: dict[tuple[RaftRole, RoleChangeReason], RaftRole] = {
    (RaftRole.FOLLOWER, RoleChangeReason.TIMEOUT): RaftRole.PRE_CANDIDATE,
    (RaftRole.FOLLOWER, RoleChangeReason.ASKED): RaftRole.CANDIDATE,
    (RaftRole.FOLLOWER, RoleChangeReason.NEWER_TERM): RaftRole.FOLLOWER,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.TIMEOUT): RaftRole.PRE_CANDIDATE,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.PRE_WON): RaftRole.CANDIDATE,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.LOST): RaftRole.FOLLOWER,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.LEADER_SEEN): RaftRole.FOLLOWER,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.NEWER_TERM): RaftRole.FOLLOWER,
    (RaftRole.PRE_CANDIDATE, RoleChangeReason.CHANGED): RaftRole.FOLLOWER,
    (RaftRole.CANDIDATE, RoleChangeReason.TIMEOUT): RaftRole.PRE_CANDIDATE,
    (RaftRole.CANDIDATE, RoleChangeReason.WON): RaftRole.LEADER,
    (RaftRole.CANDIDATE, RoleChangeReason.LOST): RaftRole.FOLLOWER,
    (RaftRole.CANDIDATE, RoleChangeReason.LEADER_SEEN): RaftRole.FOLLOWER,
    (RaftRole.CANDIDATE, RoleChangeReason.NEWER_TERM): RaftRole.FOLLOWER,
    (RaftRole.CANDIDATE, RoleChangeReason.CHANGED): RaftRole.FOLLOWER,
    (RaftRole.LEADER, RoleChangeReason.NEWER_TERM): RaftRole.FOLLOWER,
    (RaftRole.LEADER, RoleChangeReason.NO_QUORUM): RaftRole.FOLLOWER,
    (RaftRole.LEADER, RoleChangeReason.REMOVED): RaftRole.FOLLOWER,
}


def get_next_role(role: RaftRole, reason: RoleChangeReason) -> RaftRole:
    """Return the role that follows ``role`` for ``reason``.

    Raises ``BrokenInvariant`` for a transition that is not in the table.
    """
    next_role = ROLE_TRANSITIONS.get((role, reason))
    if next_role is None:
        raise BrokenInvariant(f"no way leads from {role} because of: {reason}")
    return next_role
