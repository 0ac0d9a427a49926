"""Handles linearizable reads: the leader answers after a majority confirms it, and a follower asks the leader
(§6.4).
"""

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import NO_TERM, Heartbeat, ReadId, ReadIndex, ReadIndexResponse
from bot.consensus.raft.ready import ReadReady


def handle_read_index(member: RaftMember, message: ReadIndex) -> None:
    """Start a linearizable read at the leader.

    The answer is the current commit index. It is given once a majority has answered a heartbeat that was sent
    after the request (§6.4).
    """
    if not _has_committed_in_current_term(member):
        member.reads.postponed.append((message.source, message.read))
    elif member.options.lease_reads:
        _answer_read(member, message.source, message.read, member.log.committed)
    else:
        read_number = member.reads.add(message.source, message.read, member.log.committed)
        _send_read_heartbeats(member, read_number)
        record_read_confirmation(member, read_number, member.me)


def record_read_confirmation(member: RaftMember, read_number: int, voter: NodeId) -> None:
    """Record that ``voter`` has confirmed the leader for a read, and answer the reads that a majority has confirmed."""
    for pending in member.reads.confirm(read_number, voter, member.configuration.voters):
        _answer_read(member, pending.asker, pending.read, pending.index)


def release_postponed_reads(member: RaftMember) -> None:
    """Start the reads that have waited for the leader to commit an entry of its term.

    Only then does the leader know everything that is committed (§6.4).
    """
    if member.reads.postponed and _has_committed_in_current_term(member):
        waiting, member.reads.postponed = member.reads.postponed, []
        for asker, read in waiting:
            handle_read_index(member, ReadIndex(asker, member.me, NO_TERM, read))


def forward_read_index(member: RaftMember, message: ReadIndex) -> None:
    """Pass a read on to the leader. Without a leader it is dropped, and the caller asks again."""
    if member.leader is not None:
        member.send(ReadIndex(message.source, member.leader, NO_TERM, message.read))


def handle_read_index_response(member: RaftMember, message: ReadIndexResponse) -> None:
    member.responses.append(ReadReady(message.read, message.index))


def _send_read_heartbeats(member: RaftMember, read_number: int) -> None:
    for node, progress in member.progress.items():
        if node != member.me:
            commit = min(progress.match, member.log.committed)
            member.send(Heartbeat(member.me, node, member.term, commit, read_number))


def _answer_read(member: RaftMember, asker: NodeId, read: ReadId, index: Index) -> None:
    if asker == member.me:
        member.responses.append(ReadReady(read, index))
    else:
        member.send(ReadIndexResponse(member.me, asker, member.term, read, index))


def _has_committed_in_current_term(member: RaftMember) -> bool:
    return member.log.find_term(member.log.committed) == member.term
