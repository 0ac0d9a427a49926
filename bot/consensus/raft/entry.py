"""Entries of the log, and what a replica must keep on disk. The protocol does not read the commands' bytes."""

from collections.abc import Mapping

from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Configuration, MembershipChange
from bot.consensus.sent import Sent
from bot.frozen import dataclass, field
from bot.vocabulary import Index, Term

OVERHEAD = 64
"""Bytes that count for an entry besides its command."""


@dataclass(frozen=True, slots=True, order=True)
class CommandId(Sent):
    """Identifies one proposal permanently, however often it is sent: the ``number``-th since ``origin`` started.

    ``incarnation`` counts the starts of ``origin``. It is on disk before the first proposal is sent.
    """

    origin: NodeId
    incarnation: int
    number: int


@dataclass(frozen=True, slots=True)
class Command(Sent):
    """A proposal. Its incarnation will not send those with a number below ``settled`` again (§6.3)."""

    id: CommandId
    settled: int
    data: bytes


@dataclass(frozen=True, slots=True)
class Opening(Sent):
    """The empty entry with which a leader starts its term, so that earlier entries can be committed (§3.6.2)."""

    leader: NodeId


Content = Command | MembershipChange | Opening


@dataclass(frozen=True, slots=True)
class Position(Sent):
    """Index and term of an entry, to compare two logs (§3.6.1): the later term wins, then the longer log."""

    index: Index
    term: Term

    def up_to_date_with(self, other: "Position") -> bool:
        return (self.term, self.index) >= (other.term, other.index)


@dataclass(frozen=True, slots=True)
class Entry(Sent):
    """``stamp`` is the clock of the leader that appended it; the protocol never reads it."""

    index: Index
    term: Term
    content: Content
    stamp: int = 0

    @property
    def size(self) -> int:
        return OVERHEAD + (len(self.content.data) if isinstance(self.content, Command) else 0)


@dataclass(frozen=True, slots=True)
class HardState:
    """What a replica has promised its peers (§3.3). ``commit`` may be behind on disk, since peers send it again."""

    term: Term = Term(0)
    vote: NodeId | None = None
    commit: Index = Index(0)

    def needs_sync(self, before: "HardState") -> bool:
        return (self.term, self.vote) != (before.term, before.vote)


@dataclass(frozen=True, slots=True)
class Session:
    """Those proposals of an incarnation that are in the log and may be sent again; ``placed`` maps number to index."""

    incarnation: int = 0
    settled: int = 0
    placed: Mapping[int, Index] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The state as of ``last``, in place of the entries up to it (§5). It includes who votes."""

    last: Position = Position(Index(0), Term(0))
    configuration: Configuration = Configuration()
    sessions: Mapping[NodeId, Session] = field(default_factory=dict)
    data: bytes = b""
