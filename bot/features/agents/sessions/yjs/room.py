"""A loaded document with the editors that are connected to it, and the message types of y-websocket."""

import asyncio
from collections import deque
from collections.abc import Callable, Iterable
from time import monotonic

from bot.features.agents.sessions.yjs.binary import pack_values
from bot.features.agents.sessions.yjs.document import SessionDocument

SYNC, AWARENESS, AUTH, QUERY = range(4)
STEP_1, STEP_2, UPDATE = range(3)
CURSOR_LIFETIME_SECONDS = 30.0
"""The time until a cursor expires, as in Yjs. Clients repeat their state more often than this."""
MERGE_BATCH_BYTES = 8_000
"""After merging this many bytes of updates, a room lets other coroutines run."""

Cursor = tuple[int, int, str]
"""The awareness of one client: its id, a counter, and its state as JSON, which is ``null`` when it has left."""


class SessionRoom:
    """A session's document in memory, which broadcasts its updates and cursors to the connected editors."""

    def __init__(self) -> None:
        self.document = SessionDocument(lambda update: self._broadcast(SYNC, UPDATE, update))
        self.editors: dict[Callable[[bytes], None], str] = {}
        """Maps the function that sends to each connected editor to the name of that editor's agent."""
        self.ended = asyncio.Event()
        """The event that is set when the document was replaced or deleted."""
        self.backlog: deque[bytes] = deque()
        self.is_loaded = False
        self.last_used_at = monotonic()
        self._cursors: dict[int, tuple[float, Cursor]] = {}

    def merge_in_background(self, updates: Iterable[bytes]) -> None:
        """Merge ``updates`` in the background, since gossip may bring megabytes at once."""
        if not self.backlog:
            asyncio.get_running_loop().call_soon(self._merge_backlog_batch)
        self.backlog += updates

    def is_newer_cursor(self, cursor: Cursor) -> bool:
        """Return whether ``cursor`` is newer than the one that the room has for the same client."""
        stored = self._cursors.get(cursor[0])
        return stored is None or _get_cursor_version(cursor) > _get_cursor_version(stored[1])

    def publish_cursor(self, cursor: Cursor) -> None:
        """Store ``cursor`` and send it to all editors, if it is newer than the client's last one."""
        if self.is_newer_cursor(cursor):
            self._cursors[cursor[0]] = monotonic(), cursor
            self._broadcast(AWARENESS, pack_values(1, *cursor))

    def encode_cursors(self) -> bytes:
        """Drop the expired cursors, and return an awareness message with all the others."""
        oldest = monotonic() - CURSOR_LIFETIME_SECONDS
        self._cursors = {
            client: timed_cursor for client, timed_cursor in self._cursors.items() if timed_cursor[0] > oldest
        }
        fields = (field for _, cursor in self._cursors.values() for field in cursor)
        return pack_values(AWARENESS, pack_values(len(self._cursors), *fields))

    def _merge_backlog_batch(self) -> None:
        size = 0
        try:
            while self.backlog and size < MERGE_BATCH_BYTES:
                self.document.add_update(update := self.backlog.popleft())
                size += len(update)
        finally:
            if self.backlog:
                asyncio.get_running_loop().call_soon(self._merge_backlog_batch)

    def _broadcast(self, *fields: int | bytes) -> None:
        message = pack_values(*fields) if self.editors else b""
        for send in self.editors:
            send(message)


def _get_cursor_version(cursor: Cursor) -> tuple[int, bool]:
    """Return the key by which one client's cursors are ordered: the counter, and then whether the client has left."""
    return cursor[1], cursor[2] == "null"
