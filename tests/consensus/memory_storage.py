"""In-memory Raft storage for tests and benchmarks that need no disk."""

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Term
from bot.consensus.raft.entry import Entry, HardState, Position, RaftSnapshot
from bot.consensus.raft.ready import PersistRequest
from bot.consensus.raft.storage import limit_entries_by_size


class MemoryStorage:
    """A Raft member's storage that is kept in memory and lost when the process ends."""

    def __init__(self, snapshot: RaftSnapshot = RaftSnapshot(), hard: HardState | None = None) -> None:
        last = snapshot.last
        self._hard = hard or HardState(last.term, None, last.index)
        self._snapshot = snapshot
        self._compacted_position = snapshot.last
        self._entries: list[Entry] = []

    def read_hard_state(self) -> HardState:
        return self._hard

    def read_snapshot(self) -> RaftSnapshot:
        return self._snapshot

    def get_first_index(self) -> Index:
        return Index(self._compacted_position.index + 1)

    def get_last_index(self) -> Index:
        return Index(self._compacted_position.index + len(self._entries))

    def find_term(self, index: Index) -> Term | None:
        if index == self._compacted_position.index:
            return self._compacted_position.term
        if self._compacted_position.index < index <= self.get_last_index():
            return self._entries[index - self._compacted_position.index - 1].term
        return None

    def read_entries(self, after: Index, upto: Index, size: int) -> tuple[Entry, ...]:
        start = after - self._compacted_position.index
        if start < 0:
            raise BrokenInvariant(f"entries after {after} are compacted up to {self._compacted_position.index}")
        return limit_entries_by_size(self._entries[start : upto - self._compacted_position.index], size)

    def write(self, wanted: PersistRequest) -> None:
        self._hard = wanted.hard or self._hard
        if wanted.snapshot is not None:
            self._snapshot, self._compacted_position = wanted.snapshot, wanted.snapshot.last
            self._entries = []
        if wanted.entries:
            del self._entries[wanted.entries[0].index - self._compacted_position.index - 1 :]
            self._entries += wanted.entries

    def save(self, snapshot: RaftSnapshot) -> None:
        """Store a newer snapshot without removing any entries."""
        self._snapshot = snapshot

    def compact(self, upto: Index) -> None:
        """Discard the entries up to ``upto``, which the snapshot must cover."""
        term = self.find_term(upto)
        if term is None or upto > self._snapshot.last.index:
            raise BrokenInvariant(f"{upto} is not there, or in no snapshot")
        del self._entries[: upto - self._compacted_position.index]
        self._compacted_position = Position(upto, term)
