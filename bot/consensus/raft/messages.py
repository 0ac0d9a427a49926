"""The messages between Raft members. Each contains the term of its sender."""

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, Entry, Position, RaftSnapshot
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.sent import Sent

NO_TERM = Term(0)
"""The term of messages that are valid in any term, such as a proposal on its way to the leader."""
START_POSITION = Position(Index(0), Term(0))
"""The position before the first entry. As a commit position, it says that nothing is known to be committed."""


class ReadId(Sent, order=True):
    """Identifies one linearizable read, as ``CommandId`` identifies a command."""

    origin: NodeId
    incarnation: int
    number: int


class Message(Sent):
    """The fields that all Raft messages share."""

    source: NodeId
    target: NodeId
    term: Term


class RequestVote(Message):
    """A candidate's request for a vote or a pre-vote."""

    last: Position
    """The position of the candidate's last entry."""
    pre: bool = False
    """Whether this only asks if the receiver would vote for the sender in ``term``."""
    transfer: bool = False
    """Whether the leader itself asked for this election."""
    commit: Position = START_POSITION
    """How far the sender's log is committed, whatever the term. The response has the same field."""


class RequestVoteResponse(Message):
    granted: bool
    pre: bool = False
    commit: Position = START_POSITION


class AppendEntries(Message):
    """The leader's request to append ``entries`` after the position ``previous``, with its commit index."""

    previous: Position
    entries: tuple[Entry, ...]
    commit: Index


class AppendEntriesResponse(Message):
    """A follower's acknowledgement or rejection of the leader's entries."""

    index: Index
    """The last entry that the log now shares with the leader's, or in a rejection the ``previous`` that it lacks."""
    hint: Position | None = None
    """A position that may match. It is set only in a rejection."""

    @property
    def is_rejection(self) -> bool:
        return self.hint is not None


class Heartbeat(Message):
    """The leader's regular sign of life, with the commit index."""

    commit: Index
    read: int | None = None
    """If set, the response confirms the leader for the read with this number and for all earlier reads."""


class HeartbeatResponse(Message):
    read: int | None = None


class InstallSnapshot(Message):
    snapshot: RaftSnapshot


class Forward(Message):
    """Proposals on their way to the leader, which appends them next to each other."""

    contents: tuple[Command | MembershipChange, ...]


class ReadIndex(Message):
    """A request to the leader for an index at which a read is linearizable (§6.4)."""

    read: ReadId


class ReadIndexResponse(Message):
    read: ReadId
    index: Index


class TransferLeadership(Message):
    """A request to the current leader that the member ``to`` becomes the leader."""

    to: NodeId


class TimeoutNow(Message):
    """The leader tells its successor to start an election at once (§3.10)."""


RaftMessage = (
    RequestVote
    | RequestVoteResponse
    | AppendEntries
    | AppendEntriesResponse
    | Heartbeat
    | HeartbeatResponse
    | InstallSnapshot
    | Forward
    | ReadIndex
    | ReadIndexResponse
    | TransferLeadership
    | TimeoutNow
)

LeaderMessage = AppendEntries | Heartbeat | InstallSnapshot
ResponseMessage = AppendEntriesResponse | HeartbeatResponse | RequestVoteResponse
DurableResponse = AppendEntriesResponse | RequestVoteResponse
"""The responses that make a promise. They are sent only once the promised data is on disk."""
