"""Reads and writes those Yjs updates (format 1) that a session may contain.

pycrdt merges updates, but cannot say who wrote which part of one, or take words out of it.
"""

import struct
from collections import defaultdict
from collections.abc import Iterator

from bot.basics.errors import UserMistake
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant
from bot.features.agents.sessions.yjs.binary import (
    DOUBLE_TAG,
    OBJECT_TAG,
    STRING_TAG,
    BinaryReader,
    Malformed,
    pack_values,
)
from bot.record.session import Note, NoteKind

NOTES_MAP_NAME = "notes"
PAD_TEXT_NAME = "pad"
MAX_UPDATE_PARTS = 200_000
"""The most insertions and deletions in one update."""
BAD_DOCUMENT_SHAPE_MESSAGE = "a session has the Y.Map `notes` and the Y.Text `pad`, without formats or nested types"
BAD_NOTE_SHAPE_MESSAGE = f"a note is {{by, kind, text, at: Date.now()}}; kind is one of {', '.join(NoteKind)}"
IMMUTABLE_NOTE_MESSAGE = "a note cannot be changed or deleted: add one with a new key, or erase it with ecos"
_CONTENT_DELETED = 1
_CONTENT_TEXT = 4
_CONTENT_VALUE = 8
_CLOCK_GAP = 10
_HAS_LEFT_FLAG = 128
_HAS_RIGHT_FLAG = 64
_HAS_KEY_FLAG = 32

YjsId = tuple[int, int]
"""A Yjs id: a client and one value of its clock. The clock counts the notes and UTF-16 units that the client
inserted.
"""
IdRange = tuple[int, int, int]
"""A range of Yjs ids: a client, and the start and the exclusive end of a range of its clock."""


class YjsInsertion(Record):
    """One insertion of a Yjs update: a note under ``key``, or text in the pad between ``left`` and ``right``."""

    client: int
    clock: int
    length: int
    content: Note | str | None
    """The note or the text, or ``None`` if it is deleted."""
    key: str | None = None
    left: YjsId | None = None
    right: YjsId | None = None

    @property
    def end(self) -> int:
        """The client's clock just after this insertion."""
        return self.clock + self.length

    @property
    def dependencies(self) -> list[YjsId]:
        """The ids that a document must have before this insertion."""
        previous_id = (self.client, self.clock - 1) if self.clock else None
        return [needed_id for needed_id in (previous_id, self.left, self.right) if needed_id]

    @property
    def low_surrogate_ids(self) -> list[YjsId]:
        """The ids of the second UTF-16 unit of each character that has two."""
        text = self.content
        if not isinstance(text, str) or len(text) == self.length:
            return []
        wide_offsets = (offset for offset, character in enumerate(text) if character > "\uffff")
        return [(self.client, self.clock + offset + wide_count) for wide_count, offset in enumerate(wide_offsets, 1)]

    def slice_by_clock(self, start: int, end: int) -> YjsInsertion:
        """Return the part of this insertion within a range of the clock. Half a surrogate pair becomes
        U+FFFD, as in Yjs.
        """
        if (start, end) == (self.clock, self.end):
            return self
        content = self.content
        if isinstance(content, str):
            encoded = content.encode("utf-16-le")[2 * (start - self.clock) : 2 * (end - self.clock)]
            content = encoded.decode("utf-16-le", "replace")
        left = self.left if start == self.clock else (self.client, start - 1)
        return replace(self, clock=start, length=end - start, content=content, left=left)


class YjsUpdate(Record):
    """A decoded Yjs update: its insertions, and the ranges of ids that it deletes."""

    insertions: tuple[YjsInsertion, ...] = ()
    deletions: tuple[IdRange, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.insertions or self.deletions)


def count_utf16_units(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode("utf-16-le")) // 2


def decode_update(data: bytes) -> YjsUpdate:
    """Decode a Yjs update. Raises UserMistake if it is malformed, too large, or of a shape that sessions do
    not allow.
    """
    reader = BinaryReader(data)
    remaining_parts = MAX_UPDATE_PARTS

    def read_repeat_range() -> range:
        """Read a count, charge it to the limit on parts, and return a range of that length."""
        nonlocal remaining_parts
        count = reader.read_varint()
        if (remaining_parts := remaining_parts - count) < 0:
            raise UserMistake(f"an update has at most {MAX_UPDATE_PARTS:,} insertions and deletions")
        return range(count)

    insertions = tuple(
        insertion for _ in read_repeat_range() for insertion in _read_client_insertions(reader, read_repeat_range())
    )
    deletions = []
    for _ in read_repeat_range():
        client = reader.read_varint()
        for _ in read_repeat_range():
            start = reader.read_varint()
            deletions.append((client, start, start + reader.read_varint()))
    return YjsUpdate(insertions, tuple(deletions))


