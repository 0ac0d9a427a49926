"""Serves one Yjs client in a session. https://github.com/yjs/y-protocols/blob/master/PROTOCOL.md."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Collection
from contextlib import nullcontext, suppress
from functools import partial
from typing import Protocol

from bot.basics.errors import Outage, UserMistake
from bot.features.agents.sessions.yjs.authorship import check_update
from bot.features.agents.sessions.yjs.binary import BinaryReader, Malformed, pack_values
from bot.features.agents.sessions.yjs.document import RESERVED_CLIENT_IDS
from bot.features.agents.sessions.yjs.room import (
    AUTH,
    AWARENESS,
    QUERY,
    STEP_1,
    STEP_2,
    SYNC,
    UPDATE,
    Cursor,
    SessionRoom,
)
from bot.features.agents.sessions.yjs.service import MAX_SESSION_BYTES, SessionService
from bot.features.agents.sessions.yjs.update import IMMUTABLE_NOTE_MESSAGE, decode_update
from bot.features.agents.sessions.yjs.warnings import list_limit_warnings
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import MAX_EDITORS_PER_PARTICIPANT, SessionRecord
from bot.system.clock import wall_clock

MAX_AWARENESS_CHARACTERS = 4_000
"""The most characters in a client's awareness state."""
HEARTBEAT_SECONDS = 5.0
"""The time between two heartbeats. y-websocket gives up after 30 seconds. Rights are checked with each message."""
RETRY_CHECK_SECONDS = 0.1
"""The time between two checks whether edits that came too early can be accepted now."""
LARGE_UPDATE_BYTES = 50_000
"""Updates of more than this many bytes are checked in a thread, one at a time per replica."""


class EditorRights(Protocol):
    """The rights of one agent in one session."""

    @property
    def name(self) -> str: ...

    async def check_access(self) -> tuple[SessionRecord, str | None]:
        """Return the session, and the reason why the agent may not write in it or ``None`` if it may.

        Raises UserMistake if the agent may not read the session, and Outage.
        """

    async def register_client_ids(self, clients: Collection[int]) -> None:
        """Make these Yjs client ids the agent's, except those that the log has given to others."""


