"""The sessions of a running replica: reads and writes their contents, shows their past, and tracks who is present."""

import asyncio
import json
from collections.abc import Callable, Collection, Sequence
from hashlib import sha256
from operator import attrgetter
from time import monotonic

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, TextId
from bot.cluster.gossip import GossipDriver
from bot.consensus.gossip.port import Health, Standing
from bot.features.agents.sessions.yjs.document import RESERVED_CLIENT_IDS, SessionDocument
from bot.features.agents.sessions.yjs.documents import SessionDocuments
from bot.features.agents.sessions.yjs.edit import AcceptedEdit, split_update, unpack_edit
from bot.features.agents.sessions.yjs.room import Cursor
from bot.features.agents.sessions.yjs.store import EDIT_OVERHEAD_BYTES, EDITS_PER_PAGE, EditStore
from bot.features.agents.sessions.yjs.update import YjsInsertion, YjsUpdate, encode_update
from bot.messaging.peers import Peers
from bot.record.payload import Payload, TextsErased
from bot.record.session import TASK_KINDS, Note, NoteConsistencyStrategy, NoteKind, SessionId, YjsRangeErasure
from bot.state.feature_tables.sessions import SESSIONS, SessionContents, load_logged_notes, normalize_task_name
from bot.state.model import State
from bot.system.notifier import Notifier

MAX_SESSION_BYTES = 8_000_000
"""The most bytes of all edits of one session. Replicas that are cut off from one another each accept up to this."""
PRESENCE_SECONDS = 300.0
"""How long a participant counts as present after calling a tool."""
MAX_ANNOUNCED_PARTICIPANTS = 2_000
"""The most participants that one replica reports as present, so that the list fits into a gossip message."""
RECENTLY_HEARD_MS = 1_000
"""A replica that was heard within this many milliseconds counts as having answered the last exchange."""


