"""A simulated disk: changes that were not synced may be lost in a crash, and synced ones may be damaged.

A change is there as a whole or not at all, and never without those before it.
"""

from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Term
from bot.consensus.raft.entry import RaftSnapshot
from bot.log.errors import NotCommitted, OutcomeUnknown
from bot.log.history import Change, LogSlot, Vote
from bot.log.memory import MemoryHistory
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.payload import Received


class Failure(StrEnum):
    """What is wrong with a disk until the next start."""

    SYNC = "a sync fails"
    FULL = "no room is left"


_ONCE = (codec.get_kind_name(Received),)


class Kept(Record):
    """A snapshot without its data, which is the history; the member's entries begin with ``first``."""

    snapshot: RaftSnapshot
    first: Index


class Keeping(Change):
    """A change that also stores another snapshot."""

    kept: Kept | None = None


class _Undo(Record):
    """The state before one change: ``cut`` came after ``kept`` slots, and ``settled`` of them were committed.

    ``records``: the old values of those that it wrote.
    """

    vote: Vote
    kept: int
    cut: tuple[LogSlot, ...]
    settled: int
    kept_snapshot: Kept | None
    records: dict[tuple[str, int], bytes | None]


class Disk(MemoryHistory):
    """Reads return what was written, synced or not, as with an operating system.

    ``failure``: what fails next. After a failure nothing is written until the next start.
    """

    def __init__(self) -> None:
        super().__init__(_ONCE, codec.list_erased_texts)
        self.failure: Failure | None = None
        self.kept: Kept | None = None
        self._unsynced: list[_Undo] = []

    @property
    def unsynced(self) -> int:
        """How many changes a crash may lose."""
        return len(self._unsynced)

    @property
    def synced(self) -> Index:
        """The last entry that would be here after a crash, unchanged."""
        return Index(min((before.kept for before in self._unsynced), default=len(self._slots)))

    def promised(self) -> Vote:
        """The vote that would be here after a crash."""
        return self._unsynced[0].vote if self._unsynced else self._vote

    def after_crash(self, kind: str, number: int) -> bytes | None:
        """The record that would be here after a crash."""
        for before in self._unsynced:
            if (kind, number) in before.records:
                return before.records[kind, number]
        return self._record(kind, number)

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        if self.failure is Failure.FULL:
            raise NotCommitted(self.failure)
        kept = len(self._slots) if change.cut_after is None else change.cut_after
        cut = tuple(self._slots[kept:])
        records = {(kind, number): self._record(kind, number) for kind, number, _ in change.records}
        before = _Undo(self._vote, kept, cut, len(self._hashed_entries), self.kept, records)
        committed = super().write(change)
        if isinstance(change, Keeping):
            self.kept = change.kept
        self._unsynced.append(before)
        return committed

    def sync(self) -> None:
        if self.failure is Failure.SYNC:
            raise OutcomeUnknown(self.failure)
        self._unsynced.clear()

    def crash(self, kept: int) -> None:
        """Lose power: the first ``kept`` unsynced changes stay, the others are undone."""
        for before in reversed(self._unsynced[kept:]):
            self._vote, self.kept = before.vote, before.kept_snapshot
            self._slots[before.kept :] = before.cut
            del self._hashed_entries[before.settled :]
            for (kind, number), value in before.records.items():
                self._store_record(kind, number, value)
        if self._unsynced[kept:]:
            self._derive()
        self._unsynced.clear()

    def has_entry(self, index: Index, term: Term) -> bool:
        """Whether this entry would be here after a crash."""
        return index <= self.synced and self._slots[index - 1].term == term

    def _record(self, kind: str, number: int) -> bytes | None:
        return self._records.get(kind, {}).get(number)

    def _derive(self) -> None:
        """Rebuild the indexes from the slots."""
        self._first_times, self._texts = {}, {}
        for slot in self._slots:
            for text in slot.texts:
                self._texts.setdefault(text.id, (text, slot.index))
        for committed, _ in self._hashed_entries:
            if committed.first:
                entry = committed.entry
                self._first_times[entry.kind, entry.key] = entry.recorded_at
            for name in codec.list_erased_texts(committed.entry):
                self._texts.pop(name, None)

    def rot(self, index: Index) -> None:
        """Damage a committed entry, so that its hash does not match."""
        committed, digest = self._hashed_entries[index - 1]
        entry = replace(committed.entry, payload=committed.entry.payload + b"?")
        self._hashed_entries[index - 1] = replace(committed, entry=entry), digest
