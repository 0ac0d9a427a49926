"""A journal that drops entries that a snapshot covers, so that members that lag need it. Production's keeps all.

The state of a snapshot is the committed history itself. Each disk keeps it whole for the checks, but the member must
not read an entry before ``Kept.first``.
"""

from collections.abc import Iterator, Sequence
from copy import replace
from struct import Struct

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Instant, Term
from bot.cluster.frame import decode_proposal, encode_proposal
from bot.cluster.raft.journal import RaftJournal
from bot.consensus.raft.entry import Entry, RaftSnapshot
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.ready import PersistRequest
from bot.lab.simulation.disk import Disk, Keeping, Kept
from bot.lab.simulation.options import Compaction
from bot.log.history import Change, LogSlot
from bot.record.entry import Proposal

_HEAD = Struct(">QQQII")


class Compacting(RaftJournal):
    """See ``RaftJournal``. ``disk.kept`` has the snapshot without the history."""

    def __init__(self, disk: Disk, founders: Configuration) -> None:
        super().__init__(disk, founders)
        self._disk = disk

    def read_snapshot(self) -> RaftSnapshot:
        kept = self._disk.kept
        if kept is None:
            return super().read_snapshot()
        upto = kept.snapshot.last.index
        return replace(kept.snapshot, data=packed(self._disk.slots(Index(0), upto)))

    def get_first_index(self) -> Index:
        kept = self._disk.kept
        return super().get_first_index() if kept is None else kept.first

    def find_term(self, index: Index) -> Term | None:
        return None if index + 1 < self.get_first_index() else super().find_term(index)

    def read_entries(self, after: Index, upto: Index, size: int) -> tuple[Entry, ...]:
        if after + 1 < self.get_first_index():
            raise BrokenInvariant(f"entries after {after} are forgotten up to {self.get_first_index()}")
        return super().read_entries(after, upto, size)

    def build_history_change(self, persist: PersistRequest) -> Change:
        """A snapshot from the leader replaces everything that is not committed here."""
        snapshot = persist.snapshot
        if snapshot is None:
            return super().build_history_change(persist)
        head = self._disk.get_head().index
        rest = super().build_history_change(replace(persist, snapshot=None))
        last = snapshot.last.index
        slots = [slot for slot in unpacked(snapshot.data) if slot.index > head]
        return Keeping(
            vote=rest.vote,
            cut_after=head if head < self.get_last_index() else None,
            slots=[*slots, *rest.slots],
            commit_to=max(last, rest.commit_to or last),
            kept=Kept(replace(snapshot, data=b""), Index(last + 1)),
        )

    def update_cache(self, persist: PersistRequest) -> None:
        if persist.snapshot is not None:
            self._cache.clear()
            self._page, self._term_starts = [], self._read_term_starts()
        super().update_cache(persist)

    def is_due(self, applied: Index, compaction: Compaction) -> bool:
        """Whether to take a snapshot: only of what would be on disk after a crash."""
        kept = self._disk.kept
        covered = 0 if kept is None else kept.snapshot.last.index
        enough = 0 < compaction.every <= applied - covered
        return enough and not self._disk.unsynced

    def compact(self, snapshot: RaftSnapshot, compaction: Compaction) -> None:
        first = Index(max(self.get_first_index(), snapshot.last.index - compaction.margin + 1))
        self._disk.kept = Kept(snapshot, first)


def packed(slots: Sequence[LogSlot]) -> bytes:
    """Encode a history as the state of a snapshot."""
    return b"".join(_packed(slot) for slot in slots)


def unpacked(data: bytes) -> Iterator[LogSlot]:
    """The inverse of :func:`packed`."""
    at = 0
    while at < len(data):
        index, term, stamp, mark, encoded = _HEAD.unpack_from(data, at)
        at += _HEAD.size
        one = decode_proposal(data[at + mark : at + mark + encoded])
        yield LogSlot(
            Index(index), Term(term), one.kind, one.key, one.payload, Instant(stamp), one.texts, data[at : at + mark]
        )
        at += mark + encoded


def _packed(slot: LogSlot) -> bytes:
    data = encode_proposal(Proposal(slot.kind, slot.key, slot.payload, slot.texts))
    sizes = (len(slot.mark), len(data))
    return _HEAD.pack(slot.index, slot.term, slot.stamped_at, *sizes) + slot.mark + data
