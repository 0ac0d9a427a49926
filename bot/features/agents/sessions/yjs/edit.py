"""The form in which an accepted update is stored and spread, and how updates are split and erased."""

from collections.abc import Iterator, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant
from bot.features.agents.sessions.yjs.binary import BinaryReader, pack_values
from bot.features.agents.sessions.yjs.ranges import IdRangeSet
from bot.features.agents.sessions.yjs.update import (
    YjsInsertion,
    YjsUpdate,
    count_utf16_units,
    decode_update,
    encode_update,
)
from bot.record.session import YjsRangeErasure

SPLIT_AFTER_CHARACTERS = 12_000
"""The characters after which an update is split.

Twice as many, at 4 bytes each, are within ``MAX_GOSSIP_ITEM_BYTES``.
"""


class AcceptedEdit(Record, order=True):
    """An accepted Yjs update, with the time and the writer that the accepting replica saw."""

    at: Instant
    by: str
    update: bytes

    def to_bytes(self) -> bytes:
        return pack_values(self.at, self.by, self.update)


def unpack_edit(data: bytes) -> AcceptedEdit:
    reader = BinaryReader(data)
    return AcceptedEdit(Instant(reader.read_varint()), reader.read_string(), reader.read_block())


def split_update(update: YjsUpdate) -> Iterator[YjsUpdate]:
    """Split ``update`` into parts that are small enough for gossip to carry, in the same order."""
    piece = list[YjsInsertion]()
    size = 0
    for insertion in (part for whole in update.insertions for part in _split_insertion(whole)):
        piece.append(insertion)
        text = insertion.content if isinstance(insertion.content, str | None) else insertion.content.text
        size += len(text or "") + len(insertion.key or "") + 40
        if size >= SPLIT_AFTER_CHARACTERS:
            yield YjsUpdate(tuple(piece))
            piece = []
            size = 0
    deletions = update.deletions
    max_deletions = SPLIT_AFTER_CHARACTERS // 8
    if piece or deletions:
        yield YjsUpdate(tuple(piece), deletions[:max_deletions])
    for start in range(max_deletions, len(deletions), max_deletions):
        yield YjsUpdate((), deletions[start : start + max_deletions])


def _split_insertion(insertion: YjsInsertion) -> Iterator[YjsInsertion]:
    """Split an insertion of text into insertions of at most ``SPLIT_AFTER_CHARACTERS`` characters."""
    if not isinstance(insertion.content, str):
        yield insertion
        return
    clock = insertion.clock
    left = insertion.left
    for start in range(0, len(insertion.content), SPLIT_AFTER_CHARACTERS):
        text = insertion.content[start : start + SPLIT_AFTER_CHARACTERS]
        yield (part := replace(insertion, clock=clock, length=count_utf16_units(text), content=text, left=left))
        clock = part.end
        left = (insertion.client, part.end - 1)


class EditContentEraser:
    """A callable that removes the erased content from a packed edit.

    The ids of that content stay, so that concurrent or offline edits still merge.
    """

    def __init__(self, erasures: Sequence[YjsRangeErasure]) -> None:
        self._has_erasures = bool(erasures)
        self._note_ranges = IdRangeSet(
            (erasure.client, erasure.start, erasure.end) for erasure in erasures if not erasure.pad
        )
        self._pad_ranges = IdRangeSet(
            (erasure.client, erasure.start, erasure.end) for erasure in erasures if erasure.pad
        )

    def __call__(self, packed: bytes) -> bytes:
        if not self._has_erasures:
            return packed
        edit = unpack_edit(packed)
        update = decode_update(edit.update)
        remaining = tuple(part for insertion in update.insertions for part in self._erase_from_insertion(insertion))
        return replace(edit, update=encode_update(YjsUpdate(remaining, update.deletions))).to_bytes()

    def _erase_from_insertion(self, insertion: YjsInsertion) -> Iterator[YjsInsertion]:
        """Split ``insertion`` at the edges of the erasures, and yield its parts, the erased ones without
        their content.
        """
        ranges = self._pad_ranges if insertion.key is None else self._note_ranges
        for start, end, is_erased in ranges.split_by_membership(insertion.client, insertion.clock, insertion.end):
            part = insertion.slice_by_clock(start, end)
            yield replace(part, content=None) if is_erased else part