def _read_client_insertions(reader: BinaryReader, repeats: range) -> Iterator[YjsInsertion]:
    """Read the insertions of one client from an update, skipping gaps in its clock."""
    client = reader.read_varint()
    clock = reader.read_varint()
    for _ in repeats:
        if (flags := reader.read_byte()) == _CLOCK_GAP:
            clock += reader.read_varint()
            continue
        insertion = _read_insertion(reader, flags, client, clock)
        if not insertion.length or insertion.end >= 2**31:
            raise Malformed
        clock = insertion.end
        yield insertion


def _read_insertion(reader: BinaryReader, flags: int, client: int, clock: int) -> YjsInsertion:
    content_type = flags & 31
    has_key = flags & _HAS_KEY_FLAG
    if content_type not in (_CONTENT_DELETED, _CONTENT_VALUE if has_key else _CONTENT_TEXT):
        raise UserMistake(BAD_DOCUMENT_SHAPE_MESSAGE)
    left = (reader.read_varint(), reader.read_varint()) if flags & _HAS_LEFT_FLAG else None
    right = (reader.read_varint(), reader.read_varint()) if flags & _HAS_RIGHT_FLAG else None
    if not (left or right) and (
        reader.read_varint() != 1 or reader.read_string() != (NOTES_MAP_NAME if has_key else PAD_TEXT_NAME)
    ):
        raise UserMistake(BAD_DOCUMENT_SHAPE_MESSAGE)
    if has_key:
        key = None if left or right else reader.read_string()
        if key is None or reader.read_varint() != 1:
            raise UserMistake(IMMUTABLE_NOTE_MESSAGE)
        return YjsInsertion(client, clock, 1, _read_note(reader, key) if content_type == _CONTENT_VALUE else None, key)
    text = reader.read_string() if content_type == _CONTENT_TEXT else None
    length = reader.read_varint() if text is None else count_utf16_units(text)
    return YjsInsertion(client=client, clock=clock, length=length, content=text, key=None, left=left, right=right)


def _read_note(reader: BinaryReader, key: str) -> Note:
    fields = {}
    has_four_fields = reader.read_byte() == OBJECT_TAG and reader.read_varint() == 4
    field_count = 4 if has_four_fields else 0
    for _ in range(field_count):
        name = reader.read_string()
        fields[name] = reader.read_scalar()
        if fields[name] is None:
            break
    match fields:
        case {"by": str(by), "kind": str(kind), "text": str(text), "at": int() | float() as at} if (
            kind in _NOTE_KINDS_BY_VALUE and 0 <= at < 2**53 and at == int(at)
        ):
            return Note(Instant(int(at)), key, by, _NOTE_KINDS_BY_VALUE[kind], text)
        case _:
            raise UserMistake(BAD_NOTE_SHAPE_MESSAGE)


_NOTE_KINDS_BY_VALUE = {note_kind.value: note_kind for note_kind in NoteKind}


def encode_update(update: YjsUpdate) -> bytes:
    """Encode ``update`` in Yjs's format 1. The insertions of each client must follow one another without a gap."""
    inserted = defaultdict(list)
    deleted = defaultdict(list)
    for insertion in update.insertions:
        inserted[insertion.client].append(insertion)
    for client, start, end in sorted(update.deletions):
        deleted[client].append(pack_values(start, end - start))
    chunks = [pack_values(len(inserted))]
    for client, client_insertions in sorted(inserted.items(), reverse=True):
        chunks += (
            pack_values(len(client_insertions), client, client_insertions[0].clock),
            *map(_encode_insertion, client_insertions),
        )
    chunks.append(pack_values(len(deleted)))
    for client, ranges in deleted.items():
        chunks += (pack_values(client, len(ranges)), *ranges)
    return b"".join(chunks)


def _encode_insertion(insertion: YjsInsertion) -> bytes:
    match insertion.content:
        case Note(at, _, by, kind, text):
            fields = ("by", STRING_TAG, by, "kind", STRING_TAG, kind, "text", STRING_TAG, text, "at", DOUBLE_TAG)
            content_type = _CONTENT_VALUE
            content = pack_values(1, OBJECT_TAG, 4, *fields) + struct.pack(">d", at)
        case str(text):
            content_type = _CONTENT_TEXT
            content = pack_values(text)
        case _:
            content_type = _CONTENT_DELETED
            content = pack_values(insertion.length)
    if insertion.key is not None:
        return pack_values(content_type | _HAS_KEY_FLAG, 1, NOTES_MAP_NAME, insertion.key) + content
    flags = content_type | (_HAS_LEFT_FLAG if insertion.left else 0) | (_HAS_RIGHT_FLAG if insertion.right else 0)
    return (
        bytes([flags])
        + (pack_values(*insertion.left or (), *insertion.right or ()) or pack_values(1, PAD_TEXT_NAME))
        + content
    )
