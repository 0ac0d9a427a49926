"""The interface of a log on one disk; ``ledger`` implements it with SQLite, ``memory`` without a disk.

Slots are appended and then committed. Uncommitted slots can be cut off again, committed ones never.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Protocol

from bot.errors import BrokenInvariant
from bot.frozen import dataclass
from bot.record.entry import CommittedEntry, Entry, EntryRow
from bot.record.text import Place, Text
from bot.vocabulary import CommentId, Index, Instant, IssueId, ReplicaId, StateHash, Term, TextId

START = Index(0)
"""Before the first entry."""
NO_TERM = Term(0)

RETENTION = 35 * 24 * 3600 * 1000
"""Milliseconds for which a committed (kind, key) is remembered, measured by the log's own times.

An entry is ``first`` unless an entry of the same kind and key, itself ``first``, was recorded
less than this before it. This applies only to kinds in ``once_kinds``; others are always ``first``.
The value is set at commit, stored with the entry, and part of the hash chain.
"""
SNAPSHOTS_KEPT = 3
PAGE = 256
"""Entries read at once."""

Erases = Callable[[Entry], Iterable[TextId]]
"""Returns the texts that are deleted when an entry is committed. This package never reads the payload itself."""


def erases_nothing(_: Entry) -> tuple[TextId, ...]:
    return ()


@dataclass(frozen=True, slots=True)
class Slot:
    """An entry that may not be committed yet. ``stamped_at`` is the leader's clock; commit sets ``recorded_at``.

    ``mark``: what the consensus engine needs to know about the entry after a restart; it is opaque here.
    """

    index: Index
    term: Term
    kind: str
    key: str
    payload: bytes
    stamped_at: Instant
    texts: tuple[Text, ...] = ()
    mark: bytes = b""


@dataclass(frozen=True, slots=True)
class Vote:
    """What this replica has promised its peers. ``term`` and ``starts`` never decrease.

    ``member``: the member of ``group`` that owns this disk; ``starts``: how often it has started on it.
    ``checkpoint``: what the agreement needs to start without reading the whole log; it is opaque here.
    """

    term: Term = NO_TERM
    candidate: ReplicaId | None = None
    member: ReplicaId | None = None
    starts: int = 0
    group: str | None = None
    checkpoint: bytes = b""


@dataclass(frozen=True, slots=True)
class Change:
    """One atomic write, applied in this order: vote, cut, append, commit.

    Without ``sync``, a power loss before the next synced write may undo it, unless it erases a text or commits a
    change of membership: a removed member may be gone by then.

    ``records``: what PBFT keeps beside the entries, each with kind and number; ``None`` deletes one.
    """

    vote: Vote | None = None
    cut_after: Index | None = None
    slots: Sequence[Slot] = ()
    commit_to: Index | None = None
    sync: bool = True
    records: Sequence[tuple[str, int, bytes | None]] = ()


@dataclass(frozen=True, slots=True)
class Head:
    """The last committed entry. Before the first one: index 0, 32 zero bytes, no time."""

    index: Index = START
    hash: bytes = bytes(32)
    recorded_at: Instant | None = None


@dataclass(frozen=True, slots=True)
class Tip:
    """The last slot, committed or not. Before the first one: 0 and 0."""

    index: Index = START
    term: Term = NO_TERM


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The state folded up to ``index``. Only the same ``fold_version`` can read the blob."""

    index: Index
    fold_version: int
    state_hash: StateHash
    blob: bytes


@dataclass(frozen=True, slots=True)
class LogCheck:
    """The result of checking a log. ``bad`` is the first index with an error."""

    checked: int
    bad: Index | None = None
    reason: str | None = None

    @property
    def holds(self) -> bool:
        return self.reason is None


