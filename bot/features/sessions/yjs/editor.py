"""One Yjs client in a session. https://github.com/yjs/y-protocols/blob/master/PROTOCOL.md."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Collection
from contextlib import nullcontext, suppress
from functools import partial
from typing import Protocol

from bot.errors import Outage, UserMistake
from bot.features.sessions.yjs.authorship import check
from bot.features.sessions.yjs.binary import Malformed, Reader, pack
from bot.features.sessions.yjs.document import RESERVED
from bot.features.sessions.yjs.room import (
    AUTH,
    AWARENESS,
    QUERY,
    STEP_1,
    STEP_2,
    SYNC,
    UPDATE,
    Cursor,
    Room,
)
from bot.features.sessions.yjs.service import SIZE, Sessions
from bot.features.sessions.yjs.update import UNCHANGED, decode
from bot.features.sessions.yjs.warnings import warnings
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import MAX_EDITORS_PER_PARTICIPANT, Session
from bot.system.clock import wall_clock

CURSOR_SIZE = 4_000
"""Characters of a client's awareness state."""
BEAT = 5.0
"""Seconds between two heartbeats; y-websocket gives up after 30. Rights are checked with each message."""
AGAIN = 0.1
"""Seconds between two checks whether early edits can be accepted now."""
LARGE = 50_000
"""Updates of this many bytes or more are checked in a thread, one at a time per replica."""


class Rights(Protocol):
    """The rights of one agent in one session."""

    @property
    def name(self) -> str: ...

    async def check(self) -> tuple[Session, str | None]:
        """The session, and why the agent may not write in it. Raises UserMistake if it may not read, and Outage."""

    async def register(self, clients: Collection[int]) -> None:
        """Make these client ids the agent's, except those that the log has given to others."""