class SessionService:
    """Reads and writes the contents of sessions on this replica, and exchanges them with other replicas by gossip.

    Its methods raise Outage if the store fails.
    """

    def __init__(
        self,
        store: EditStore,
        state: Callable[[], State],
        words: Callable[[TextId], str | None],
        now: Callable[[], Instant],
        origin: str,
    ) -> None:
        self.documents = SessionDocuments(store, state, words)
        self.gossip: GossipDriver | None = None
        self.fault: str | None = None
        self.now = now
        self.large_update_lock = asyncio.Lock()
        self._store = store
        self._state = state
        self._words = words
        self._origin = origin
        """The name of this replica's stream of edits.

        It is random for each start, so that no edit number is reused after a power loss or a restore.
        """
        self._changed = Notifier()
        self._last_call_times: dict[tuple[str, str], float] = {}
        self._announced_presence = b""

    def join_gossip(self, peers: Peers, members: Callable[[], Collection[str]]) -> None:
        """Set up the gossip with the other members of the group."""
        self.gossip = GossipDriver(
            peers, self.documents, members, self._handle_cursor_message, self._hash_with_origin("")
        )

    def handle_folded_entry(self, before: State, after: State, payload: Payload | None) -> None:
        """React to a log entry that was just applied: unload documents with erased texts, and wake up if
        sessions changed.
        """
        if isinstance(payload, TextsErased):
            self.documents.unload_rooms_with_texts(payload.texts)
        if before.tables is not after.tables and SESSIONS.of(before) is not SESSIONS.of(after):
            self._changed.notify_all()

    async def run(self) -> None:
        """Keep the documents in step with the log, unload idle ones, and announce who is present, until cancelled."""
        while True:
            seen_rings = self._changed.notification_count
            await self.documents.sync_with_log()
            self.documents.clean_up()
            self.announce_presence()
            self.fault = None
            await self._changed.wait(seen_rings, 5.0)

    async def read_contents(self, session_id: SessionId, until: Instant | None = None) -> SessionContents:
        """Return the contents of a session, including the edits of other replicas if they answer at once.

        With ``until``, return the contents as they were at that time.
        """
        session = SESSIONS.of(self._state()).get(session_id)
        if session is None:
            return SessionContents()
        logged = [note for note in session.logged if until is None or note.at <= until]
        if session.strategy is NoteConsistencyStrategy.STRONG:
            return SessionContents(load_logged_notes(logged, self._words))
        await self.documents.sync_with_log()
        if self.gossip is not None:
            await self.gossip.wait_for_convergence(session_id)
        unheard = sum(
            not is_recently_heard(replica) or replica.ahead > 0 for replica in self.list_replica_standings(session_id)
        )
        if until is None:
            document = (await self.documents.get_or_load_room(session_id)).document
        else:
            document = SessionDocument()
            document.add_logged_notes(logged, self._words)
            for count, edit in enumerate(await self.read_edits(session_id, until), 1):
                document.add_update(edit.update)
                if count % EDITS_PER_PAGE == 0 or len(edit.update) > 1_000:
                    await asyncio.sleep(0)
        notes = sorted(document.notes, key=attrgetter(*Note.__match_args__))
        return SessionContents(tuple(notes), document.pad, self.get_used_size_share(session_id), unheard)

    async def read_local_notes(self, session_id: SessionId) -> Collection[Note]:
        """Return the notes of a session that this replica has, in any order."""
        await self.documents.sync_with_log()
        if session_id in self.documents.lengths():
            return (await self.documents.get_or_load_room(session_id)).document.notes
        return (await self.read_contents(session_id)).notes

    def is_document_missing(self, session_id: SessionId) -> bool:
        """Return whether the ledger was restored without this session's document, and no other replica has sent it."""
        return session_id in self.documents.missing_at_start and not (self.gossip and self._store.sizes[session_id])

    async def read_edits(self, session_id: SessionId, until: Instant) -> list[AcceptedEdit]:
        """Return the stored edits of a session that were accepted up to the time ``until``."""
        edits = [unpack_edit(packed) async for *_, page in self._store.read_pages(session_id) for packed in page]
        return [edit for edit in edits if edit.at <= until]

    async def build_erasures(
        self, session_id: SessionId, notes: Collection[Note], *, pad: bool
    ) -> tuple[YjsRangeErasure, ...]:
        """Return the erasures to log so that each replica erases ``notes``, and with ``pad`` the pad, in the
        document.
        """
        await self.documents.sync_with_log()
        if session_id not in self.documents.lengths():
            return ()
        return (await self.documents.get_or_load_room(session_id)).document.build_erasures(notes, pad=pad)

    def get_used_size_share(self, session_id: SessionId) -> float:
        """Return the share of ``MAX_SESSION_BYTES`` that the session's edits use."""
        return self._store.sizes[session_id] / MAX_SESSION_BYTES

    def list_replica_standings(self, session_id: SessionId) -> list[Standing]:
        """Return for each other replica how far it is ahead of or behind this one in the session."""
        return self.gossip.list_standings(session_id) if self.gossip else []

    async def add_note(self, session_id: SessionId, author: str, kind: NoteKind, text: str) -> Note:
        """Add a note to the session's document, and return it once it is on this replica's disk.

        Raises UserMistake if the session is full.
        """
        document = (await self.documents.get_or_load_room(session_id)).document
        client = RESERVED_CLIENT_IDS[1 + self._hash_with_origin(session_id) % (len(RESERVED_CLIENT_IDS) - 1)]
        clock = document.clocks.get(client, 0)
        note_time = self.now()
        # The new status of a task must win over the known ones, even over one from a clock that is ahead.
        if kind in TASK_KINDS:
            later_tasks = (other for other in document.notes if other.at >= note_time and other.kind in TASK_KINDS)
            times = (
                other.at + 1 for other in later_tasks if normalize_task_name(other.text) == normalize_task_name(text)
            )
            note_time = Instant(max(times, default=note_time))
        note = Note(note_time, f"{author}/{client:x}-{clock:06}", author, kind, text)
        self.write_update(session_id, author, YjsUpdate((YjsInsertion(client, clock, 1, note, note.key),)))
        await self._store.flush()
        return note

    def write_update(self, session_id: SessionId, author: str, update: YjsUpdate) -> None:
        """Store and spread ``update``, which must already be checked. Raises UserMistake if the session is full."""
        edits = _pack_update_as_edits(self.now(), author, update)
        self._check_size_limit(session_id, edits)
        self._store_and_spread(session_id, edits)

    async def write_large_update(self, session_id: SessionId, author: str, update: YjsUpdate) -> None:
        """Store and spread an update like ``write_update``, but let other coroutines run in between.

        The caller must hold ``large_update_lock``.
        """
        edits = await asyncio.to_thread(_pack_update_as_edits, self.now(), author, update)
        self._check_size_limit(session_id, edits)
        for edit in edits:
            if session_id in self.documents.lengths():
                self._store_and_spread(session_id, [edit])
                await asyncio.sleep(0)

    def _check_size_limit(self, session_id: SessionId, edits: Sequence[bytes]) -> None:
        """Raise UserMistake if ``edits`` would make the session larger than ``MAX_SESSION_BYTES``."""
        if self._store.sizes[session_id] + sum(len(edit) + EDIT_OVERHEAD_BYTES for edit in edits) > MAX_SESSION_BYTES:
            raise UserMistake(
                f"nothing was stored: a session takes {MAX_SESSION_BYTES / 1e6:g} MB; close this one and create another"
            )

    async def copy_edits(self, source: SessionId, until: Instant, target: SessionId) -> None:
        """Copy the edits of the session ``source`` up to ``until`` into ``target``. They keep their writers
        and times.
        """
        edits = await self.read_edits(source, until)
        await self.documents.sync_with_log()
        if edits and target in self.documents.lengths():
            self._store_and_spread(target, [edit.to_bytes() for edit in edits])
            await self._store.flush()

    def publish_cursor(self, session_id: SessionId, cursor: Cursor) -> None:
        """Show a cursor to the session's editors on this replica and on the others."""
        body = json.dumps((session_id, *cursor)).encode()
        self._handle_cursor_message(body)
        if self.gossip is not None:
            self.gossip.broadcast_notification(body)

    def mark_present(self, session_id: SessionId, participant: str) -> None:
        self._last_call_times[session_id, participant] = monotonic()
        self.announce_presence()

    def list_present_participants(self, session_id: SessionId) -> set[str]:
        """Return the names of those who are present in the session, on any replica."""
        others = self.gossip.get_presences().values() if self.gossip else ()
        lists = (json.loads(announcement) for announcement in (self._announced_presence, *others) if announcement)
        return {participant for pairs in lists for session, participant in pairs if session == session_id}

    def announce_presence(self) -> None:
        """Tell the other replicas who is present here."""
        self._last_call_times = {
            key: called_at
            for key, called_at in self._last_call_times.items()
            if monotonic() - called_at < PRESENCE_SECONDS
        }
        rooms = self.documents.rooms.items()
        pairs = {
            *self._last_call_times,
            *((session_id, participant) for session_id, room in rooms for participant in room.editors.values()),
        }
        body = json.dumps(sorted(pairs)[:MAX_ANNOUNCED_PARTICIPANTS]).encode()
        if body != self._announced_presence and self.gossip is not None:
            self.gossip.announce_presence(body)
        self._announced_presence = body

    def _store_and_spread(self, session_id: SessionId, edits: Sequence[bytes]) -> None:
        self.documents.extend(session_id, self._origin, edits, own=True)
        if self.gossip is not None:
            self.gossip.disseminate(session_id, self._origin)

    def _handle_cursor_message(self, body: bytes) -> None:
        session_id, client, counter, state = json.loads(body)
        if room := self.documents.rooms.get(session_id):
            room.publish_cursor((client, counter, state))

    def _hash_with_origin(self, name: str) -> int:
        """Derive a 64-bit number from ``name`` and this start's random origin."""
        return int.from_bytes(sha256(f"{self._origin}/{name}".encode()).digest()[:8], "big")


def _pack_update_as_edits(at: Instant, author: str, update: YjsUpdate) -> list[bytes]:
    """Split ``update`` into parts that gossip can carry, and pack each with its time and author."""
    return [AcceptedEdit(at, author, encode_update(part)).to_bytes() for part in split_update(update)]


def is_recently_heard(replica: Standing) -> bool:
    """Return whether another replica is alive and was heard within ``RECENTLY_HEARD_MS``."""
    return replica.health is Health.ALIVE and replica.heard is not None and replica.heard < RECENTLY_HEARD_MS
