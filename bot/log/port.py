"""The interface of an agreed log. ``solo`` implements it for one replica; ``raft``, ``etcd`` and ``pbft`` for a group.

Code that uses it must not depend on which one it is.
"""

from collections.abc import AsyncIterator, Callable, Sequence
from enum import StrEnum
from typing import Protocol

from bot.frozen import dataclass
from bot.record.entry import CommittedEntry, Proposal
from bot.vocabulary import Index, Instant, ReplicaId, Term

TERM_STARTED = "term-started"
"""Kind of the protocol entry that starts a term; its key is the leader's id, its payload is empty."""


MEMBERSHIP_CHANGED = "membership-changed"
"""Kind of the protocol entry that changes the members of the group; its payload describes the change as text."""
PROTOCOL_KINDS = frozenset({TERM_STARTED, MEMBERSHIP_CHANGED})
"""Written by the consensus engine itself; they cannot be proposed."""


class Role(StrEnum):
    FOLLOWER = "follower"
    LEADER = "leader"
    STOPPED = "stopped"


@dataclass(frozen=True, slots=True)
class Fence:
    """A fencing token: ``replica`` led ``term``. A later term invalidates it."""

    term: Term
    replica: ReplicaId


@dataclass(frozen=True, slots=True)
class Receipt:
    """Where a proposal is in the log, permanently."""

    index: Index
    term: Term


@dataclass(frozen=True, slots=True)
class Status:
    """The current condition of one replica. ``waiting``: unanswered proposals; ``fault``: why it stopped."""

    replica: ReplicaId
    role: Role
    term: Term
    leader: ReplicaId | None
    committed: Index
    last_recorded_at: Instant | None
    waiting: int
    fault: str | None


@dataclass(frozen=True, slots=True)
class Guarantees:
    """What an implementation guarantees.

    ``durable``: an answered append survives power loss. ``replicas``: how many have stored it by then.
    ``tolerated_crashes``: how many may be down while appends still succeed.
    ``byzantine``: whether it tolerates a replica that sends false messages.
    """

    durable: bool
    replicas: int
    tolerated_crashes: int
    byzantine: bool


class Log(Protocol):
    """The log, for code that reads and appends."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        """Commit ``batch`` in order; returns one receipt for each proposal. Only a change of leader may split it.

        Returns when the batch is as durable as ``guarantees`` says. Raises a ``NotCommitted`` (certainly
        not in the log) or ``OutcomeUnknown``. If the call is cancelled, the outcome is unknown too.
        """

    def tail(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        """All committed entries after ``after``, in order, in non-empty runs; waits for more.

        Ends when the log is closed; raises ``Stopped`` when it has failed.
        """

    async def confirm(self, fence: Fence) -> None:
        """Return if the term of ``fence`` still leads, as confirmed by a majority.

        Raises ``NotCommitted`` if it does not, or if this cannot be confirmed. Another leader may take over right
        after the call returns, so make only one request on the strength of it.
        """


class Agreement(Log, Protocol):
    """The log, with everything that a replica needs to take part. Call all methods from one asyncio loop."""

    @property
    def guarantees(self) -> Guarantees: ...

    async def claim(self) -> Fence:
        """Start a new term and lead it; :data:`TERM_STARTED` is committed when this returns."""

    async def barrier(self) -> Index:
        """An index that covers every append answered on any replica before this call began.

        Raises ``Stopped`` or ``NotCommitted`` if this replica cannot confirm that it still leads.
        """

    def status(self) -> Status: ...

    async def close(self) -> None:
        """Commit what is waiting, then accept nothing more. Closing twice is harmless."""


@dataclass(frozen=True, slots=True)
class Electorate:
    """``learners`` get the log, and do not vote."""

    voters: frozenset[ReplicaId] = frozenset()
    learners: frozenset[ReplicaId] = frozenset()


class Engine(Agreement, Protocol):
    """An agreement of several replicas. They elect a leader by themselves; each may append and ask for a barrier."""

    @property
    def fence(self) -> Fence | None:
        """Set while this replica leads, from when the start of its term is in :meth:`tail`."""

    @property
    def electorate(self) -> Electorate | None:
        """As of the committed log. ``None`` if the replicas do not vote themselves."""

    def on_lead(self, changed: Callable[[], None]) -> None:
        """``changed`` is called whenever :attr:`fence` has changed, before entries of a later term are in the tail."""

    def hand_over(self, to: ReplicaId) -> None:
        """Try once to make ``to`` the leader. Does nothing unless this replica leads."""

    def steer(self, wanted: frozenset[ReplicaId]) -> None:
        """Take the next step, if one is safe now, towards these voters. Does nothing unless this replica leads.

        A new replica becomes a learner, and a voter once it has caught up.
        """
