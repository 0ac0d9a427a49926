"""Writers with a pycrdt document each, who send their updates to documents of ecos without a network."""

from random import Random
from typing import Any

from pycrdt import Doc, Map, Text

from bot.features.sessions.yjs import authorship
from bot.features.sessions.yjs.document import Document
from bot.features.sessions.yjs.edit import split_update
from bot.features.sessions.yjs.ranges import IdRangeSet
from bot.features.sessions.yjs.update import Update, decode_update, encode_update
from bot.record.session import NoteKind
from bot.vocabulary import Instant

NOW = Instant(1_762_372_800_000)


class Writer:
    def __init__(self, name: str, client: int) -> None:
        self.name, self.client = name, client
        self.notes: Map[Any] = Map()
        self.pad = Text()
        self.doc: Doc[Any] = Doc({"notes": self.notes, "pad": self.pad}, client_id=client)
        self.count = 0

    def note(self, words: str, key: str = "", **fields: Any) -> None:
        self.count += 1
        value = {"by": self.name, "kind": "note", "text": words, "at": NOW} | fields
        self.notes[key or f"{self.name}/{self.count}"] = value

    def edit(self, dice: Random) -> None:
        text = str(self.pad)
        at = dice.randint(0, len(text))
        start, end = len(text[:at].encode()), len(text[: at + 3].encode())
        if (what := dice.random()) < 0.3:
            self.note(f"{self.name} {self.count}", kind=dice.choice([*NoteKind]).value)
        elif what < 0.5 and end > start:
            del self.pad[start:end]
        else:
            self.pad.insert(start, dice.choice(("a", "été ", "😀", "line\n")))

    def check(self, document: Document) -> authorship.CheckedUpdate:
        update = decode_update(self.doc.get_update())
        return authorship.check_update(update, document, self.name, {self.client}, NOW)

    def send(self, document: Document) -> list[bytes]:
        """Returns what was accepted."""
        updates = [*map(encode_update, split_update(self.check(document).accepted))]
        for one in updates:
            document.add_update(one)
        return updates

    def load(self, document: Document) -> None:
        self.doc.apply_update(document.encode_missing_update(self.doc.get_state()))


def canonical(data: bytes) -> bytes:
    """A whole document with one insertion for each id, since Yjs may join or split them as it likes."""
    update = decode_update(data)
    each = (
        one.slice_by_clock(at, at + 1)
        for one in update.insertions
        for at in range(one.clock, one.end)
    )
    return encode_update(Update(tuple(each), tuple(IdRangeSet(update.deletions))))


def whole(document: Document) -> tuple[bytes, str, list[Any]]:
    return canonical(document.encode_missing_update(b"\0")), document.pad, sorted(document.notes)


def merged(updates: list[bytes]) -> Document:
    document = Document()
    for one in updates:
        document.add_update(one)
    return document
