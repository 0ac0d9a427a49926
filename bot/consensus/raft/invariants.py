"""The invariants of one Raft member, which are asserted after every step, in production too (Figure 3.2).

The simulation checks the invariants between members.
"""

from collections.abc import Callable

from bot.basics.errors import BrokenInvariant
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.roles import RaftRole

INVARIANTS: dict[str, Callable[[RaftMember], bool]] = {
    "applied ≤ applying ≤ committed ≤ last": lambda member: (
        member.log.applied <= member.log.applying <= member.log.committed <= member.log.last_index
    ),
    "the term is not below its last entry's": lambda member: (
        member.term >= member.log.require_term(member.log.last_index)
    ),
    "leads ⇔ knows itself as the leader": lambda member: (
        (member.role is RaftRole.LEADER) == (member.leader == member.me)
    ),
    "a leader voted for itself": lambda member: member.role is not RaftRole.LEADER or member.vote == member.me,
    "who asks for votes knows no leader": lambda member: (
        member.leader is None or member.role in (RaftRole.FOLLOWER, RaftRole.LEADER)
    ),
    "progress is kept of exactly the members": lambda member: member.progress.keys() == member.configuration.members,
    "match < next ≤ last + 1 of each follower": lambda member: (
        member.role is not RaftRole.LEADER
        or all(progress.match < progress.next <= member.log.last_index + 1 for progress in member.progress.values())
    ),
    "only a leader has a successor": lambda member: member.successor is None or member.role is RaftRole.LEADER,
    "the randomized election timeout lies between one and two timeouts": lambda member: (
        member.options.election_ticks <= member.election_timeout < 2 * member.options.election_ticks
    ),
}


def check_invariants(member: RaftMember) -> None:
    """Raise ``BrokenInvariant`` with the first invariant that does not hold for ``member``."""
    for formula, is_met in INVARIANTS.items():
        if not is_met(member):
            raise BrokenInvariant(f"member {member.me} in term {member.term}: not: {formula}")
