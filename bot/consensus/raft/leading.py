"""What a leader does: it appends proposals, replicates its log, and commits what a majority has (§3.5, §3.6)."""

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId, VoteResult
from bot.consensus.raft.entry import Command, Entry, EntryContent, Position
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import (
    AppendEntries,
    AppendEntriesResponse,
    Forward,
    Heartbeat,
    HeartbeatResponse,
    InstallSnapshot,
    TimeoutNow,
    TransferLeadership,
)
from bot.consensus.raft.progress import FollowerProgress, ReplicationState
from bot.consensus.raft.reading import record_read_confirmation, release_postponed_reads
from bot.consensus.raft.roles import RoleChangeReason

ProposedContent = Command | MembershipChange


def handle_proposals(member: RaftMember, message: Forward) -> None:
    """Append new proposals and send them to all members. Those that are in the log already are skipped (§6.3)."""
    if member.successor is not None:
        return member.drop_proposals(message.contents, "leadership is being transferred")
    new_proposals = tuple(proposal for proposal in message.contents if _is_new_proposal(member, proposal))
    size = sum(len(proposal.data) for proposal in new_proposals if isinstance(proposal, Command))
    # always accept what has no size: an entry that leaves a joint configuration must get through
    if size and member.uncommitted_bytes and member.uncommitted_bytes + size > member.options.uncommitted_size:
        return member.drop_proposals(new_proposals, "too much is uncommitted")
    for offset, proposal in enumerate(new_proposals, 1):
        if isinstance(proposal, MembershipChange):
            if (
                member.options.check_changes
                and (reason := _find_membership_change_refusal(member, proposal)) is not None
            ):
                return member.drop_proposals(new_proposals, reason)
            member.last_membership_change = Index(member.log.last_index + offset)
    member.uncommitted_bytes += size
    if new_proposals:
        append_contents(member, new_proposals)
        broadcast_append(member)
    return None


def append_contents(member: RaftMember, contents: tuple[EntryContent, ...]) -> None:
    """Append ``contents`` to the leader's log as entries of the current term.

    The leader acknowledges its own entries once they are on its disk (§10.2.1).
    """
    start = member.log.last_index
    entries = tuple(
        Entry(Index(start + offset), member.term, content, member.clock) for offset, content in enumerate(contents, 1)
    )
    member.append_entries(entries)
    member.send(AppendEntriesResponse(member.me, member.me, member.term, member.log.last_index))


def broadcast_append(member: RaftMember) -> None:
    """Send every other member the entries that it lacks."""
    for node in member.progress:
        if node != member.me:
            send_append(member, node)


def send_heartbeats(member: RaftMember) -> None:
    """Send a heartbeat to every other member.

    Its commit index is not above the follower's ``match``, since the follower may have other entries there.
    """
    for node, progress in member.progress.items():
        if node != member.me:
            commit = min(progress.match, member.log.committed)
            read = member.reads.newest_number
            member.send(Heartbeat(member.me, node, member.term, commit, read))


def check_quorum(member: RaftMember) -> None:
    """Make the leader step down if it has not heard from a majority for an election timeout (§6.2)."""
    is_active = {node: node == member.me or follower.active for node, follower in member.progress.items()}
    for node, progress in member.progress.items():
        progress.active = node == member.me
    if member.configuration.voters.tally_votes(is_active) is not VoteResult.WON:
        member.become_follower(RoleChangeReason.NO_QUORUM, member.term, None)


def send_append(member: RaftMember, to: NodeId, *, even_empty: bool = True) -> bool:
    """Send ``to`` the entries that it lacks, or a snapshot if they are compacted. Return whether anything was sent."""
    progress = member.progress[to]
    if progress.is_paused:
        return False
    previous_index = Index(progress.next - 1)
    if member.log.is_compacted(previous_index):
        return _send_snapshot(member, to, progress)
    is_window_full = progress.state is ReplicationState.REPLICATE and progress.inflights.is_full
    entries = () if is_window_full else member.log.read_entries(previous_index, member.options.message_size)
    if not entries and not even_empty:
        return False
    commit, previous = member.log.committed, member.get_position(previous_index)
    member.send(AppendEntries(member.me, to, member.term, previous, entries, commit))
    progress.record_sent_entries(len(entries), sum(entry.size for entry in entries))
    progress.sent_commit = commit
    return True


def handle_append_response(member: RaftMember, message: AppendEntriesResponse) -> None:
    """Handle a follower's answer to an append: send the next entries, or go back to where the logs may match (§3.5)."""
    progress = member.progress[message.source]
    progress.active = True
    if message.hint is not None:
        _retry_after_rejection(member, message.source, progress, message)
        return
    caught_up = progress.match == message.index and progress.state is ReplicationState.PROBE
    if not progress.record_acknowledgement(message.index) and not caught_up:
        return
    _resume_replication(member, progress, message.index)
    if advance_commit_index(member):
        release_postponed_reads(member)
        broadcast_append(member)
    elif message.source != member.me and progress.can_advance_follower_commit(member.log.committed):
        send_append(member, message.source)
    if message.source != member.me:
        while send_append(member, message.source, even_empty=False):
            pass
    send_timeout_now_if_ready(member, message.source)


