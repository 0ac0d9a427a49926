"""Describes what the caller must do for the Raft protocol, in the order in which it must be done."""

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Entry, EntryContent, HardState, RaftSnapshot
from bot.consensus.raft.messages import RaftMessage, ReadId
from bot.consensus.raft.roles import RaftRole


class PersistRequest(Record):
    """The data that the caller must write to disk in one atomic step."""

    hard: HardState | None = None
    """The new term, vote and commit index, if they have changed."""
    snapshot: RaftSnapshot | None = None
    """A snapshot that replaces the log."""
    entries: tuple[Entry, ...] = ()
    """Entries that replace the stored ones from their first index on."""
    sync: bool = False
    """False if none of the data was promised to anybody, so that it may be lost."""

    def __bool__(self) -> bool:
        return bool(self.hard or self.snapshot or self.entries)


class SoftState(Record):
    """The member's own role, and the leader as far as this member knows."""

    leader: NodeId | None
    role: RaftRole


class ReadReady(Record):
    """The response that a linearizable read may proceed.

    A read at ``index`` or later sees everything that anybody had seen when the read was requested (§6.4).
    """

    read: ReadId
    index: Index


class ProposalsDropped(Record):
    """The response that proposals did not reach the log in this try, and should be tried again.

    Either no leader is known, or the leader accepts nothing at the moment.
    """

    contents: tuple[EntryContent, ...]
    reason: str


class RaftReady(Record):
    """The work that the caller must carry out for a Raft member.

    In this order, the caller sends ``early``, writes ``persist``, sends ``late``, applies ``apply`` and
    delivers ``respond``. Then it calls ``advance``.
    """

    outlook: SoftState | None = None
    """The new leader and role, if either has changed."""
    early: tuple[RaftMessage, ...] = ()
    """Messages that may be sent during the write, since they promise nothing that is not on disk (§10.2.1)."""
    persist: PersistRequest = field(default_factory=PersistRequest)
    late: tuple[RaftMessage, ...] = ()
    """Messages that must not be sent before the write is done."""
    apply: tuple[Entry, ...] = ()
    """Committed entries to apply. Their effects must not be visible before the write is done."""
    respond: tuple[ReadReady | ProposalsDropped, ...] = ()
