"""The entries of the Raft log, and the state that a replica must keep on disk.

The protocol does not read the bytes of the commands.
"""

from collections.abc import Mapping

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Configuration, MembershipChange
from bot.consensus.sent import Sent

ENTRY_OVERHEAD_BYTES = 64
"""The bytes that are counted for an entry in addition to its command."""


class CommandId(Sent, order=True):
    """Identifies one proposal permanently, however often it is sent."""

    origin: NodeId
    incarnation: int
    """Counts the starts of ``origin``. It is on disk before the first proposal is sent."""
    number: int
    """The number of the proposal since ``origin`` started."""


class Command(Sent):
    """A proposal as the log stores it: opaque data with an id by which duplicates are recognized."""

    id: CommandId
    settled: int
    """The same incarnation will not send proposals with a number below this one again (§6.3)."""
    data: bytes


class Opening(Sent):
    """The empty entry with which a leader starts its term, so that earlier entries can be committed (§3.6.2)."""

    leader: NodeId


EntryContent = Command | MembershipChange | Opening


class Position(Sent):
    """The index and term of an entry, by which two logs are compared (§3.6.1).

    The later term wins, and after that the longer log.
    """

    index: Index
    term: Term

    def is_up_to_date_with(self, other: Position) -> bool:
        """Return whether a log that ends here is at least as up to date as one that ends at ``other``."""
        return (self.term, self.index) >= (other.term, other.index)


class Entry(Sent):
    """One entry of the Raft log."""

    index: Index
    term: Term
    content: EntryContent
    stamp: int = 0
    """The clock of the leader that appended the entry. The protocol never reads it."""

    @property
    def size(self) -> int:
        return ENTRY_OVERHEAD_BYTES + (len(self.content.data) if isinstance(self.content, Command) else 0)


class HardState(Record):
    """The term, vote and commit index that a replica keeps on disk, as its promise to its peers (§3.3)."""

    term: Term = Term(0)
    vote: NodeId | None = None
    commit: Index = Index(0)
    """The commit index. It may be behind on disk, since peers send it again."""

    def needs_sync(self, before: HardState) -> bool:
        """Return whether the term or the vote differs from ``before``, so that the write must be synced."""
        return (self.term, self.vote) != (before.term, before.vote)


class ProposerSession(Record):
    """The proposals of one incarnation of a member that are in the log and may be sent again."""

    incarnation: int = 0
    settled: int = 0
    placed: Mapping[int, Index] = field(default_factory=dict)
    """Maps the number of each such proposal to its index in the log."""


class RaftSnapshot(Record):
    """The state as of the position ``last``, which replaces the entries up to it (§5). It includes who votes."""

    last: Position = Position(Index(0), Term(0))
    configuration: Configuration = Configuration()
    sessions: Mapping[NodeId, ProposerSession] = field(default_factory=dict)
    data: bytes = b""