class EditorConnection:
    """The server's side of the y-websocket protocol for one connected client."""

    def __init__(
        self, sessions: SessionService, session_id: SessionId, room: SessionRoom, rights: EditorRights
    ) -> None:
        self._sessions = sessions
        self._session_id = session_id
        self._room = room
        self._rights = rights
        self._outgoing: asyncio.Queue[bytes] = asyncio.Queue()
        self._unsent_bytes = 0
        self._too_slow = asyncio.Event()
        self._needs_retry = asyncio.Event()
        self._unregistered_clients: set[int] = set()
        """The Yjs client ids that the client has used and that are not registered yet."""
        self._clocks_at_early_edit: dict[int, int] | None = None
        """The document's clocks at the time when edits came before their predecessors, or ``None`` if none
        are outstanding.
        """
        self._cursors: dict[int, Cursor] = {}
        self._pending_cursors: dict[int, Cursor] = {}
        """The cursors that are held back until their client ids are registered."""
        self._sent_notices: set[str] = set()

    async def run(self, receive: Callable[[], Awaitable[bytes]], send: Callable[[bytes], Awaitable[None]]) -> None:
        """Exchange messages with the client until the connection ends.

        Raises UserMistake if the client should not reconnect, and Outage if it should.
        """
        self._room.editors[self._queue_message] = self._rights.name
        self._sessions.announce_presence()
        self._request_missing_edits()
        coroutines = (
            self._run_receive_loop(receive),
            self._run_send_loop(send),
            self._run_retry_loop(),
            self._run_heartbeat_loop(),
            _raise_outage_when_set(self._room.ended, "something was erased: connect again"),
            _raise_outage_when_set(self._too_slow, "you read too slowly: connect again"),
        )
        tasks = [asyncio.create_task(coroutine) for coroutine in coroutines]
        try:
            await asyncio.gather(*tasks)
        finally:
            for task in tasks:
                task.cancel()
            del self._room.editors[self._queue_message]
            self._sessions.announce_presence()
            for client, counter, _ in self._cursors.values():
                self._sessions.publish_cursor(self._session_id, (client, counter, "null"))

    async def _run_receive_loop(self, receive: Callable[[], Awaitable[bytes]]) -> None:
        while True:
            reader = BinaryReader(await receive())
            message_type = reader.read_varint()
            step = reader.read_varint() if message_type == SYNC else None
            if step == STEP_1:
                self._queue_message(
                    pack_values(SYNC, STEP_2, self._room.document.encode_missing_update(reader.read_block()))
                )
            elif step in (STEP_2, UPDATE):
                is_large = len(data := reader.read_block()) > LARGE_UPDATE_BYTES
                async with self._sessions.large_update_lock if is_large else nullcontext():
                    await self._handle_update(data, fresh=step == UPDATE, large=is_large)
            elif message_type == AWARENESS:
                await self._publish_cursors(_parse_cursors(BinaryReader(reader.read_block()), self._rights.name))
            elif message_type == QUERY:
                self._queue_message(self._room.encode_cursors())
            else:
                raise Malformed
            await asyncio.sleep(0)

    async def _handle_update(self, data: bytes, *, fresh: bool, large: bool) -> None:
        """Check an update from the client, store its accepted part, and tell the client what was left out.

        ``fresh`` says that the client sent it as its own new edit, not as part of a sync. With ``large``, the
        slow steps run in a thread.
        """
        update = await asyncio.to_thread(decode_update, data) if large else decode_update(data)
        session, write_refusal = await self._check_access_and_register(
            {insertion.client for insertion in update.insertions}
        )
        agent_name = self._rights.name
        if self._room.ended.is_set():
            return
        document = self._room.document
        now = max(self._sessions.now(), wall_clock())
        document = document.copy_for_validation() if large else document
        run_check = partial(check_update, update, document, agent_name, self._get_own_client_ids(session), now)
        checked = await asyncio.to_thread(run_check) if large else run_check()
        unregistered = find_unowned_client_ids(checked.foreign, session)
        if write_refusal and (checked.accepted.insertions or (fresh and (checked.accepted or unregistered))):
            raise UserMistake(write_refusal)
        if write_refusal:
            self._send_notice_once(write_refusal if checked.accepted or unregistered else None)
            return
        if checked.accepted and large:
            await self._sessions.write_large_update(self._session_id, agent_name, checked.accepted)
        elif checked.accepted:
            self._sessions.write_update(self._session_id, agent_name, checked.accepted)
        self._send_limit_warnings(session)
        if checked.deletes_notes:
            self._send_notice_once(IMMUTABLE_NOTE_MESSAGE)
        if fresh and checked.foreign - unregistered:
            self._send_notice_once("edits under the client id of another were left out: use a new Y.Doc")
        if checked.early:
            if self._clocks_at_early_edit is None:
                self._clocks_at_early_edit = dict(document.clocks)
            self._needs_retry.set()

    async def _publish_cursors(self, cursors: Collection[Cursor]) -> None:
        """Publish the client's own cursors. Clients also repeat those of others, which are dropped."""
        session, write_refusal = await self._check_access_and_register([cursor[0] for cursor in cursors])
        if write_refusal:
            return
        own_clients = self._get_own_client_ids(session)
        unregistered = find_unowned_client_ids([cursor[0] for cursor in cursors], session)
        for cursor in cursors:
            if cursor[0] in unregistered:
                self._pending_cursors[cursor[0]] = cursor
            elif cursor[0] in own_clients and self._room.is_newer_cursor(cursor):
                self._cursors[cursor[0]] = cursor
                self._sessions.publish_cursor(self._session_id, cursor)

    async def _check_access_and_register(self, clients: Collection[int]) -> tuple[SessionRecord, str | None]:
        """Try once to register the new ids among ``clients``, and return the session and any reason not to write in it.

        That attempt is made at once, since the client may be gone before a second one.
        """
        session, write_refusal = await self._rights.check_access()
        if write_refusal or not (new_clients := find_unowned_client_ids(clients, session) - self._unregistered_clients):
            return session, write_refusal
        if len(self._unregistered_clients | new_clients) > MAX_EDITORS_PER_PARTICIPANT:
            raise UserMistake(f"an agent has at most {MAX_EDITORS_PER_PARTICIPANT:,} client ids in a session")
        try:
            await self._rights.register_client_ids(new_clients)
        except Outage:
            self._unregistered_clients |= new_clients
            self._needs_retry.set()
        return await self._rights.check_access()

    async def _run_retry_loop(self) -> None:
        """Keep trying to register client ids, and ask the client again for the left-out edits once they can
        be accepted.
        """
        while await self._needs_retry.wait():
            if unregistered := set(self._unregistered_clients):
                with suppress(Outage):  # no majority
                    await self._rights.register_client_ids(unregistered)
                    self._unregistered_clients -= unregistered
                    self._request_missing_edits()
                    await self._publish_cursors(
                        [self._pending_cursors.pop(client) for client in unregistered & self._pending_cursors.keys()]
                    )
            if self._clocks_at_early_edit not in (None, self._room.document.clocks):
                self._clocks_at_early_edit = None
                self._request_missing_edits()
            if not self._unregistered_clients and self._clocks_at_early_edit is None:
                self._needs_retry.clear()
            await asyncio.sleep(RETRY_CHECK_SECONDS)

    async def _run_heartbeat_loop(self) -> None:
        """At each heartbeat, check the agent's rights, and send all cursors and any new warnings."""
        while True:
            session, _ = await self._rights.check_access()
            self._queue_message(self._room.encode_cursors())
            self._send_limit_warnings(session)
            await asyncio.sleep(HEARTBEAT_SECONDS)

    async def _run_send_loop(self, send: Callable[[bytes], Awaitable[None]]) -> None:
        """Send the queued messages to the client, checking its rights before each one."""
        while True:
            message = await self._outgoing.get()
            await self._rights.check_access()
            await send(message)
            self._unsent_bytes -= len(message)

    def _queue_message(self, message: bytes) -> None:
        """Queue a message for the client, or mark the client as too slow if too many bytes are waiting."""
        if self._unsent_bytes > 2 * MAX_SESSION_BYTES:
            self._too_slow.set()
        elif not self._too_slow.is_set():
            self._unsent_bytes += len(message)
            self._outgoing.put_nowait(message)

    def _request_missing_edits(self) -> None:
        """Send the document's state vector, which the client answers with the edits that this replica lacks."""
        self._queue_message(pack_values(SYNC, STEP_1, self._room.document.encode_state_vector()))

    def _send_limit_warnings(self, session: SessionRecord) -> None:
        for warning in list_limit_warnings(
            session, self._sessions.get_used_size_share(self._session_id), self._sessions.now()
        ):
            self._send_notice_once(warning)

    def _send_notice_once(self, text: str | None) -> None:
        if text and text not in self._sent_notices:
            self._sent_notices.add(text)
            self._queue_message(encode_notice(text))

    def _get_own_client_ids(self, session: SessionRecord) -> frozenset[int]:
        client_ids = (
            participant.editors for participant in session.participants if participant.name == self._rights.name
        )
        return frozenset(next(client_ids, ()))


