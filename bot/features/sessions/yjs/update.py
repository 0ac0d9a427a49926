"""Reads and writes those Yjs updates (format 1) that a session may contain.

pycrdt merges updates, but cannot say who wrote which part of one, or take words out of it.
"""

import struct
from collections import defaultdict
from collections.abc import Iterator

from bot.errors import UserMistake
from bot.features.sessions.yjs.binary import DOUBLE, OBJECT, STRING, Malformed, Reader, pack
from bot.frozen import dataclass, replace
from bot.record.session import Note, NoteKind
from bot.vocabulary import Instant

NOTES = "notes"
PAD = "pad"
MOST_PARTS = 200_000
"""The most insertions and deletions in one update."""
SHAPE = "a session has the Y.Map `notes` and the Y.Text `pad`, without formats or nested types"
NOTE_SHAPE = f"a note is {{by, kind, text, at: Date.now()}}; kind is one of {', '.join(NoteKind)}"
UNCHANGED = "a note cannot be changed or deleted: add one with a new key, or erase it with ecos"
_DELETED = 1
_TEXT = 4
_VALUE = 8
_GAP = 10
_LEFT = 128
_RIGHT = 64
_KEYED = 32

Id = tuple[int, int]
"""A client, and one value of its clock. The clock counts the notes and the UTF-16 units that the client inserted."""
Range = tuple[int, int, int]
"""A client, and a half-open range of its clock."""


@dataclass(frozen=True, slots=True)
class Insertion:
    """A note under ``key``, or text in the pad between ``left`` and ``right``. Without ``content``, it is deleted."""

    client: int
    clock: int
    length: int
    content: Note | str | None
    key: str | None = None
    left: Id | None = None
    right: Id | None = None

    @property
    def end(self) -> int:
        return self.clock + self.length

    @property
    def needs(self) -> list[Id]:
        """The ids that a document must have before this insertion."""
        before = (self.client, self.clock - 1) if self.clock else None
        return [one for one in (before, self.left, self.right) if one]

    @property
    def halves(self) -> list[Id]:
        """The second UTF-16 unit of each character that has two."""
        text = self.content
        if not isinstance(text, str) or len(text) == self.length:
            return []
        wide = (at for at, character in enumerate(text) if character > "\uffff")
        return [(self.client, self.clock + at + nth) for nth, at in enumerate(wide, 1)]

    def part(self, start: int, end: int) -> "Insertion":
        """The part in this clock range. Half a surrogate pair becomes U+FFFD, as in Yjs."""
        if (start, end) == (self.clock, self.end):
            return self
        content = self.content
        if isinstance(content, str):
            units = content.encode("utf-16-le")[2 * (start - self.clock) : 2 * (end - self.clock)]
            content = units.decode("utf-16-le", "replace")
        left = self.left if start == self.clock else (self.client, start - 1)
        return replace(self, clock=start, length=end - start, content=content, left=left)


@dataclass(frozen=True, slots=True)
class Update:
    insertions: tuple[Insertion, ...] = ()
    deletions: tuple[Range, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.insertions or self.deletions)


def units(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode("utf-16-le")) // 2


def decode(data: bytes) -> Update:
    """Raises UserMistake."""
    reader = Reader(data)
    left = MOST_PARTS

    def times() -> range:
        nonlocal left
        count = reader.number()
        if (left := left - count) < 0:
            raise UserMistake(f"an update has at most {MOST_PARTS:,} insertions and deletions")
        return range(count)

    insertions = tuple(one for _ in times() for one in _of_client(reader, times()))
    deletions = []
    for _ in times():
        client = reader.number()
        for _ in times():
            start = reader.number()
            deletions.append((client, start, start + reader.number()))
    return Update(insertions, tuple(deletions))


def _of_client(reader: Reader, times: range) -> Iterator[Insertion]:
    client = reader.number()
    clock = reader.number()
    for _ in times:
        if (flags := reader.byte()) == _GAP:
            clock += reader.number()
            continue
        one = _insertion(reader, flags, client, clock)
        if not one.length or one.end >= 2**31:
            raise Malformed
        clock = one.end
        yield one


def _insertion(reader: Reader, flags: int, client: int, clock: int) -> Insertion:
    sort = flags & 31
    keyed = flags & _KEYED
    if sort not in (_DELETED, _VALUE if keyed else _TEXT):
        raise UserMistake(SHAPE)
    left = (reader.number(), reader.number()) if flags & _LEFT else None
    right = (reader.number(), reader.number()) if flags & _RIGHT else None
    if not (left or right) and (
        reader.number() != 1 or reader.string() != (NOTES if keyed else PAD)
    ):
        raise UserMistake(SHAPE)
    if keyed:
        key = None if left or right else reader.string()
        if key is None or reader.number() != 1:
            raise UserMistake(UNCHANGED)
        return Insertion(client, clock, 1, _note(reader, key) if sort == _VALUE else None, key)
    text = reader.string() if sort == _TEXT else None
    length = reader.number() if text is None else units(text)
    return Insertion(
        client=client, clock=clock, length=length, content=text, key=None, left=left, right=right
    )


def _note(reader: Reader, key: str) -> Note:
    fields = {}
    has_four_fields = reader.byte() == OBJECT and reader.number() == 4
    field_count = 4 if has_four_fields else 0
    for _ in range(field_count):
        name = reader.string()
        fields[name] = reader.scalar()
        if fields[name] is None:
            break
    match fields:
        case {"by": str(by), "kind": str(kind), "text": str(text), "at": int() | float() as at} if (
            kind in _KINDS and 0 <= at < 2**53 and at == int(at)
        ):
            return Note(Instant(int(at)), key, by, _KINDS[kind], text)
        case _:
            raise UserMistake(NOTE_SHAPE)


_KINDS = {one.value: one for one in NoteKind}


def encode(update: Update) -> bytes:
    """The insertions of each client must follow one another without a gap."""
    inserted = defaultdict(list)
    deleted = defaultdict(list)
    for one in update.insertions:
        inserted[one.client].append(one)
    for client, start, end in sorted(update.deletions):
        deleted[client].append(pack(start, end - start))
    out = [pack(len(inserted))]
    for client, own in sorted(inserted.items(), reverse=True):
        out += (pack(len(own), client, own[0].clock), *map(_encoded, own))
    out.append(pack(len(deleted)))
    for client, ranges in deleted.items():
        out += (pack(client, len(ranges)), *ranges)
    return b"".join(out)


def _encoded(one: Insertion) -> bytes:
    match one.content:
        case Note(at, _, by, kind, text):
            fields = ("by", STRING, by, "kind", STRING, kind, "text", STRING, text, "at", DOUBLE)
            sort = _VALUE
            content = pack(1, OBJECT, 4, *fields) + struct.pack(">d", at)
        case str(text):
            sort = _TEXT
            content = pack(text)
        case _:
            sort = _DELETED
            content = pack(one.length)
    if one.key is not None:
        return pack(sort | _KEYED, 1, NOTES, one.key) + content
    flags = sort | (_LEFT if one.left else 0) | (_RIGHT if one.right else 0)
    return bytes([flags]) + (pack(*one.left or (), *one.right or ()) or pack(1, PAD)) + content
