"""Defines the interface of a log on one disk. ``ledger`` implements it with SQLite, and ``memory`` without a disk.

Slots are appended and then committed. Uncommitted slots can be cut off again, committed ones never.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Protocol

from bot.basics.errors import BrokenInvariant
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, ReplicaId, StateHash, Term, TextId
from bot.record.entry import CommittedEntry, Entry, EntryRow
from bot.record.text import Place, Text

START_INDEX = Index(0)
"""The index before the first entry."""
NO_TERM = Term(0)

DEDUPLICATION_WINDOW_MS = 35 * 24 * 3600 * 1000
"""How long a committed (kind, key) is remembered, measured by the log's own times.

An entry is ``first`` unless an entry of the same kind and key, itself ``first``, was recorded less than this
before it. This applies only to kinds in ``once_kinds``; others are always ``first``. The value is set at
commit, stored with the entry, and part of the hash chain.
"""
MAX_SNAPSHOTS = 3
ENTRIES_PER_PAGE = 256
"""The number of entries that are read at once."""

ErasedTextFinder = Callable[[Entry], Iterable[TextId]]
"""A function that returns the texts to delete when an entry is committed. This package never reads payloads itself."""


def find_no_erased_texts(_: Entry) -> tuple[TextId, ...]:
    """Return no texts for any entry. It is the default ``ErasedTextFinder``."""
    return ()


class LogSlot(Record):
    """A log entry that has been appended, but may not be committed yet."""

    index: Index
    term: Term
    kind: str
    key: str
    payload: bytes
    stamped_at: Instant
    """The time on the leader's clock. The commit derives ``recorded_at`` from it."""
    texts: tuple[Text, ...] = ()
    mark: bytes = b""
    """What the consensus engine needs to know about the entry after a restart. It is opaque here."""


class Vote(Record):
    """The persistent consensus state of this replica: what it has promised its peers."""

    term: Term = NO_TERM
    """The latest term that this replica knows. It never decreases."""
    candidate: ReplicaId | None = None
    member: ReplicaId | None = None
    """The member of ``group`` that owns this disk."""
    starts: int = 0
    """How often that member has started on this disk. It never decreases."""
    group: str | None = None
    checkpoint: bytes = b""
    """What the consensus engine needs to start without reading the whole log. It is opaque here."""


class Change(Record):
    """One atomic write to the log, applied in this order: vote, cut, append, commit."""

    vote: Vote | None = None
    cut_after: Index | None = None
    """If set, the uncommitted slots after this index are deleted."""
    slots: Sequence[LogSlot] = ()
    commit_to: Index | None = None
    """If set, the slots up to this index are committed."""
    sync: bool = True
    """Whether the write is synced to the disk. If not, a power loss before the next synced write may undo it.

    A write is always synced if it erases a text or commits a change of membership, since a removed member may
    be gone by then.
    """
    records: Sequence[tuple[str, int, bytes | None]] = ()
    """What PBFT keeps beside the entries, each with its kind and number. A value of ``None`` deletes a record."""


class CommittedHead(Record):
    """Describes the last committed entry. Before the first one, it has index 0, 32 zero bytes as its hash,
    and no time.
    """

    index: Index = START_INDEX
    hash: bytes = bytes(32)
    recorded_at: Instant | None = None


class LogTip(Record):
    """The index and term of the last slot, committed or not. Both are 0 before the first slot."""

    index: Index = START_INDEX
    term: Term = NO_TERM


class StoredSnapshot(Record):
    """The state folded up to ``index``. Only the same ``fold_version`` can read the blob."""

    index: Index
    fold_version: int
    state_hash: StateHash
    blob: bytes


class LogCheck(Record):
    """The result of verifying a log."""

    checked: int
    """The number of entries that were found to be correct."""
    bad: Index | None = None
    """The first index with an error, if there is one."""
    reason: str | None = None

    @property
    def is_valid(self) -> bool:
        """Whether the verification found no error."""
        return self.reason is None


