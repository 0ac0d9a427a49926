"""One entry of the log, as bytes: ``bot/log`` stores it without knowing what it means."""

from bot.frozen import dataclass
from bot.record.text import Text
from bot.vocabulary import Index, Instant, Term

ENTRY_LIMIT = 256 * 1024
"""Bytes of one entry's payload, at most."""
BATCH_LIMIT = 1024 * 1024
"""Bytes of the payloads of one batch, at most."""


@dataclass(frozen=True, slots=True)
class Proposal:
    """An entry to append to the log. ``key`` names its cause, by which all entries of a cause are found.

    ``term``: the term of the leader that made it. A group commits it in that term or not at all, since later it could
    undo the next leader's work.
    """

    kind: str
    key: str
    payload: bytes
    texts: tuple[Text, ...] = ()
    term: Term | None = None


@dataclass(frozen=True, slots=True)
class Entry:
    """A committed entry. Invariant: ``recorded_at`` never falls from one index to the next."""

    index: Index
    term: Term
    kind: str
    key: str
    payload: bytes
    recorded_at: Instant


@dataclass(frozen=True, slots=True)
class Committed:
    """An entry in commit order; ``first`` is false if its (kind, key) was committed before, within the retention."""

    entry: Entry
    first: bool

    def row(self) -> "EntryRow":
        one = self.entry
        return one.index, one.term, one.kind, one.key, one.payload, one.recorded_at, self.first


EntryRow = tuple[Index, Term, str, str, bytes, Instant, int]
"""The fields of an ``Entry``, then ``first``. A replay reads these, since two objects for each entry slow it down."""
