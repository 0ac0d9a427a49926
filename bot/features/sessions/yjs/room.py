"""A loaded document with the editors that are connected to it, and the messages of y-websocket."""

import asyncio
from collections import deque
from collections.abc import Callable, Iterable
from time import monotonic

from bot.features.sessions.yjs.binary import pack
from bot.features.sessions.yjs.document import Document

SYNC, AWARENESS, AUTH, QUERY = range(4)
STEP_1, STEP_2, UPDATE = range(3)
CURSOR_LASTS = 30.0
"""Seconds until a cursor expires, as in Yjs. Clients repeat their state more often."""
TURN = 8_000
"""Bytes of updates after which to yield to other coroutines."""

Cursor = tuple[int, int, str]
"""The awareness of one client: its id, a counter, and JSON, which is ``null`` when it has left."""


class Room:
    """``editors``: how to send to each, and its agent. ``ended``: the document was replaced or deleted."""

    def __init__(self) -> None:
        self.document = Document(lambda update: self._send(SYNC, UPDATE, update))
        self.editors: dict[Callable[[bytes], None], str] = {}
        self.ended = asyncio.Event()
        self.backlog: deque[bytes] = deque()
        self.loaded = False
        self.used = monotonic()
        self._cursors: dict[int, tuple[float, Cursor]] = {}

    def add_soon(self, updates: Iterable[bytes]) -> None:
        """Merge ``updates`` in the background, since gossip may bring megabytes at once."""
        if not self.backlog:
            asyncio.get_running_loop().call_soon(self._add_some)
        self.backlog += updates

    def is_new(self, cursor: Cursor) -> bool:
        known = self._cursors.get(cursor[0])
        return known is None or _order(cursor) > _order(known[1])

    def show(self, cursor: Cursor) -> None:
        if self.is_new(cursor):
            self._cursors[cursor[0]] = monotonic(), cursor
            self._send(AWARENESS, pack(1, *cursor))

    def cursors(self) -> bytes:
        oldest = monotonic() - CURSOR_LASTS
        self._cursors = {key: one for key, one in self._cursors.items() if one[0] > oldest}
        fields = (field for _, cursor in self._cursors.values() for field in cursor)
        return pack(AWARENESS, pack(len(self._cursors), *fields))

    def _add_some(self) -> None:
        size = 0
        try:
            while self.backlog and size < TURN:
                self.document.add(update := self.backlog.popleft())
                size += len(update)
        finally:
            if self.backlog:
                asyncio.get_running_loop().call_soon(self._add_some)

    def _send(self, *fields: int | bytes) -> None:
        message = pack(*fields) if self.editors else b""
        for send in self.editors:
            send(message)


def _order(cursor: Cursor) -> tuple[int, bool]:
    return cursor[1], cursor[2] == "null"
