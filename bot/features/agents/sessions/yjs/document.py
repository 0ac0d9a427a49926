"""One session's Yjs document in memory. It takes accepted updates in any order, and any number of times."""

from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from copy import copy
from heapq import heappop, heappush
from typing import Any

from pycrdt import Doc, Map, Text

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import TextId
from bot.features.agents.sessions.yjs.binary import BinaryReader, pack_values
from bot.features.agents.sessions.yjs.ranges import IdRangeSet
from bot.features.agents.sessions.yjs.update import (
    NOTES_MAP_NAME,
    PAD_TEXT_NAME,
    YjsId,
    YjsInsertion,
    YjsUpdate,
    decode_update,
    encode_update,
)
from bot.record.session import Note, YjsRangeErasure
from bot.state.feature_tables.sessions import LoggedNote

RESERVED_CLIENT_IDS = range(2**32, 2**33)
"""The Yjs client ids under which replicas write. Yjs picks lower ones; pycrdt picks one of these once in two
million.
"""
LOG_CLIENT_ID = RESERVED_CLIENT_IDS[0]
"""The Yjs client id of the notes that come from the log. Each replica adds them by itself, with the same clocks."""


class SessionDocument:
    """The Yjs document of one session, with indexes of its notes and of the ids that it contains."""

    def __init__(self, on_merged: Callable[[bytes], None] = lambda _: None) -> None:
        """Create an empty document. ``on_merged`` is called with each update that is merged."""
        self.clocks: dict[int, int] = {}
        """For each Yjs client, the clock up to which its edits are merged."""
        self.note_ids = IdRangeSet()
        """The merged ids that belong to notes, and so are not part of the pad."""
        self.deleted_ids = IdRangeSet()
        self.inserted_ids = IdRangeSet()
        """The ids of all insertions, including those of updates that wait for earlier ones."""
        self.notes: defaultdict[Note, set[YjsId]] = defaultdict(set)
        """Each note with its ids, including the notes of updates that wait for earlier ones."""
        self.low_surrogate_ids: set[YjsId] = set()
        """The ids of the second UTF-16 unit of each character that has two."""
        self._on_merged = on_merged
        self._pad = Text()
        self._doc: Doc[Any] = Doc({NOTES_MAP_NAME: Map(), PAD_TEXT_NAME: self._pad})
        self._waiting_updates: defaultdict[int, list[tuple[int, bytes]]] = defaultdict(list)
        """For each client, a heap of the updates that wait for an edit of that client, by the clock that they need."""

    @property
    def pad(self) -> str:
        return str(self._pad)

    def copy_for_validation(self) -> SessionDocument:
        """Return a copy against which another thread can check an update while this document changes."""
        other = copy(self)
        other.clocks = {**self.clocks}
        other.note_ids = self.note_ids.copy()
        other.deleted_ids = self.deleted_ids.copy()
        return other

    def encode_state_vector(self) -> bytes:
        return self._doc.get_state()

    def encode_missing_update(self, state_vector: bytes) -> bytes:
        """Return the update with all that a client with this state vector lacks. Raises UserMistake."""
        reader = BinaryReader(state_vector)
        client_clocks = {reader.read_varint(): reader.read_varint() for _ in range(reader.read_varint())}
        common_clocks = (
            pack_values(client, min(end, client_clocks.get(client, 0))) for client, end in self.clocks.items()
        )
        try:
            return self._doc.get_update(pack_values(len(self.clocks)) + b"".join(common_clocks))
        except BaseException as error:
            if type(error).__name__ != "PanicException":  # pycrdt does not export it
                raise
            raise UserMistake("a client has damaged the pad: `ecos session --erase pad` repairs it") from error

    def add_update(self, update: bytes) -> None:
        """Merge an encoded update and all that waited for it, or keep it until the edits that it depends on
        have come.
        """
        ready_updates = [update]
        while ready_updates:
            decoded = decode_update(data := ready_updates.pop())
            for insertion in decoded.insertions:
                self.inserted_ids.add(insertion.client, insertion.clock, insertion.end)
                if isinstance(insertion.content, Note):
                    self.notes[insertion.content].add((insertion.client, insertion.clock))
            if missing := self._find_missing_dependency(decoded):
                heappush(self._waiting_updates[missing[0]], (missing[1], data))
                continue
            self._merge_update(decoded, data)
            for client in self._waiting_updates.keys() & {insertion.client for insertion in decoded.insertions}:
                waiting = self._waiting_updates[client]
                while waiting and waiting[0][0] < self.clocks[client]:
                    ready_updates.append(heappop(waiting)[1])

    def add_logged_notes(self, logged: Sequence[LoggedNote], words: Callable[[TextId], str | None]) -> None:
        """Add those notes from the log that the document does not have yet."""
        for clock in range(self.clocks.get(LOG_CLIENT_ID, 0), len(logged)):
            note = logged[clock].load_note(words)
            key = note.key if note else f"/{clock}"
            self.add_update(encode_update(YjsUpdate((YjsInsertion(LOG_CLIENT_ID, clock, 1, note, key),))))

    def build_erasures(self, notes: Collection[Note], *, pad: bool) -> tuple[YjsRangeErasure, ...]:
        """Return the erasures that remove ``notes``, except logged ones, and with ``pad`` all that was ever
        in the pad.
        """
        ids = (note_id for note in notes for note_id in self.notes.get(note, ()) if note_id[0] != LOG_CLIENT_ID)
        note_ranges = IdRangeSet((client, clock, clock + 1) for client, clock in ids)
        pad_ranges = (id_range for id_range in self.inserted_ids if pad and self.note_ids.subtract_from([id_range]))
        return (
            *(YjsRangeErasure(*id_range) for id_range in note_ranges),
            *(YjsRangeErasure(*id_range, pad=True) for id_range in pad_ranges),
        )

    def _find_missing_dependency(self, update: YjsUpdate) -> YjsId | None:
        """Return an id that ``update`` depends on and that neither it nor the document contains, or ``None``."""
        own_ids = IdRangeSet((insertion.client, insertion.clock, insertion.end) for insertion in update.insertions)
        needed = [need for insertion in update.insertions for need in insertion.dependencies]
        needed += ((client, end - 1) for client, _, end in update.deletions)
        unknown = (needed_id for needed_id in needed if needed_id[1] >= self.clocks.get(needed_id[0], 0))
        return next((needed_id for needed_id in unknown if needed_id not in own_ids), None)

    def _merge_update(self, update: YjsUpdate, data: bytes) -> None:
        """Apply the new part of an update whose dependencies are all here, and bring the indexes up to date.

        If an insertion arrives without its content, the copy that has the content is deleted.
        """
        contentless_ranges = [
            (insertion.client, insertion.clock, insertion.end)
            for insertion in update.insertions
            if not insertion.content
        ]
        deletions = IdRangeSet((*update.deletions, *contentless_ranges))
        with_merged_clocks = ((insertion, self.clocks.get(insertion.client, 0)) for insertion in update.insertions)
        new_insertions = tuple(
            insertion.slice_by_clock(max(insertion.clock, merged_clock), insertion.end)
            for insertion, merged_clock in with_merged_clocks
            if insertion.end > merged_clock
        )
        if contentless_ranges or new_insertions != update.insertions:
            data = encode_update(YjsUpdate(new_insertions, tuple(deletions)))
        self._doc.apply_update(data)
        for insertion in new_insertions:
            self.clocks[insertion.client] = insertion.end
            self.low_surrogate_ids.update(insertion.low_surrogate_ids)
            if insertion.key is not None:
                self.note_ids.add(insertion.client, insertion.clock, insertion.end)
        for deletion in deletions:
            self.deleted_ids.add(*deletion)
        self._on_merged(data)