class HistoryReader(Protocol):
    """Reads the committed log. Its methods are safe to call from any thread."""

    def get_head(self) -> CommittedHead:
        """Return the index, hash and time of the last committed entry."""

    def read_page(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[CommittedEntry, ...]:
        """Return the next committed entries after the index ``after``, or none at the end of the log.

        A page has at most ``limit`` entries, and about a megabyte of payloads.
        """

    def read(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[CommittedEntry]:
        """Iterate over the committed entries after the index ``after``, reading them page by page."""

    def read_rows(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[EntryRow]:
        """Iterate over the same entries as :meth:`read`, as plain tuples."""

    def get_entry(self, index: Index) -> CommittedEntry | None:
        """Return the committed entry at ``index``, or None."""

    def find_entries_by_key(self, key: str) -> tuple[CommittedEntry, ...]:
        """Return every committed entry with this key, of any kind, in order. Together they are the history of
        one cause.
        """

    def find_index_at_time(self, instant: Instant) -> Index:
        """Return the index of the last entry that was recorded at or before ``instant``, or 0 if there is none."""

    def get_text(self, text_id: TextId) -> str | None:
        """Return the content of a stored text, or None if it was erased or never stored."""

    def get_texts(self, ids: Iterable[TextId]) -> dict[TextId, str]:
        """Return the contents of those texts among ``ids`` that still exist, by id."""

    def find_texts_at_place(self, place: Place, upto: Index, limit: int) -> tuple[TextId, ...]:
        """Return the ids of the texts of ``place`` that were stored with an entry up to the index ``upto``.

        There are at most ``limit`` of them, in any order.
        """

    def find_stored_comments(self, item: IssueId) -> frozenset[CommentId]:
        """Return the ids of the comments on ``item`` of which a text is stored."""

    def search_texts(self, words: Sequence[str], after: Index, upto: Index) -> tuple[tuple[TextId, Index], ...]:
        """Return the id and the entry index of each text that contains one of ``words``, in the order of the log.

        The search ignores case for A to Z. It covers the texts that were stored with an entry after ``after``
        and up to ``upto``.
        """

    def get_latest_snapshot(self, fold_version: int) -> StoredSnapshot | None:
        """Return the newest snapshot that was made with ``fold_version``, or None."""

    def verify(self) -> LogCheck:
        """Check the order, hashes and times of all entries, and the digests of all texts."""

    def export(self, write: Callable[[bytes], object]) -> int:
        """Write the committed log as JSON lines, the same bytes each time; returns the number of lines."""


class History(HistoryReader, Protocol):
    """Reads and writes the log on one disk. Only one thread may write."""

    @property
    def is_durable(self) -> bool:
        """Whether what is written survives the end of the process."""

    def get_vote(self) -> Vote:
        """Return the stored consensus state of this replica."""

    def get_tip(self) -> LogTip:
        """Return the index and term of the last slot, committed or not."""

    def slots(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[LogSlot, ...]:
        """Return the slots after the index ``after``, committed or not, with the texts that were stored with them.

        There may be fewer than ``limit`` if they have more than a megabyte.
        """

    def read_records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        """Return up to ``limit`` PBFT records of ``kind`` whose number is above ``after``, in order."""

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        """Make ``change`` durable, all of it or nothing, and return the entries that it committed, in order.

        Texts that a committed entry erases are deleted permanently, with their salts; the hash chain stays
        valid. An invalid change raises ``BrokenInvariant``, and nothing is written. If the disk fails,
        ``NotCommitted`` or ``OutcomeUnknown`` is raised, and no further change is accepted.
        """

    def save_snapshot(self, snapshot: StoredSnapshot) -> None:
        """Store ``snapshot``, and delete all but the newest :data:`MAX_SNAPSHOTS` snapshots."""

    def close(self) -> None: ...


def validate_write(change: Change, head: CommittedHead, tip: LogTip, vote: Vote) -> None:
    """Raise ``BrokenInvariant`` if ``change`` does not fit the log.

    The term and the number of starts must not fall, and slots must be appended without gaps. A cut or a
    commit must lie between the last committed entry and the last slot.
    """
    if change.vote is not None and change.vote.term < vote.term:
        raise BrokenInvariant(f"term falls from {vote.term} to {change.vote.term}")
    if change.vote is not None and change.vote.starts < vote.starts:
        raise BrokenInvariant(f"starts fall from {vote.starts} to {change.vote.starts}")
    last_index = tip.index
    if change.cut_after is not None:
        if not head.index <= change.cut_after <= last_index:
            raise BrokenInvariant(f"cut after {change.cut_after}: {head.index} is committed, {last_index} is the last")
        last_index = change.cut_after
    for slot in change.slots:
        if slot.index != last_index + 1:
            raise BrokenInvariant(f"slot {slot.index} appended after {last_index}")
        last_index = slot.index
    if change.commit_to is not None and not head.index <= change.commit_to <= last_index:
        raise BrokenInvariant(f"commit to {change.commit_to}: {head.index} is committed, {last_index} is the last")
