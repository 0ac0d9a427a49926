"""The roles of a Raft member and every transition between them (§3.2, Figure 3.3; §9.6 for pre-candidates)."""

from enum import StrEnum

from bot.errors import BrokenInvariant


class Role(StrEnum):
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


ROLE_TRANSITIONS: dict[tuple[Role, RoleChangeReason], Role] = {
    (Role.FOLLOWER, RoleChangeReason.TIMEOUT): Role.PRE_CANDIDATE,
    (Role.FOLLOWER, RoleChangeReason.ASKED): Role.CANDIDATE,
    (Role.FOLLOWER, RoleChangeReason.NEWER_TERM): Role.FOLLOWER,
    (Role.PRE_CANDIDATE, RoleChangeReason.TIMEOUT): Role.PRE_CANDIDATE,
    (Role.PRE_CANDIDATE, RoleChangeReason.PRE_WON): Role.CANDIDATE,
    (Role.PRE_CANDIDATE, RoleChangeReason.LOST): Role.FOLLOWER,
    (Role.PRE_CANDIDATE, RoleChangeReason.LEADER_SEEN): Role.FOLLOWER,
    (Role.PRE_CANDIDATE, RoleChangeReason.NEWER_TERM): Role.FOLLOWER,
    (Role.PRE_CANDIDATE, RoleChangeReason.CHANGED): Role.FOLLOWER,
    (Role.CANDIDATE, RoleChangeReason.TIMEOUT): Role.PRE_CANDIDATE,
    (Role.CANDIDATE, RoleChangeReason.WON): Role.LEADER,
    (Role.CANDIDATE, RoleChangeReason.LOST): Role.FOLLOWER,
    (Role.CANDIDATE, RoleChangeReason.LEADER_SEEN): Role.FOLLOWER,
    (Role.CANDIDATE, RoleChangeReason.NEWER_TERM): Role.FOLLOWER,
    (Role.CANDIDATE, RoleChangeReason.CHANGED): Role.FOLLOWER,
    (Role.LEADER, RoleChangeReason.NEWER_TERM): Role.FOLLOWER,
    (Role.LEADER, RoleChangeReason.NO_QUORUM): Role.FOLLOWER,
    (Role.LEADER, RoleChangeReason.REMOVED): Role.FOLLOWER,
}


def get_next_role(role: Role, reason: RoleChangeReason) -> Role:
    """Return the role that follows ``role`` for ``reason``.

    Raises ``BrokenInvariant`` for a transition that is not in the table.
    """
    next_role = ROLE_TRANSITIONS.get((role, reason))
    if next_role is None:
        raise BrokenInvariant(f"no way leads from {role} because of: {reason}")
    return next_role
