"""Defines a log entry whose payload is still bytes. ``bot/log`` stores it without knowing what it means."""

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, Term
from bot.record.text import Text

MAX_ENTRY_BYTES = 512 * 1024
"""The maximum size of one entry's payload. ``/ecos merge`` for 200 pull requests takes more than half of it."""
MAX_BATCH_BYTES = 1024 * 1024
"""The maximum total size of the payloads of one batch."""


class Proposal(Record):
    """An entry that is to be appended to the log."""

    kind: str
    key: str
    """The name of the entry's cause, by which all entries of that cause are found."""
    payload: bytes
    texts: tuple[Text, ...] = ()
    term: Term | None = None
    """The term of the leader that made the proposal.

    A group commits it in that term or not at all, since later it could undo the next leader's work.
    """


class Entry(Record):
    """A committed log entry. Invariant: ``recorded_at`` never decreases from one index to the next."""

    index: Index
    term: Term
    kind: str
    key: str
    payload: bytes
    recorded_at: Instant


class CommittedEntry(Record):
    """A log entry as readers get it in commit order, with a flag that tells originals from duplicates."""

    entry: Entry
    first: bool
    """False if an entry with the same kind and key was committed before, within the retention period."""

    @staticmethod
    def from_row(row: EntryRow) -> CommittedEntry:
        index, term, kind, key, payload, recorded_at, first = row
        entry = Entry(index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=recorded_at)
        return CommittedEntry(entry, first == 1)

    def to_row(self) -> EntryRow:
        """Return the entry and ``first`` as one flat tuple."""
        entry = self.entry
        return (entry.index, entry.term, entry.kind, entry.key, entry.payload, entry.recorded_at, self.first)


EntryRow = tuple[Index, Term, str, str, bytes, Instant, int]
"""A tuple of the fields of an ``Entry``, followed by ``CommittedEntry.first``.

A replay reads these tuples, since creating two objects for each entry would slow it down.
"""
