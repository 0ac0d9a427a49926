"""What the caller must do for the protocol, in the order in which it must be done."""

from bot.consensus.quorum import NodeId
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.entry import Content, Entry, HardState, Snapshot
from bot.consensus.raft.messages import Peer, ReadId
from bot.frozen import dataclass, field
from bot.vocabulary import Index


@dataclass(frozen=True, slots=True)
class Persist:
    """One atomic write: the promise, ``snapshot`` instead of the log, ``entries`` instead of those from their index on.

    ``sync`` is false if none of it was promised to anybody, so that it may be lost.
    """

    hard: HardState | None = None
    snapshot: Snapshot | None = None
    entries: tuple[Entry, ...] = ()
    sync: bool = False

    def __bool__(self) -> bool:
        return bool(self.hard or self.snapshot or self.entries)


@dataclass(frozen=True, slots=True)
class Outlook:
    """The leader, as far as this member knows, and the member's own role."""

    leader: NodeId | None
    role: Role


@dataclass(frozen=True, slots=True)
class ReadReady:
    """A read at ``index`` or later sees everything that anybody had seen when the read was requested (§6.4)."""

    read: ReadId
    index: Index


@dataclass(frozen=True, slots=True)
class Dropped:
    """This try did not reach the log: no leader is known, or it accepts nothing at the moment. Try again."""

    contents: tuple[Content, ...]
    reason: str


@dataclass(frozen=True, slots=True)
class Ready:
    """Do, in this order: send ``early``; persist; send ``late``; apply; answer. Then call ``advance``.

    ``early`` may be sent during the write: it promises nothing that is not on disk (§10.2.1). ``late`` must not be
    sent, and the effects of ``apply`` must not be visible, before the write is done.
    """

    outlook: Outlook | None = None
    early: tuple[Peer, ...] = ()
    persist: Persist = field(default_factory=Persist)
    late: tuple[Peer, ...] = ()
    apply: tuple[Entry, ...] = ()
    respond: tuple[ReadReady | Dropped, ...] = ()
