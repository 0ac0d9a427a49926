"""What a follower does: it copies the leader's log (§3.5), and installs the leader's snapshot (§5)."""

from bot.basics.vocabulary import Index
from bot.consensus.raft.entry import Position, RaftSnapshot
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import (
    NO_TERM,
    AppendEntries,
    AppendEntriesResponse,
    Forward,
    Heartbeat,
    HeartbeatResponse,
    InstallSnapshot,
    TransferLeadership,
)
from bot.consensus.raft.roles import RaftRole


def record_leader_contact(member: RaftMember, message: AppendEntries | Heartbeat | InstallSnapshot) -> None:
    """Reset the election timer, and record the sender of ``message`` as the leader."""
    member.election_elapsed = 0
    member.leader = message.source


def handle_append_entries(member: RaftMember, message: AppendEntries) -> None:
    """Append the leader's entries if they continue this member's log, and answer the leader (§3.5).

    If ``message.previous`` is below the commit index, nothing is appended, and the answer names the commit
    index. Otherwise, if the log has ``message.previous``, the new entries are appended and the commit index
    follows the leader's, up to the last entry of the message. If the log lacks it, the answer is a rejection
    with a position that may match.
    """
    log, me, leader, term = member.log, member.me, message.source, member.term
    previous = message.previous
    if previous.index < log.committed:
        member.send(AppendEntriesResponse(me, leader, term, log.committed))
    elif log.has_position(previous):
        member.append_entries(log.drop_known_prefix(message.entries))
        last = Index(previous.index + len(message.entries))
        log.commit_to(min(message.commit, last))
        member.send(AppendEntriesResponse(me, leader, term, last))
    else:
        hint = log.find_probable_match(Position(min(previous.index, log.last_index), previous.term))
        member.send(AppendEntriesResponse(me, leader, term, previous.index, hint))


def handle_heartbeat(member: RaftMember, message: Heartbeat) -> None:
    member.log.commit_to(message.commit)
    member.send(HeartbeatResponse(member.me, message.source, member.term, message.read))


def handle_install_snapshot(member: RaftMember, message: InstallSnapshot) -> None:
    if _commit_or_require_snapshot(member, message.snapshot):
        member.restore_snapshot(message.snapshot)
    index = member.log.committed
    member.send(AppendEntriesResponse(member.me, message.source, member.term, index))


def forward_proposals(member: RaftMember, message: Forward) -> None:
    """Send proposals on to the leader. If no leader is known, drop them and tell the caller."""
    if member.leader is None:
        member.drop_proposals(message.contents, "no leader is known")
    else:
        member.send(Forward(member.me, member.leader, NO_TERM, message.contents))


def forward_leadership_transfer(member: RaftMember, message: TransferLeadership) -> None:
    if member.leader is not None:
        member.send(TransferLeadership(member.me, member.leader, member.term, message.to))


def forget_leader(member: RaftMember) -> None:
    """Forget the leader after the connection to it broke, so that another can be elected at once.

    Nothing happens if leases are in use.
    """
    if member.role is RaftRole.FOLLOWER and not member.options.lease_reads:
        member.leader = None


def _commit_or_require_snapshot(member: RaftMember, snapshot: RaftSnapshot) -> bool:
    """Return whether ``snapshot`` must be installed.

    If the log already has everything in the snapshot, its last position is just committed, and the result is
    False (§5).
    """
    if snapshot.last.index <= member.log.committed:
        return False
    if member.log.has_position(snapshot.last):
        member.log.commit_to(snapshot.last.index)
        return False
    return True
