"""Defines the interface of a log that replicas agree on.

``solo`` implements it for one replica; ``raft``, ``etcd`` and ``pbft`` implement it for a group. Code that
uses it must not depend on which one it is.
"""

from collections.abc import AsyncIterator, Callable, Sequence
from enum import StrEnum
from typing import Protocol

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.record.entry import CommittedEntry, Proposal

TERM_STARTED = "term-started"
"""Kind of the protocol entry that starts a term; its key is the leader's id, its payload is empty."""


MEMBERSHIP_CHANGED = "membership-changed"
"""Kind of the protocol entry that changes the members of the group; its payload describes the change as text."""
PROTOCOL_KINDS = frozenset({TERM_STARTED, MEMBERSHIP_CHANGED})
"""The kinds of entries that the consensus engine writes itself. They cannot be proposed."""


class ReplicaRole(StrEnum):
    FOLLOWER = "follower"
    LEADER = "leader"
    STOPPED = "stopped"


class Fence(Record):
    """A fencing token, which states that ``replica`` led ``term``. A later term invalidates it."""

    term: Term
    replica: ReplicaId


class Receipt(Record):
    """The index and term at which a proposal is permanently in the log."""

    index: Index
    term: Term


class ReplicaStatus(Record):
    """The current condition of one replica."""

    replica: ReplicaId
    role: ReplicaRole
    term: Term
    leader: ReplicaId | None
    committed: Index
    """The index of the last committed entry."""
    last_recorded_at: Instant | None
    waiting: int
    """The number of proposals that have no answer yet."""
    fault: str | None
    """Why the replica stopped, or None."""


class LogGuarantees(Record):
    """The durability and fault tolerance that an implementation of the log guarantees."""

    durable: bool
    """Whether an acknowledged append survives a power loss."""
    replicas: int
    """How many replicas have stored an append when it is acknowledged."""
    tolerated_crashes: int
    """How many replicas may be down while appends still succeed."""
    byzantine: bool
    """Whether the log tolerates a replica that sends false messages."""


class Log(Protocol):
    """The interface of the log for code that only reads it and appends to it."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        """Commit ``batch`` in order, and return one receipt for each proposal. Only a change of leader may
        split the batch.

        The call returns when the batch is as durable as ``guarantees`` says. It raises a ``NotCommitted``
        (certainly not in the log) or ``OutcomeUnknown``. If the call is cancelled, the outcome is unknown
        too.
        """

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        """Yield all committed entries after the index ``after``, in order and in non-empty batches, waiting
        for new ones.

        The iterator ends when the log is closed, and raises ``Stopped`` when the log has failed.
        """

    async def confirm_leadership(self, fence: Fence) -> None:
        """Confirm with a majority that the leader named by ``fence`` still leads its term.

        Raises ``NotCommitted`` if it does not, or if this cannot be confirmed. Another leader may take over
        right after the call returns, so make only one request on the strength of it.
        """


class ConsensusLog(Log, Protocol):
    """The log with everything that a replica needs to take part in it. Call all methods from one asyncio loop."""

    @property
    def guarantees(self) -> LogGuarantees: ...

    async def claim_leadership(self) -> Fence:
        """Start a new term and become its leader. :data:`TERM_STARTED` is committed when this returns."""

    async def fetch_read_index(self) -> Index:
        """Return an index that covers every append that any replica acknowledged before this call began.

        Raises ``Stopped`` or ``NotCommitted`` if this replica cannot confirm that it still leads.
        """

    def get_status(self) -> ReplicaStatus:
        """Return this replica's role, term and progress."""

    async def close(self) -> None:
        """Commit the proposals that are waiting, and then accept nothing more. Closing twice is harmless."""


class Electorate(Record):
    """The voting and the non-voting members of a group."""

    voters: frozenset[ReplicaId] = frozenset()
    learners: frozenset[ReplicaId] = frozenset()
    """The members that receive the log, but do not vote."""


class ConsensusEngine(ConsensusLog, Protocol):
    """A log that several replicas share.

    The replicas elect a leader by themselves. Each of them may append, and may ask for a read index.
    """

    @property
    def fence(self) -> Fence | None:
        """This replica's fencing token while it leads, and otherwise None.

        It is set from the moment when :meth:`follow_entries` has the entry that starts the term.
        """

    @property
    def electorate(self) -> Electorate | None:
        """The voters and learners as of the committed log, or None if the replicas do not vote themselves."""

    def on_leadership_change(self, changed: Callable[[], None]) -> None:
        """Register ``changed``, which is called whenever :attr:`fence` has changed.

        The call comes before readers that follow the log get entries of a later term.
        """

    def transfer_leadership(self, to: ReplicaId) -> None:
        """Try once to make ``to`` the leader. Does nothing unless this replica leads."""

    def step_towards_voters(self, target_voters: frozenset[ReplicaId]) -> None:
        """Take the next step towards a group whose voters are ``target_voters``, if a step is safe now.

        It does nothing unless this replica leads. A new replica becomes a learner, and a voter once it has
        caught up.
        """
