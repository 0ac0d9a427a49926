"""One session's Yjs document in memory. It takes accepted updates in any order, and any number of times."""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from copy import copy
from heapq import heappop, heappush
from typing import Any

from bot.errors import UserMistake
from bot.features.sessions.yjs.binary import Reader, pack
from bot.features.sessions.yjs.ranges import Ranges
from bot.features.sessions.yjs.update import NOTES, PAD, Id, Insertion, Update, decode, encode
from bot.record.session import Erasure, Note
from bot.state.feature_tables.sessions import LoggedNote
from bot.vocabulary import TextId

RESERVED = range(2**32, 2**33)
"""Client ids under which replicas write. Yjs picks lower ones; pycrdt picks one of these once in two million."""
LOG = RESERVED[0]
"""The client of the notes from the log. Each replica adds them by itself, with the same clocks."""


class Document:
    """``clocks``: how much of each client is merged. ``keyed``: the ids that are not part of the pad.

    ``notes`` and ``written`` include updates that wait for earlier ones. ``merged`` is called with each merged update.
    """

    def __init__(self, merged: Callable[[bytes], None] = lambda _: None) -> None:
        self.clocks: dict[int, int] = {}
        self.keyed = Ranges()
        self.deleted = Ranges()
        self.written = Ranges()
        self.notes: defaultdict[Note, set[Id]] = defaultdict(set)
        self.halves: set[Id] = set()
        self._merged = merged
        from pycrdt import Doc, Map, Text  # noqa: PLC0415 a bot without sessions does not load it

        self._pad = Text()
        self._doc: Doc[Any] = Doc({NOTES: Map(), PAD: self._pad})
        self._waiting: defaultdict[int, list[tuple[int, bytes]]] = defaultdict(list)

    @property
    def pad(self) -> str:
        return str(self._pad)

    def for_check(self) -> "Document":
        """A copy against which a thread can check an update, while this one changes."""
        other = copy(self)
        other.clocks = {**self.clocks}
        other.keyed = self.keyed.copy()
        other.deleted = self.deleted.copy()
        return other

    def state(self) -> bytes:
        return self._doc.get_state()

    def beyond(self, state: bytes) -> bytes:
        """The update for a client with this state vector. Raises UserMistake."""
        reader = Reader(state)
        theirs = {reader.number(): reader.number() for _ in range(reader.number())}
        common = (pack(one, min(end, theirs.get(one, 0))) for one, end in self.clocks.items())
        try:
            return self._doc.get_update(pack(len(self.clocks)) + b"".join(common))
        except BaseException as error:
            if type(error).__name__ != "PanicException":  # pycrdt does not export it
                raise
            raise UserMistake(
                "a client has damaged the pad: `ecos session --erase pad` repairs it"
            ) from error

    def add(self, update: bytes) -> None:
        due = [update]
        while due:
            read = decode(data := due.pop())
            for one in read.insertions:
                self.written.add(one.client, one.clock, one.end)
                if isinstance(one.content, Note):
                    self.notes[one.content].add((one.client, one.clock))
            if missing := self._missing(read):
                heappush(self._waiting[missing[0]], (missing[1], data))
                continue
            self._merge(read, data)
            for client in self._waiting.keys() & {one.client for one in read.insertions}:
                waiting = self._waiting[client]
                while waiting and waiting[0][0] < self.clocks[client]:
                    due.append(heappop(waiting)[1])

    def add_logged(
        self, logged: Sequence[LoggedNote], words: Callable[[TextId], str | None]
    ) -> None:
        for clock in range(self.clocks.get(LOG, 0), len(logged)):
            note = logged[clock].load_note(words)
            key = note.key if note else f"/{clock}"
            self.add(encode(Update((Insertion(LOG, clock, 1, note, key),))))

    def erasures(self, notes: Collection[Note], *, pad: bool) -> tuple[Erasure, ...]:
        """The erasures for ``notes``, except logged ones, and with ``pad`` for all that was ever in the pad."""
        ids = (one for note in notes for one in self.notes.get(note, ()) if one[0] != LOG)
        of_notes = Ranges((client, clock, clock + 1) for client, clock in ids)
        of_pad = (one for one in self.written if pad and self.keyed.outside([one]))
        return (*(Erasure(*one) for one in of_notes), *(Erasure(*one, pad=True) for one in of_pad))

    def _missing(self, update: Update) -> Id | None:
        own = Ranges((one.client, one.clock, one.end) for one in update.insertions)
        needed = [need for one in update.insertions for need in one.needs]
        needed += ((client, end - 1) for client, _, end in update.deletions)
        unknown = (one for one in needed if one[1] >= self.clocks.get(one[0], 0))
        return next((one for one in unknown if one not in own), None)

    def _merge(self, update: Update, data: bytes) -> None:
        """If an insertion arrives without its content, the copy that has the content is deleted."""
        gone = [(one.client, one.clock, one.end) for one in update.insertions if not one.content]
        deletions = Ranges((*update.deletions, *gone))
        known = ((one, self.clocks.get(one.client, 0)) for one in update.insertions)
        new = tuple(one.part(max(one.clock, at), one.end) for one, at in known if one.end > at)
        if gone or new != update.insertions:
            data = encode(Update(new, tuple(deletions)))
        self._doc.apply_update(data)
        for one in new:
            self.clocks[one.client] = one.end
            self.halves.update(one.halves)
            if one.key is not None:
                self.keyed.add(one.client, one.clock, one.end)
        for deletion in deletions:
            self.deleted.add(*deletion)
        self._merged(data)