class Reading(Protocol):
    """Reads the committed log. Safe from any thread."""

    def head(self) -> Head: ...

    def page(self, after: Index, limit: int = PAGE) -> tuple[CommittedEntry, ...]:
        """The next committed entries after ``after``; empty at the head.

        At most ``limit``, and about a megabyte of payloads.
        """

    def read(self, after: Index = START, limit: int | None = None) -> Iterator[CommittedEntry]:
        """All committed entries after ``after``, page by page."""

    def rows(self, after: Index = START, limit: int | None = None) -> Iterator[EntryRow]:
        """The same as :meth:`read`, as tuples."""

    def entry(self, index: Index) -> CommittedEntry | None: ...

    def by_key(self, key: str) -> tuple[CommittedEntry, ...]:
        """Every committed entry with this key, of any kind, in order: the history of one cause."""

    def at(self, instant: Instant) -> Index:
        """The last index recorded at or before ``instant``; 0 when there is none."""

    def text(self, text_id: TextId) -> str | None:
        """None if it was erased or never stored."""

    def texts(self, ids: Iterable[TextId]) -> dict[TextId, str]:
        """Those of ``ids`` that still exist."""

    def texts_at(self, place: Place, upto: Index, limit: int) -> tuple[TextId, ...]:
        """Texts of ``place`` that were stored with an entry up to ``upto``; at most ``limit``, in any order."""

    def comments_at(self, item: IssueId) -> frozenset[CommentId]:
        """The comments of ``item`` of which a text is stored."""

    def texts_with(
        self, words: Sequence[str], after: Index, upto: Index
    ) -> tuple[tuple[TextId, Index], ...]:
        """Texts that contain one of ``words`` (case-insensitive for A to Z) and were stored with an entry after
        ``after`` and up to ``upto``: in the order of the log, each with the index of its entry.
        """

    def latest_snapshot(self, fold_version: int) -> Snapshot | None: ...

    def verify(self) -> LogCheck:
        """Check order, hashes, times and text digests of everything."""

    def export(self, write: Callable[[bytes], object]) -> int:
        """Write the committed log as JSON lines, the same bytes each time; returns the number of lines."""


class History(Reading, Protocol):
    """Writes the log. Only one thread may write."""

    @property
    def durable(self) -> bool: ...

    def vote(self) -> Vote: ...

    def tip(self) -> Tip: ...

    def slots(self, after: Index, limit: int = PAGE) -> tuple[Slot, ...]:
        """Slots after ``after``, committed or not, with the texts that were stored with them.

        There may be fewer than ``limit`` if they have more than a megabyte.
        """

    def records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        """The records of ``kind`` with a number above ``after``, in order."""

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        """Make ``change`` durable, all of it or nothing; returns what it committed, in order.

        Texts that a committed entry erases are deleted permanently, with their salts; the hash chain stays valid.
        Raises ``BrokenInvariant`` for an invalid change (nothing is written then), and
        ``NotCommitted`` or ``OutcomeUnknown`` if the disk fails; no further change is accepted then.
        """

    def save_snapshot(self, snapshot: Snapshot) -> None:
        """Store it, and delete all but the newest :data:`SNAPSHOTS_KEPT`."""

    def close(self) -> None: ...


def check(change: Change, head: Head, tip: Tip, vote: Vote) -> None:
    """Raise ``BrokenInvariant`` if ``change`` does not fit the log: see the messages below."""
    if change.vote is not None and change.vote.term < vote.term:
        raise BrokenInvariant(f"term falls from {vote.term} to {change.vote.term}")
    if change.vote is not None and change.vote.starts < vote.starts:
        raise BrokenInvariant(f"starts fall from {vote.starts} to {change.vote.starts}")
    last = tip.index
    if change.cut_after is not None:
        if not head.index <= change.cut_after <= last:
            raise BrokenInvariant(
                f"cut after {change.cut_after}: {head.index} is committed, {last} is the last"
            )
        last = change.cut_after
    for slot in change.slots:
        if slot.index != last + 1:
            raise BrokenInvariant(f"slot {slot.index} appended after {last}")
        last = slot.index
    if change.commit_to is not None and not head.index <= change.commit_to <= last:
        raise BrokenInvariant(
            f"commit to {change.commit_to}: {head.index} is committed, {last} is the last"
        )
