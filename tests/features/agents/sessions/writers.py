"""Simulated editors of a session, each with a pycrdt document, that send updates to ecos's documents without
a network.
"""

from random import Random
from typing import Any

from pycrdt import Doc, Map, Text

from bot.basics.vocabulary import Instant
from bot.features.agents.sessions.yjs import authorship
from bot.features.agents.sessions.yjs.document import SessionDocument
from bot.features.agents.sessions.yjs.edit import split_update
from bot.features.agents.sessions.yjs.ranges import IdRangeSet
from bot.features.agents.sessions.yjs.update import YjsUpdate, decode_update, encode_update
from bot.record.session import NoteKind

NOW = Instant(1_762_372_800_000)


class Writer:
    """A simulated editor with a pycrdt document of its own, which has a map of notes and a text pad."""

    def __init__(self, name: str, client: int) -> None:
        self.name, self.client = name, client
        self.notes: Map[Any] = Map()
        self.pad = Text()
        self.doc: Doc[Any] = Doc({"notes": self.notes, "pad": self.pad}, client_id=client)
        self.count = 0

    def note(self, words: str, key: str = "", **fields: Any) -> None:
        """Add a note under ``key``, or under the writer's next key. ``fields`` override the note's default fields."""
        self.count += 1
        value = {"by": self.name, "kind": "note", "text": words, "at": NOW} | fields
        self.notes[key or f"{self.name}/{self.count}"] = value

    def edit(self, dice: Random) -> None:
        """Make one random edit: add a note, delete characters from the pad, or insert text into it."""
        text = str(self.pad)
        position = dice.randint(0, len(text))
        start, end = len(text[:position].encode()), len(text[: position + 3].encode())
        if (roll := dice.random()) < 0.3:
            self.note(f"{self.name} {self.count}", kind=dice.choice([*NoteKind]).value)
        elif roll < 0.5 and end > start:
            del self.pad[start:end]
        else:
            self.pad.insert(start, dice.choice(("a", "été ", "😀", "line\n")))

    def check(self, document: SessionDocument) -> authorship.CheckedUpdate:
        """Run ecos's authorship check on the writer's whole document, as an update for ``document``."""
        update = decode_update(self.doc.get_update())
        return authorship.check_update(update, document, self.name, {self.client}, NOW)

    def send(self, document: SessionDocument) -> list[bytes]:
        """Add to ``document`` the writer's changes that pass the authorship check, and return them as encoded
        updates.
        """
        updates = [*map(encode_update, split_update(self.check(document).accepted))]
        for update in updates:
            document.add_update(update)
        return updates

    def load(self, document: SessionDocument) -> None:
        """Apply to the writer's own document the changes of ``document`` that it lacks."""
        self.doc.apply_update(document.encode_missing_update(self.doc.get_state()))


def canonicalize_update(data: bytes) -> bytes:
    """Re-encode a whole document with one insertion for each id, so that equal documents have equal bytes.

    Yjs may join or split insertions as it likes.
    """
    update = decode_update(data)
    single_insertions = (
        insertion.slice_by_clock(clock, clock + 1)
        for insertion in update.insertions
        for clock in range(insertion.clock, insertion.end)
    )
    return encode_update(YjsUpdate(tuple(single_insertions), tuple(IdRangeSet(update.deletions))))


def snapshot_document(document: SessionDocument) -> tuple[bytes, str, list[Any]]:
    """Return a document's canonical encoding, pad and sorted notes, for comparison."""
    return (canonicalize_update(document.encode_missing_update(b"\0")), document.pad, sorted(document.notes))


def merge_into_new_document(updates: list[bytes]) -> SessionDocument:
    """Return a new document to which ``updates`` were added in order."""
    document = SessionDocument()
    for update in updates:
        document.add_update(update)
    return document
