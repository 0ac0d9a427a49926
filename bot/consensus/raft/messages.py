"""The messages between members. Each contains the term of its sender."""

from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, Entry, Position, Snapshot
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.sent import Sent
from bot.frozen import dataclass
from bot.vocabulary import Index, Term

NO_TERM = Term(0)
"""For messages that are valid in any term, such as a proposal on its way to the leader."""
NOWHERE = Position(Index(0), Term(0))
"""The position before the first entry: nothing is known to be committed."""


@dataclass(frozen=True, slots=True, order=True)
class ReadId(Sent):
    """Identifies one linearizable read, as ``CommandId`` identifies a command."""

    origin: NodeId
    incarnation: int
    number: int


@dataclass(frozen=True, slots=True)
class Message(Sent):
    source: NodeId
    target: NodeId
    term: Term


@dataclass(frozen=True, slots=True)
class RequestVote(Message):
    """``pre``: would you vote for me in ``term``? ``transfer``: the leader itself asked for this election.

    ``commit``: how far the sender's log is committed, whatever the term; the same in the response.
    """

    last: Position
    pre: bool = False
    transfer: bool = False
    commit: Position = NOWHERE


@dataclass(frozen=True, slots=True)
class RequestVoteResponse(Message):
    granted: bool
    pre: bool = False
    commit: Position = NOWHERE


@dataclass(frozen=True, slots=True)
class AppendEntries(Message):
    previous: Position
    entries: tuple[Entry, ...]
    commit: Index


@dataclass(frozen=True, slots=True)
class AppendEntriesResponse(Message):
    """``index``: the last entry that the log now shares with the leader's, or the ``previous`` that it does not have.

    ``hint`` is set only in the second case, the rejection: a position that may match.
    """

    index: Index
    hint: Position | None = None

    @property
    def rejected(self) -> bool:
        return self.hint is not None


@dataclass(frozen=True, slots=True)
class Heartbeat(Message):
    """``read``: the answer confirms the leader for the read with this number and all earlier ones."""

    commit: Index
    read: int | None = None


@dataclass(frozen=True, slots=True)
class HeartbeatResponse(Message):
    read: int | None = None


@dataclass(frozen=True, slots=True)
class InstallSnapshot(Message):
    snapshot: Snapshot


@dataclass(frozen=True, slots=True)
class Forward(Message):
    """Proposals on their way to the leader, to be appended next to each other."""

    contents: tuple[Command | MembershipChange, ...]


@dataclass(frozen=True, slots=True)
class ReadIndex(Message):
    read: ReadId


@dataclass(frozen=True, slots=True)
class ReadIndexResponse(Message):
    read: ReadId
    index: Index


@dataclass(frozen=True, slots=True)
class TransferLeadership(Message):
    """A request that ``to`` becomes the leader, sent to the present one."""

    to: NodeId


@dataclass(frozen=True, slots=True)
class TimeoutNow(Message):
    """The leader tells its successor to start an election at once (§3.10)."""


Peer = (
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

FROM_LEADER = AppendEntries | Heartbeat | InstallSnapshot
ANSWERS = AppendEntriesResponse | HeartbeatResponse | RequestVoteResponse
ANSWERS_OF_THE_DISK = AppendEntriesResponse | RequestVoteResponse
"""Promises: they are sent once the promised data is on disk."""