def encode_notice(text: str) -> bytes:
    """Encode ``text`` as the protocol's only message with free text, which y-websocket prints as a warning."""
    return pack_values(AUTH, 0, text)


def find_unowned_client_ids(clients: Collection[int], session: SessionRecord) -> set[int]:
    """Return those of ``clients`` that are neither reserved for replicas nor registered to a participant."""
    unreserved = {client for client in clients if client not in RESERVED_CLIENT_IDS}
    return unreserved and unreserved.difference(*(participant.editors for participant in session.participants))


def _parse_cursors(reader: BinaryReader, agent_name: str) -> list[Cursor]:
    """Parse the cursors of an awareness message, and set ``by`` in each state to the agent's name."""
    cursors = []
    for _ in range(min(reader.read_varint(), MAX_EDITORS_PER_PARTICIPANT)):
        client = reader.read_varint()
        counter = reader.read_varint()
        text = reader.read_string()
        try:
            state = json.loads(text)
            size = len(json.dumps(state and state | {"by": ""}, allow_nan=False))
            text = json.dumps(None if state is None else state | {"by": agent_name})
        except ValueError, TypeError, RecursionError:
            raise Malformed from None
        if size > MAX_AWARENESS_CHARACTERS:
            raise UserMistake(f"an awareness state has at most {MAX_AWARENESS_CHARACTERS:,} characters")
        cursors.append((client, counter, text))
    return cursors


async def _raise_outage_when_set(event: asyncio.Event, reason: str) -> None:
    await event.wait()
    raise Outage(reason)
