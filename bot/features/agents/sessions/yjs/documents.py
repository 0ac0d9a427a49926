"""The session documents of one replica: keeps their store and rooms in step with the log, and serves gossip."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from time import monotonic

import structlog

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import TextId
from bot.features.agents.sessions.yjs.edit import EditContentEraser, unpack_edit
from bot.features.agents.sessions.yjs.room import SessionRoom
from bot.features.agents.sessions.yjs.store import EditStore
from bot.features.agents.sessions.yjs.warnings import DOCUMENT_MISSING_MESSAGE
from bot.record.session import NoteConsistencyStrategy, SessionId
from bot.state.feature_tables.sessions import SESSIONS, SessionRecord
from bot.state.model import State

IDLE_TIMEOUT_SECONDS = 600.0
"""The time after which a document without editors is unloaded from memory."""


class SessionDocuments:
    """The stored and the loaded Yjs documents of all sessions on this replica.

    It implements gossip's ``Streams``. Its methods raise Outage if the store fails.
    """

    def __init__(self, store: EditStore, state: Callable[[], State], words: Callable[[TextId], str | None]) -> None:
        self.store = store
        self.rooms: dict[str, SessionRoom] = {}
        self.missing_at_start: set[str] = set()
        """The sessions that the log had and the store lacked at the start."""
        self.read = store.read_edits
        self._state = state
        self._words = words
        self._eventual_sessions: dict[str, SessionRecord] = {}
        self._lengths: dict[str, dict[str, int]] = {}
        self._synced_table: object = None
        self._lock = asyncio.Lock()

    def lengths(self) -> Mapping[str, Mapping[str, int]]:
        """Return the number of stored edits by session and origin, for the sessions that have a document."""
        return self._lengths

    def extend(self, topic: str, origin: str, updates: Sequence[bytes], *, own: bool = False) -> None:
        """Store new edits of the session ``topic``, and merge them into its document if that is loaded.

        Edits that arrive after their erasure are stored without their content. With ``own``, the edits are
        merged at once, and otherwise in the background.
        """
        edits = [*map(EditContentEraser(self._eventual_sessions[topic].erasures), updates)]
        self.store.append_edits(topic, origin, edits)
        if (room := self.rooms.get(topic)) and not own:
            room.merge_in_background(unpack_edit(edit).update for edit in edits)
        elif room:
            for edit in edits:
                room.document.add_update(unpack_edit(edit).update)

    async def get_or_load_room(self, session_id: SessionId) -> SessionRoom:
        """Return the session's room, loaded and up to date with the log. Raises UserMistake if the session is gone."""
        while True:
            await self.sync_with_log()
            if session_id not in self._eventual_sessions:
                raise UserMistake(f"the session {session_id} was deleted")
            if (room := self.rooms.get(session_id)) and room.backlog:
                await asyncio.sleep(0)
            elif room and room.is_loaded:
                room.last_used_at = monotonic()
                return room
            async with self._lock:
                if session_id in self._eventual_sessions and session_id not in self.rooms:
                    await self._load_room(session_id)

    async def sync_with_log(self) -> None:
        """Apply to the documents what the log says: new sessions, notes from comments, erasures and deletions."""
        while SESSIONS.of(self._state()) is not self._synced_table:
            async with self._lock:
                await self._sync_with_state(self._state())

    def unload_rooms_with_texts(self, texts: Sequence[TextId]) -> None:
        """Unload the documents that contain one of these texts of the log, which have been erased."""
        for session_id in self.rooms.keys() & self._eventual_sessions:
            if {note.words.text for note in self._eventual_sessions[session_id].logged}.intersection(texts):
                self._unload_room(session_id)

    def clean_up(self) -> None:
        """Purge deleted content from the store, and unload the documents that have been idle for too long."""
        self.store.purge_deleted_content()
        for session_id, room in [*self.rooms.items()]:
            if not room.editors and monotonic() - room.last_used_at > IDLE_TIMEOUT_SECONDS:
                self._unload_room(session_id)

    async def _sync_with_state(self, state: State) -> None:
        """Register, delete and rewrite stored sessions so that they match ``state``, and add new logged notes
        to the rooms.
        """
        store = self.store
        table = SESSIONS.of(state)
        store.open()
        eventual_sessions: dict[str, SessionRecord] = {
            session_id: session
            for session_id, session in table.items()
            if session.strategy is NoteConsistencyStrategy.EVENTUAL
        }
        if self._synced_table is None and (missing := eventual_sessions.keys() - store.sessions):
            self.missing_at_start |= missing
            structlog.get_logger().warning(DOCUMENT_MISSING_MESSAGE, sessions=sorted(missing))
        for session_id in eventual_sessions.keys() - store.sessions:
            store.register_session(session_id, eventual_sessions[session_id].index, 0)
        self._eventual_sessions = eventual_sessions
        self._lengths = {session_id: store.lengths[session_id] for session_id in eventual_sessions}
        for session_id in store.sessions.keys() - eventual_sessions:
            if store.sessions[session_id][0] <= state.applied_index:  # else this replica still copies the log
                self._unload_room(session_id)
                store.delete_session(session_id)
        for session_id, session in eventual_sessions.items():
            if store.sessions[session_id][1] != len(session.erasures):
                self._unload_room(session_id)
                await store.rewrite_edits(session_id, EditContentEraser(session.erasures))
                store.register_session(session_id, session.index, len(session.erasures))
            if room := self.rooms.get(session_id):
                room.document.add_logged_notes(session.logged, self._words)
        store.purge_deleted_content()
        self._synced_table = table

    async def _load_room(self, session_id: SessionId) -> None:
        room = self.rooms[session_id] = SessionRoom()
        try:
            room.document.add_logged_notes(self._eventual_sessions[session_id].logged, self._words)
            async for _, _, edits in self.store.read_pages(session_id):
                for edit in edits:
                    room.document.add_update(unpack_edit(edit).update)
            room.is_loaded = True
        finally:
            if not room.is_loaded:
                self._unload_room(session_id)

    def _unload_room(self, session_id: str) -> None:
        """Remove the session's room from memory, which disconnects its editors."""
        if room := self.rooms.pop(session_id, None):
            room.ended.set()