class Editor:
    """``_unknown``: unregistered client ids that it used. ``_early``: the document when edits last came early."""

    def __init__(self, sessions: Sessions, name: SessionId, room: Room, rights: Rights) -> None:
        self._sessions = sessions
        self._name = name
        self._room = room
        self._rights = rights
        self._out: asyncio.Queue[bytes] = asyncio.Queue()
        self._unsent = 0
        self._slow = asyncio.Event()
        self._unsettled = asyncio.Event()
        self._unknown: set[int] = set()
        self._early: dict[int, int] | None = None
        self._cursors: dict[int, Cursor] = {}
        self._held: dict[int, Cursor] = {}
        self._told: set[str] = set()

    async def run(
        self, receive: Callable[[], Awaitable[bytes]], send: Callable[[bytes], Awaitable[None]]
    ) -> None:
        """Raises UserMistake if the client should not reconnect, and Outage if it should."""
        self._room.editors[self._send] = self._rights.name
        self._sessions.announce()
        self._ask()
        work = (
            self._read(receive),
            self._write(send),
            self._settle(),
            self._beat(),
            _end(self._room.ended, "something was erased: connect again"),
            _end(self._slow, "you read too slowly: connect again"),
        )
        tasks = [asyncio.create_task(one) for one in work]
        try:
            await asyncio.gather(*tasks)
        finally:
            for task in tasks:
                task.cancel()
            del self._room.editors[self._send]
            self._sessions.announce()
            for client, counter, _ in self._cursors.values():
                self._sessions.show(self._name, (client, counter, "null"))

    async def _read(self, receive: Callable[[], Awaitable[bytes]]) -> None:
        while True:
            reader = Reader(await receive())
            sort = reader.number()
            step = reader.number() if sort == SYNC else None
            if step == STEP_1:
                self._send(pack(SYNC, STEP_2, self._room.document.beyond(reader.block())))
            elif step in (STEP_2, UPDATE):
                large = len(data := reader.block()) > LARGE
                async with self._sessions.large if large else nullcontext():
                    await self._take(data, fresh=step == UPDATE, large=large)
            elif sort == AWARENESS:
                await self._show(_cursors(Reader(reader.block()), self._rights.name))
            elif sort == QUERY:
                self._send(self._room.cursors())
            else:
                raise Malformed
            await asyncio.sleep(0)

    async def _take(self, data: bytes, *, fresh: bool, large: bool) -> None:
        """Accept an update. ``fresh``: the client sent it as its own new edit, not as part of a sync."""
        update = await asyncio.to_thread(decode, data) if large else decode(data)
        session, barred = await self._admit({one.client for one in update.insertions})
        name = self._rights.name
        if self._room.ended.is_set():
            return
        document = self._room.document
        now = max(self._sessions.now(), wall_clock())
        document = document.for_check() if large else document
        judge = partial(check, update, document, name, self._own(session), now)
        checked = await asyncio.to_thread(judge) if large else judge()
        unknown = unowned(checked.foreign, session)
        if barred and (checked.accepted.insertions or (fresh and (checked.accepted or unknown))):
            raise UserMistake(barred)
        if barred:
            self._tell(barred if checked.accepted or unknown else None)
            return
        if checked.accepted and large:
            await self._sessions.write_large(self._name, name, checked.accepted)
        elif checked.accepted:
            self._sessions.write(self._name, name, checked.accepted)
        self._warn(session)
        if checked.deletes_notes:
            self._tell(UNCHANGED)
        if fresh and checked.foreign - unknown:
            self._tell("edits under the client id of another were left out: use a new Y.Doc")
        if checked.early:
            if self._early is None:
                self._early = dict(document.clocks)
            self._unsettled.set()

    async def _show(self, cursors: Collection[Cursor]) -> None:
        """Publish the client's own cursors. Clients also repeat those of others, which are dropped."""
        session, barred = await self._admit([one[0] for one in cursors])
        if barred:
            return
        own = self._own(session)
        unknown = unowned([one[0] for one in cursors], session)
        for cursor in cursors:
            if cursor[0] in unknown:
                self._held[cursor[0]] = cursor
            elif cursor[0] in own and self._room.is_new(cursor):
                self._cursors[cursor[0]] = cursor
                self._sessions.show(self._name, cursor)

    async def _admit(self, clients: Collection[int]) -> tuple[Session, str | None]:
        """The rights, after one attempt to register new client ids: the client may be gone before a second."""
        session, barred = await self._rights.check()
        if barred or not (new := unowned(clients, session) - self._unknown):
            return session, barred
        if len(self._unknown | new) > MAX_EDITORS_PER_PARTICIPANT:
            raise UserMistake(
                f"an agent has at most {MAX_EDITORS_PER_PARTICIPANT:,} client ids in a session"
            )
        try:
            await self._rights.register(new)
        except Outage:
            self._unknown |= new
            self._unsettled.set()
        return await self._rights.check()

    async def _settle(self) -> None:
        """Ask the client again for the edits that were left out, once they can be accepted."""
        while await self._unsettled.wait():
            if unknown := set(self._unknown):
                with suppress(Outage):  # no majority
                    await self._rights.register(unknown)
                    self._unknown -= unknown
                    self._ask()
                    await self._show([self._held.pop(one) for one in unknown & self._held.keys()])
            if self._early not in (None, self._room.document.clocks):
                self._early = None
                self._ask()
            if not self._unknown and self._early is None:
                self._unsettled.clear()
            await asyncio.sleep(AGAIN)

    async def _beat(self) -> None:
        while True:
            session, _ = await self._rights.check()
            self._send(self._room.cursors())
            self._warn(session)
            await asyncio.sleep(BEAT)

    async def _write(self, send: Callable[[bytes], Awaitable[None]]) -> None:
        while True:
            message = await self._out.get()
            await self._rights.check()
            await send(message)
            self._unsent -= len(message)

    def _send(self, message: bytes) -> None:
        if self._unsent > 2 * SIZE:
            self._slow.set()
        elif not self._slow.is_set():
            self._unsent += len(message)
            self._out.put_nowait(message)

    def _ask(self) -> None:
        self._send(pack(SYNC, STEP_1, self._room.document.state()))

    def _warn(self, session: Session) -> None:
        for warning in warnings(session, self._sessions.filled(self._name), self._sessions.now()):
            self._tell(warning)

    def _tell(self, words: str | None) -> None:
        if words and words not in self._told:
            self._told.add(words)
            self._send(notice(words))

    def _own(self, session: Session) -> frozenset[int]:
        own = (one.editors for one in session.participants if one.name == self._rights.name)
        return frozenset(next(own, ()))


def notice(words: str) -> bytes:
    """The protocol's only message with free text. y-websocket prints it as a warning."""
    return pack(AUTH, 0, words)


def unowned(clients: Collection[int], session: Session) -> set[int]:
    free = {one for one in clients if one not in RESERVED}
    return free and free.difference(*(one.editors for one in session.participants))


def _cursors(reader: Reader, name: str) -> list[Cursor]:
    """Each state gets ``by``, the agent's name."""
    found = []
    for _ in range(min(reader.number(), MAX_EDITORS_PER_PARTICIPANT)):
        client = reader.number()
        counter = reader.number()
        text = reader.string()
        try:
            state = json.loads(text)
            size = len(json.dumps(state and state | {"by": ""}, allow_nan=False))
            text = json.dumps(None if state is None else state | {"by": name})
        except (ValueError, TypeError, RecursionError):
            raise Malformed from None
        if size > CURSOR_SIZE:
            raise UserMistake(f"an awareness state has at most {CURSOR_SIZE:,} characters")
        found.append((client, counter, text))
    return found


async def _end(event: asyncio.Event, why: str) -> None:
    await event.wait()
    raise Outage(why)
