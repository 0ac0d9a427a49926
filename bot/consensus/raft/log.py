"""One replica's Raft log: the entries on disk, and the tail that is not on disk yet.

The log must never cut committed entries, nor return uncommitted ones to be applied.
"""

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Term
from bot.consensus.raft.entry import Entry, Position, RaftSnapshot
from bot.consensus.raft.storage import RaftStorage, limit_entries_by_size

NO_ENTRIES: tuple[Entry, ...] = ()


class RaftLog:
    """A member's log, made of the entries on disk and a tail in memory, with its commit and apply indexes.

    It always holds that applied ≤ applying ≤ committed ≤ last_index. The tail follows the entries on disk, or
    replaces some of them.
    """

    def __init__(self, storage: RaftStorage, committed: Index) -> None:
        self._storage = storage
        self.committed = committed  # never decreases
        self.applied = storage.read_snapshot().last.index  # never decreases
        self.applying = self.applied  # the last entry that was handed out to be applied
        self.pending_snapshot: RaftSnapshot | None = None  # received, and not on disk yet
        self._tail: list[Entry] = []  # not known to be on disk
        self._tail_start = Index(storage.get_last_index() + 1)  # index of the tail's first entry
        self._first_unwritten = self._tail_start  # everything before it is on disk or being written

    @property
    def first_index(self) -> Index:
        if self.pending_snapshot is not None:
            return Index(self.pending_snapshot.last.index + 1)
        return self._storage.get_first_index()

    @property
    def last_index(self) -> Index:
        return Index(self._tail_start + len(self._tail) - 1)

    @property
    def newest_snapshot(self) -> RaftSnapshot:
        return self.pending_snapshot or self._storage.read_snapshot()

    @property
    def last_position(self) -> Position:
        return Position(self.last_index, self.require_term(self.last_index))

    @property
    def durable_index(self) -> Index:
        """The index of the last entry that is on disk and will not be replaced."""
        return Index(self._tail_start - 1)

    def find_term(self, index: Index) -> Term | None:
        """Return the term of the entry at ``index``, or None if that is compacted or beyond the end."""
        if index >= self._tail_start:
            offset = index - self._tail_start
            return self._tail[offset].term if offset < len(self._tail) else None
        if self.pending_snapshot is not None:
            last = self.pending_snapshot.last
            return last.term if index == last.index else None
        return self._storage.find_term(index)

    def require_term(self, index: Index) -> Term:
        """Return the term of the entry at ``index``. Raises ``BrokenInvariant`` if the log does not have it."""
        term = self.find_term(index)
        if term is None:
            raise BrokenInvariant(f"no entry {index} between {self.first_index} and {self.last_index}")
        return term

    def has_position(self, position: Position) -> bool:
        """Return whether the log has an entry with this index and term.

        By log matching, everything before that entry is then the same too (§3.5).
        """
        return self.find_term(position.index) == position.term

    def read_entries(self, after: Index, max_bytes: int, upto: Index | None = None) -> tuple[Entry, ...]:
        """Return the entries after ``after`` and up to ``upto``: as many as fit into ``max_bytes``, but at
        least one.
        """
        end = self.last_index if upto is None else upto
        if after >= end:
            return NO_ENTRIES
        start = self._tail_start - 1
        if after >= start:
            return limit_entries_by_size(self._tail[after - start : end - start], max_bytes)
        stored = self._storage.read_entries(after, min(end, Index(start)), max_bytes)
        if end <= start or stored[-1].index < start:
            return stored
        return limit_entries_by_size([*stored, *self._tail[: end - start]], max_bytes)

    def is_compacted(self, index: Index) -> bool:
        """Return whether the entries after ``index`` are no longer in the log."""
        return index + 1 < self.first_index or self.find_term(index) is None

    def append(self, entries: tuple[Entry, ...]) -> tuple[Entry, ...]:
        """Append ``entries``, remove the entries that they replace, and return the removed ones."""
        if not entries:
            return NO_ENTRIES
        start = entries[0].index
        if start <= self.committed:
            raise BrokenInvariant(f"entry {start} would cut what is committed up to {self.committed}")
        if start > self.last_index + 1:
            raise BrokenInvariant(f"entry {start} would leave a gap after {self.last_index}")
        removed = self.read_entries(Index(start - 1), 2**62)
        if start <= self._tail_start:
            self._tail, self._tail_start = list(entries), start
        else:
            del self._tail[start - self._tail_start :]
            self._tail += entries
        self._first_unwritten = min(self._first_unwritten, start)
        return removed

    def drop_known_prefix(self, entries: tuple[Entry, ...]) -> tuple[Entry, ...]:
        """Return those of ``entries`` that are not in the log, beginning with the first that differs (§3.5)."""
        for count, entry in enumerate(entries):
            if self.find_term(entry.index) != entry.term:
                return entries[count:]
        return NO_ENTRIES

    def find_probable_match(self, hint: Position) -> Position:
        """Return the last position up to ``hint.index`` whose term is at most ``hint.term``.

        This lets the search for a matching entry skip whole terms (§3.5).
        """
        index = min(hint.index, self.last_index)
        while (term := self.find_term(index)) is not None:
            if term <= hint.term:
                return Position(index, term)
            index = Index(index - 1)
        return Position(index, Term(0))

    def commit_to(self, index: Index) -> None:
        """Raise the commit index to ``index``, unless it is higher already."""
        if index > self.last_index:
            raise BrokenInvariant(f"{index} is said to be committed, the log ends at {self.last_index}")
        self.committed = max(self.committed, index)

    def restore(self, snapshot: RaftSnapshot) -> None:
        """Replace the whole log by ``snapshot``."""
        self.committed = snapshot.last.index
        self.pending_snapshot = snapshot
        self._tail = []
        self._tail_start = self._first_unwritten = Index(snapshot.last.index + 1)

    @property
    def has_entries_to_write(self) -> bool:
        return self._first_unwritten <= self.last_index

    @property
    def has_entries_to_apply(self) -> bool:
        return self.pending_snapshot is None and self.applying < self.committed

    def get_entries_to_write(self) -> tuple[Entry, ...]:
        return tuple(self._tail[self._first_unwritten - self._tail_start :])

    def mark_writing(self) -> None:
        """Record that all entries so far were handed out to be written."""
        self._first_unwritten = Index(self.last_index + 1)

    def mark_written(self, last: Position | None, snapshot: RaftSnapshot | None) -> None:
        """Record that ``snapshot`` and all entries up to ``last`` are on disk.

        Entries that were replaced meanwhile stay in the tail, since their term differs.
        """
        if snapshot is not None and snapshot == self.pending_snapshot:
            self.pending_snapshot = None
        if last is None or not self._tail or self.find_term(last.index) != last.term:
            return
        if last.index >= self._tail_start:
            del self._tail[: last.index - self._tail_start + 1]
            self._tail_start = Index(last.index + 1)
            self._first_unwritten = max(self._first_unwritten, self._tail_start)

    def get_entries_to_apply(self, max_bytes: int) -> tuple[Entry, ...]:
        return self.read_entries(self.applying, max_bytes, self.committed) if self.has_entries_to_apply else NO_ENTRIES

    def mark_applying(self, index: Index) -> None:
        """Record that the entries up to ``index`` were handed out to be applied."""
        self.applying = max(self.applying, index)

    def mark_applied(self, index: Index) -> None:
        if not self.applied <= index <= self.committed:
            raise BrokenInvariant(f"applied {index} is not in {self.applied}…{self.committed}")
        self.applied = index
        self.applying = max(self.applying, index)
