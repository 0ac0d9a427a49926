"""An accepted update as it is stored and spread: with the time and the writer that a replica saw."""

from collections.abc import Iterator, Sequence

from bot.features.sessions.yjs.binary import Reader, pack
from bot.features.sessions.yjs.ranges import Ranges
from bot.features.sessions.yjs.update import Insertion, Update, decode, encode, units
from bot.frozen import dataclass, replace
from bot.record.session import Erasure
from bot.vocabulary import Instant

PIECE = 12_000
"""Characters after which an update is split. Twice as many, at 4 bytes each, are within gossip's ``ITEM_LIMIT``."""


@dataclass(frozen=True, slots=True, order=True)
class Edit:
    at: Instant
    by: str
    update: bytes

    def packed(self) -> bytes:
        return pack(self.at, self.by, self.update)


def unpacked(data: bytes) -> Edit:
    reader = Reader(data)
    return Edit(Instant(reader.number()), reader.string(), reader.block())


def pieces(update: Update) -> Iterator[Update]:
    """``update`` in parts that gossip can carry, in the same order."""
    piece = list[Insertion]()
    size = 0
    for one in (part for whole in update.insertions for part in _parts(whole)):
        piece.append(one)
        words = one.content if isinstance(one.content, str | None) else one.content.text
        size += len(words or "") + len(one.key or "") + 40
        if size >= PIECE:
            yield Update(tuple(piece))
            piece = []
            size = 0
    deletions = update.deletions
    most = PIECE // 8
    if piece or deletions:
        yield Update(tuple(piece), deletions[:most])
    for start in range(most, len(deletions), most):
        yield Update((), deletions[start : start + most])


def _parts(one: Insertion) -> Iterator[Insertion]:
    if not isinstance(one.content, str):
        yield one
        return
    clock = one.clock
    left = one.left
    for start in range(0, len(one.content), PIECE):
        text = one.content[start : start + PIECE]
        yield (part := replace(one, clock=clock, length=units(text), content=text, left=left))
        clock = part.end
        left = (one.client, part.end - 1)


class Eraser:
    """Removes the content from edits. Their ids stay, so that concurrent or offline edits still merge."""

    def __init__(self, erasures: Sequence[Erasure]) -> None:
        self._any = bool(erasures)
        self._notes = Ranges((one.client, one.start, one.end) for one in erasures if not one.pad)
        self._pad = Ranges((one.client, one.start, one.end) for one in erasures if one.pad)

    def __call__(self, packed: bytes) -> bytes:
        if not self._any:
            return packed
        edit = unpacked(packed)
        update = decode(edit.update)
        left = tuple(part for one in update.insertions for part in self._erased(one))
        return replace(edit, update=encode(Update(left, update.deletions))).packed()

    def _erased(self, one: Insertion) -> Iterator[Insertion]:
        ranges = self._pad if one.key is None else self._notes
        for start, end, erased in ranges.split(one.client, one.clock, one.end):
            part = one.part(start, end)
            yield replace(part, content=None) if erased else part