def handle_heartbeat_response(member: RaftMember, message: HeartbeatResponse) -> None:
    """Mark the follower as alive, retry what it lacks, and count its answer as a confirmation for reads (§6.4)."""
    progress = member.progress[message.source]
    progress.active, progress.paused_sending = True, False
    if progress.match < member.log.last_index or progress.state is ReplicationState.PROBE:
        send_append(member, message.source)
    if message.read is not None:
        record_read_confirmation(member, message.read, message.source)


def advance_commit_index(member: RaftMember) -> bool:
    """Commit the newest entry that a majority has if it is of this term, and return whether that happened.

    Entries of earlier terms are only committed along with such an entry (§3.6.2, Figure 3.7).
    """
    acked = {node: progress.match for node, progress in member.progress.items()}
    index = member.configuration.voters.compute_commit_index(acked)
    if index <= member.log.committed or member.log.find_term(index) != member.term:
        return False
    member.log.commit_to(index)
    return True


def start_leadership_transfer(member: RaftMember, message: TransferLeadership) -> None:
    """Begin to hand over: accept no more proposals, update the successor, and then tell it to start an election.

    The transfer lasts for one election timeout at most (§3.10).
    """
    successor, progress = message.to, member.progress.get(message.to)
    if progress is None or progress.learner or successor == member.successor:
        return
    if successor == member.me:  # calls off a transfer
        member.successor = None
        return
    member.election_elapsed = 0
    member.successor = successor
    if progress.match == member.log.last_index:
        send_timeout_now_if_ready(member, successor)
    else:
        send_append(member, successor)


def handle_unreachable_follower(member: RaftMember, node: NodeId) -> None:
    """Continue from the follower's last acknowledged entry, one message at a time, since messages in flight
    may be lost.
    """
    progress = member.progress.get(node)
    if progress is not None and progress.state is ReplicationState.REPLICATE:
        progress.become_probe()


def handle_snapshot_status(member: RaftMember, node: NodeId, *, arrived: bool) -> None:
    """Go back to probing a follower after a snapshot was sent to it.

    Whether or not the snapshot arrived, nothing more is sent until the follower answers.
    """
    progress = member.progress.get(node)
    if progress is not None and progress.state is ReplicationState.SNAPSHOT:
        progress.pending_snapshot = progress.pending_snapshot if arrived else Index(0)
        progress.become_probe()
        progress.paused_sending = True


def send_timeout_now_if_ready(member: RaftMember, to: NodeId) -> None:
    """If ``to`` is the successor and has all entries, tell it to start its election (§3.10)."""
    if to == member.successor and member.progress[to].match == member.log.last_index:
        member.send(TimeoutNow(member.me, to, member.term))


def _resume_replication(member: RaftMember, progress: FollowerProgress, index: Index) -> None:
    """Update the replication state of a follower that has acknowledged ``index``."""
    match progress.state:
        case ReplicationState.PROBE:
            progress.become_replicate()
        case ReplicationState.SNAPSHOT if progress.match + 1 >= member.log.first_index:
            progress.become_probe()
            progress.become_replicate()
        case ReplicationState.SNAPSHOT:
            pass
        case ReplicationState.REPLICATE:
            progress.inflights.release_up_to(index)


def _retry_after_rejection(
    member: RaftMember, to: NodeId, progress: FollowerProgress, message: AppendEntriesResponse
) -> None:
    """Move a follower's next index back to where the logs may match, and send from there."""
    hint = message.hint or Position(Index(0), member.term)
    probable_match = member.log.find_probable_match(hint).index if hint.term else hint.index
    if progress.record_rejection(message.index, probable_match):
        if progress.state is ReplicationState.REPLICATE:
            progress.become_probe()
        send_append(member, to)


def _send_snapshot(member: RaftMember, to: NodeId, progress: FollowerProgress) -> bool:
    """Send the newest snapshot to a follower, and return whether it was sent.

    Only an active follower gets one, so that no snapshot is made in vain.
    """
    if not progress.active:
        return False
    snapshot = member.log.newest_snapshot
    progress.become_snapshot(snapshot.last.index)
    member.send(InstallSnapshot(member.me, to, member.term, snapshot))
    return True


def _find_membership_change_refusal(member: RaftMember, change: MembershipChange) -> str | None:
    """Return why ``change`` may not be appended, or None if it may.

    Only one change is made at a time, and only a change that the configuration allows (§4.1).
    """
    if member.last_membership_change > member.log.applied:
        return f"the change at {member.last_membership_change} is not applied yet"
    if change.enters_joint and not change.changes:
        return "a joint configuration needs at least one change"
    try:
        member.configuration.apply_change(change)
    except UserMistake as mistake:
        return str(mistake)
    return None


def _is_new_proposal(member: RaftMember, proposal: ProposedContent) -> bool:
    return not isinstance(proposal, Command) or member.sessions.find_command(proposal.id) is None
