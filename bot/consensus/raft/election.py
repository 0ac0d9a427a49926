"""Raft elections: a member first asks whether it would win (pre-vote), and then asks for votes (§3.4, §9.6)."""

from bot.basics.vocabulary import Term
from bot.consensus.quorum import VoteResult
from bot.consensus.raft.entry import Opening
from bot.consensus.raft.leading import append_contents, broadcast_append
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import RequestVote, RequestVoteResponse
from bot.consensus.raft.progress import ReplicationState
from bot.consensus.raft.roles import RaftRole, RoleChangeReason


def start_election(member: RaftMember) -> None:
    """Start an election, unless this member leads, may not lead, or does not know yet who votes (§4.1)."""
    if member.role is RaftRole.LEADER or not _can_campaign(member):
        return
    member.change_role(RoleChangeReason.TIMEOUT)
    member.reset_for_term(member.term)
    if member.options.pre_vote:
        _request_votes(member, Term(member.term + 1), pre=True)
    else:  # only when transcripts of etcd/raft are replayed
        member.change_role(RoleChangeReason.PRE_WON)
        _start_campaign(member)


def handle_timeout_now(member: RaftMember) -> None:
    """Start an election at once, because the leader asked this member to succeed it.

    There is no pre-vote, and the voters ignore their leases (§3.10).
    """
    if _can_campaign(member):
        member.change_role(RoleChangeReason.ASKED)
        _start_campaign(member, transfer=True)


def handle_vote_request(member: RaftMember, message: RequestVote) -> None:
    """Grant or refuse a vote or a pre-vote.

    A member grants one vote per term, and only to a member whose log has everything that is committed
    (§3.6.1).
    """
    is_uncommitted = member.vote is None and member.leader is None
    may_vote = member.vote == message.source or is_uncommitted or (message.pre and message.term > member.term)
    granted = may_vote and message.last.is_up_to_date_with(member.log.last_position)
    if granted and not message.pre:
        member.election_elapsed = 0
        member.vote = message.source
    send_vote_response(member, message, message.term if granted else member.term, granted=granted)


def send_vote_response(member: RaftMember, message: RequestVote, term: Term, *, granted: bool) -> None:
    commit = member.get_position(member.log.committed)
    member.send(RequestVoteResponse(member.me, message.source, term, granted, message.pre, commit))


def adopt_sender_commit_index(member: RaftMember, message: RequestVote | RequestVoteResponse) -> None:
    """Commit what the sender of a vote message says is committed, whatever the message's term (log matching, §3.5).

    A leader that was removed may be the only member that knows of a commit. It does not ask for votes, and if
    its log is longer, it refuses those who do. A member gives up its campaign if it learns of a membership
    change (§4.1).
    """
    log, commit = member.log, message.commit
    if member.role is RaftRole.LEADER or commit.index <= log.committed or not log.has_position(commit):
        return
    log.commit_to(commit.index)
    if member.role is not RaftRole.FOLLOWER and _has_unapplied_membership_change(member):
        member.become_follower(RoleChangeReason.CHANGED, member.term, None)


def handle_vote_response(member: RaftMember, message: RequestVoteResponse) -> None:
    """Count a vote. A majority of yes wins the pre-vote or the election, and a majority of no makes a follower.

    Only the first answer of each voter counts (§3.4).
    """
    member.votes.setdefault(message.source, message.granted)
    match member.configuration.voters.tally_votes(member.votes):
        case VoteResult.WON if member.role is RaftRole.PRE_CANDIDATE:
            member.change_role(RoleChangeReason.PRE_WON)
            _start_campaign(member)
        case VoteResult.WON:
            _become_leader(member)
        case VoteResult.LOST:
            member.become_follower(RoleChangeReason.LOST, member.term, None)
        case VoteResult.PENDING:
            pass


def _can_campaign(member: RaftMember) -> bool:
    return member.is_promotable and not _has_unapplied_membership_change(member)


def _has_unapplied_membership_change(member: RaftMember) -> bool:
    """Return whether a membership change is committed but not applied yet."""
    unapplied = member.log.read_entries(member.log.applied, 2**62, member.log.committed)
    return any(isinstance(entry.content, MembershipChange) for entry in unapplied)


def _start_campaign(member: RaftMember, *, transfer: bool = False) -> None:
    """Begin the next term, vote for this member itself, and ask the others for their votes."""
    member.reset_for_term(Term(member.term + 1))
    member.vote = member.me
    _request_votes(member, member.term, transfer=transfer)


def _request_votes(member: RaftMember, term: Term, *, pre: bool = False, transfer: bool = False) -> None:
    """Ask every voter for its vote or pre-vote in ``term``.

    The member's own vote counts once it is on disk, like any other.
    """
    last, commit = member.log.last_position, member.get_position(member.log.committed)
    for voter in sorted(member.configuration.voters.voters):
        if voter == member.me:
            member.send(RequestVoteResponse(member.me, member.me, term, granted=True, pre=pre))
        else:
            member.send(RequestVote(member.me, voter, term, last, pre, transfer, commit))


def _become_leader(member: RaftMember) -> None:
    """Make this member the leader, and append and send the opening entry of its term.

    The opening entry lets the leader commit the entries of earlier terms (§3.6.2).
    """
    member.change_role(RoleChangeReason.WON)
    member.reset_for_term(member.term)
    member.leader = member.me
    own_progress = member.progress[member.me]
    own_progress.state, own_progress.active = ReplicationState.REPLICATE, True
    member.last_membership_change = member.log.last_index
    append_contents(member, (Opening(member.me),))
    broadcast_append(member)
