"""The documents of one replica. Keeps store and rooms in step with the log, and implements gossip's ``Streams``."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from time import monotonic

import structlog

from bot.errors import UserMistake
from bot.features.sessions.yjs.edit import Eraser, unpacked
from bot.features.sessions.yjs.room import Room
from bot.features.sessions.yjs.store import Store
from bot.features.sessions.yjs.warnings import MISSING
from bot.record.session import SessionId, Strategy
from bot.state.feature_tables.sessions import SESSIONS, Session
from bot.state.model import State
from bot.vocabulary import TextId

IDLE = 600.0
"""Seconds after which a document without editors leaves memory."""


class Documents:
    """Its methods raise Outage if the store fails. ``missing``: the sessions that it lacked at the start."""

    def __init__(
        self, store: Store, state: Callable[[], State], words: Callable[[TextId], str | None]
    ) -> None:
        self.store = store
        self.rooms: dict[str, Room] = {}
        self.missing: set[str] = set()
        self.read = store.read
        self._state = state
        self._words = words
        self._wanted: dict[str, Session] = {}
        self._lengths: dict[str, dict[str, int]] = {}
        self._followed: object = None
        self._turn = asyncio.Lock()

    def lengths(self) -> Mapping[str, Mapping[str, int]]:
        return self._lengths

    def extend(
        self, topic: str, origin: str, updates: Sequence[bytes], *, own: bool = False
    ) -> None:
        """Edits that arrive after their erasure are stored without the words. ``own`` ones are merged at once."""
        edits = [*map(Eraser(self._wanted[topic].erasures), updates)]
        self.store.extend(topic, origin, edits)
        if (room := self.rooms.get(topic)) and not own:
            room.add_soon(unpacked(one).update for one in edits)
        elif room:
            for one in edits:
                room.document.add(unpacked(one).update)

    async def room(self, name: SessionId) -> Room:
        """The session's room, loaded and up to date with the log. Raises UserMistake if the session is gone."""
        while True:
            await self.follow()
            if name not in self._wanted:
                raise UserMistake(f"the session {name} was deleted")
            if (room := self.rooms.get(name)) and room.backlog:
                await asyncio.sleep(0)
            elif room and room.loaded:
                room.used = monotonic()
                return room
            async with self._turn:
                if name in self._wanted and name not in self.rooms:
                    await self._load(name)

    async def follow(self) -> None:
        """Carry out what the log says: new sessions, notes from comments, erasures and deletions."""
        while SESSIONS.of(self._state()) is not self._followed:
            async with self._turn:
                await self._follow(self._state())

    def erased(self, texts: Sequence[TextId]) -> None:
        """Drop the documents that have one of these texts of the log."""
        for name in self.rooms.keys() & self._wanted:
            if {one.words.text for one in self._wanted[name].logged}.intersection(texts):
                self._drop(name)

    def tidy(self) -> None:
        self.store.wipe()
        for name, room in [*self.rooms.items()]:
            if not room.editors and monotonic() - room.used > IDLE:
                self._drop(name)

    async def _follow(self, state: State) -> None:
        store = self.store
        table = SESSIONS.of(state)
        store.open()
        wanted: dict[str, Session] = {
            name: one for name, one in table.items() if one.strategy is Strategy.EVENTUAL
        }
        if self._followed is None and (missing := wanted.keys() - store.sessions):
            self.missing |= missing
            structlog.get_logger().warning(MISSING, sessions=sorted(missing))
        for name in wanted.keys() - store.sessions:
            store.register(name, wanted[name].index, 0)
        self._wanted = wanted
        self._lengths = {name: store.lengths[name] for name in wanted}
        for name in store.sessions.keys() - wanted:
            if store.sessions[name][0] <= state.applied:  # else this replica still copies the log
                self._drop(name)
                store.delete(name)
        for name, session in wanted.items():
            if store.sessions[name][1] != len(session.erasures):
                self._drop(name)
                await store.rewrite(name, Eraser(session.erasures))
                store.register(name, session.index, len(session.erasures))
            if room := self.rooms.get(name):
                room.document.add_logged(session.logged, self._words)
        store.wipe()
        self._followed = table

    async def _load(self, name: SessionId) -> None:
        room = self.rooms[name] = Room()
        try:
            room.document.add_logged(self._wanted[name].logged, self._words)
            async for _, _, edits in self.store.pages(name):
                for one in edits:
                    room.document.add(unpacked(one).update)
            room.loaded = True
        finally:
            if not room.loaded:
                self._drop(name)

    def _drop(self, name: str) -> None:
        if room := self.rooms.pop(name, None):
            room.ended.set()
