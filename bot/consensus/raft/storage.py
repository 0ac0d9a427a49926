"""Defines what the Raft protocol reads from its disk. It never writes: the caller does that, as ``RaftReady`` says."""

from typing import Protocol

from bot.basics.vocabulary import Index, Term
from bot.consensus.raft.entry import Entry, HardState, RaftSnapshot


class RaftStorage(Protocol):
    """The log on disk: a snapshot, and the entries after it without a gap. Both may be empty."""

    def read_hard_state(self) -> HardState:
        """Return the term, vote and commit index that were last written."""

    def read_snapshot(self) -> RaftSnapshot:
        """Return the newest snapshot. It is sent to followers that are too far behind."""

    def get_first_index(self) -> Index:
        """Return the first index that is not compacted, whether or not it has an entry."""

    def get_last_index(self) -> Index:
        """Return the index of the last entry, or the snapshot's last index if there are no entries."""

    def find_term(self, index: Index) -> Term | None:
        """Return the term at ``index``, or None if that is neither in the log nor right before its first entry."""

    def read_entries(self, after: Index, upto: Index, size: int) -> tuple[Entry, ...]:
        """Return the entries with ``after < index <= upto``: as many as fit into ``size`` bytes, but at least one."""


def limit_entries_by_size(entries: list[Entry], max_bytes: int) -> tuple[Entry, ...]:
    """Return as many of the first ``entries`` as fit into ``max_bytes``, but at least one."""
    total_bytes = 0
    for count, entry in enumerate(entries):
        total_bytes += entry.size
        if total_bytes > max_bytes and count:
            return tuple(entries[:count])
    return tuple(entries)
