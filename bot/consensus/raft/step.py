"""The Raft protocol as one table: what a member does with a message, depending on its role.

Most cases quote the paper.
"""

from typing import assert_never

from bot.basics.errors import BrokenInvariant
from bot.consensus.raft import election, following, leading, reading
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.messages import (
    NO_TERM,
    AppendEntries,
    AppendEntriesResponse,
    Forward,
    Heartbeat,
    HeartbeatResponse,
    InstallSnapshot,
    LeaderMessage,
    RaftMessage,
    ReadIndex,
    ReadIndexResponse,
    RequestVote,
    RequestVoteResponse,
    ResponseMessage,
    TimeoutNow,
    TransferLeadership,
)
from bot.consensus.raft.roles import RaftRole, RoleChangeReason


def handle_message(member: RaftMember, message: RaftMessage) -> None:
    """Handle one Raft message. It never waits, and leaves its results in the member's outgoing queues."""
    if isinstance(message, RequestVote | RequestVoteResponse):
        election.adopt_sender_commit_index(member, message)
    # a removed member must not end a term with its answer (§4.2.3)
    if message.source not in member.progress and isinstance(message, ResponseMessage):
        return
    if not _reconcile_term(member, message):
        return
    match member.role, message:
        # "grants its vote … if candidate's log is at least as up-to-date" (Fig. 3.1, RequestVote 2; §9.6 for pre)
        case _, RequestVote():
            election.handle_vote_request(member, message)
        # "If votes received from majority of servers: become leader" (Fig. 3.1, Candidates)
        case ((RaftRole.PRE_CANDIDATE | RaftRole.CANDIDATE), RequestVoteResponse(pre=pre)):
            if pre == (member.role is RaftRole.PRE_CANDIDATE):
                election.handle_vote_response(member, message)
        # "If AppendEntries RPC received from new leader: convert to follower" (Fig. 3.1, Candidates)
        case ((RaftRole.PRE_CANDIDATE | RaftRole.CANDIDATE), (AppendEntries() | Heartbeat() | InstallSnapshot())):
            member.become_follower(RoleChangeReason.LEADER_SEEN, message.term, message.source)
            _handle_leader_message(member, message)
        # "Respond to RPCs from candidates and leaders" (Fig. 3.1, Followers)
        case RaftRole.FOLLOWER, (AppendEntries() | Heartbeat() | InstallSnapshot()):
            following.record_leader_contact(member, message)
            _handle_leader_message(member, message)
        # "If successful: update nextIndex and matchIndex; if fails because of log inconsistency: decrement nextIndex
        # and retry" (Fig. 3.1, Leaders)
        case RaftRole.LEADER, AppendEntriesResponse():
            leading.handle_append_response(member, message)
        # "exchanges a round of heartbeats with a majority" (§6.4 3)
        case RaftRole.LEADER, HeartbeatResponse():
            leading.handle_heartbeat_response(member, message)
        # "If command received from client: append entry to local log" (Fig. 3.1, Leaders)
        case RaftRole.LEADER, Forward():
            leading.handle_proposals(member, message)
        # a follower passes proposals on to the leader (§6.2); without one it drops them
        case _, Forward():
            following.forward_proposals(member, message)
        # "saves its current commit index in readIndex" (§6.4 2)
        case RaftRole.LEADER, ReadIndex():
            reading.handle_read_index(member, message)
        # "followers … issue a request to the leader that just asks for readIndex" (§6.4)
        case _, ReadIndex():
            reading.forward_read_index(member, message)
        case _, ReadIndexResponse():
            reading.handle_read_index_response(member, message)
        # "prior leader stops accepting new client requests, … brings the target's log up to date" (§3.10 1, 2)
        case RaftRole.LEADER, TransferLeadership():
            leading.start_leadership_transfer(member, message)
        case RaftRole.FOLLOWER, TransferLeadership():
            following.forward_leadership_transfer(member, message)
        # "the target server … starts a new election" (§3.10 3)
        case RaftRole.FOLLOWER, TimeoutNow():
            election.handle_timeout_now(member)
        # Too late: an answer to a role that this member has left, or a request that it cannot pass on.
        case _, (RequestVoteResponse() | AppendEntriesResponse() | HeartbeatResponse()):
            pass
        case ((RaftRole.PRE_CANDIDATE | RaftRole.CANDIDATE), ReadIndex()):
            pass
        case _, (TransferLeadership() | TimeoutNow()):
            pass
        # Two leaders in one term, which must never happen (§3.4).
        case _, (AppendEntries() | Heartbeat() | InstallSnapshot()):
            raise BrokenInvariant(f"{message.source} and {member.me} lead term {member.term}")
        case _:
            assert_never(message)


def _handle_leader_message(member: RaftMember, message: LeaderMessage) -> None:
    match message:
        case AppendEntries():
            following.handle_append_entries(member, message)
        case Heartbeat():
            following.handle_heartbeat(member, message)
        case InstallSnapshot():
            following.handle_install_snapshot(member, message)


def _reconcile_term(member: RaftMember, message: RaftMessage) -> bool:
    """Compare the term of ``message`` with the member's, and return whether the message should be handled (§3.3).

    A message from an older term is not handled. A newer term makes the member a follower in that term, with
    two exceptions that leave its term unchanged. A request for a vote or a pre-vote is ignored during the
    leader's lease, unless it is part of a leadership transfer (§4.2.3). Any other pre-vote request, and a
    granted pre-vote, are handled, but concern a term that nobody is in yet (§9.6).
    """
    if message.term in (NO_TERM, member.term):
        return True
    if message.term < member.term:
        _notify_stale_sender(member, message)
        return False
    match message:
        # "does not … grant its vote" within the minimum election timeout of hearing from a current leader (§4.2.3)
        case RequestVote(transfer=False) if member.is_in_leader_lease:
            return False
        # a pre-vote request, and a yes to it, are about a term that nobody is in yet (§9.6)
        case RequestVote(pre=True) | RequestVoteResponse(pre=True, granted=True):
            return True
        case AppendEntries() | Heartbeat() | InstallSnapshot():
            member.become_follower(RoleChangeReason.NEWER_TERM, message.term, message.source)
        # "If RPC request or response contains term T > currentTerm: convert to follower" (Fig. 3.1, All Servers)
        case _:
            member.become_follower(RoleChangeReason.NEWER_TERM, message.term, None)
    return True


def _notify_stale_sender(member: RaftMember, message: RaftMessage) -> None:
    """Tell the sender of a message from an older term about the current term.

    A pre-vote raises no term, so without this both sides could be stuck forever.
    """
    me, sender, term = member.me, message.source, member.term
    match message:
        case Heartbeat() | AppendEntries():
            if member.options.check_quorum or member.options.pre_vote:
                member.send(AppendEntriesResponse(me, sender, term, member.log.committed))
        case RequestVote(pre=True):
            election.send_vote_response(member, message, term, granted=False)
        case _:
            pass
