"""The bus in a SQLite file, which the processes of one machine share, or in the memory of this process."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import closing
from pathlib import Path
from time import monotonic

import apsw

from bot.errors import Misconfigured, Outage
from bot.messaging.bus.port import BATCH, KEPT, Delivery, Message
from bot.messaging.database import Database
from bot.system.clock import wall_clock
from bot.system.notifier import Notifier
from bot.vocabulary import Duration, Instant

POLL = 0.004
"""Seconds between two looks for messages that another process published. All waiting readers share one look."""

_SCHEMA = """
CREATE TABLE IF NOT EXISTS topics (topic TEXT PRIMARY KEY, last TEXT) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY AUTOINCREMENT, topic TEXT, at INTEGER, body BLOB);
CREATE INDEX IF NOT EXISTS by_topic ON messages (topic);
CREATE TABLE IF NOT EXISTS groups (
    topic TEXT, name TEXT, confirmed INTEGER, PRIMARY KEY (topic, name)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS queues (name TEXT PRIMARY KEY, jobs BLOB) WITHOUT ROWID;
"""
_GROUP = "SELECT confirmed FROM groups WHERE topic = ?1 AND name = ?2"
_NEXT = f"""SELECT position, body FROM messages WHERE topic = ?1
    AND position > ({_GROUP}) ORDER BY position LIMIT {BATCH}"""  # noqa: S608 no input
_NEWEST = "SELECT seq FROM sqlite_sequence"
_CONFIRM = "UPDATE groups SET confirmed = max(confirmed, ?) WHERE topic = ? AND name = ?"
_TRIM = """DELETE FROM messages WHERE topic = ?1
    AND position < coalesce((SELECT min(position) FROM messages WHERE topic = ?1 AND at >= ?2), position + 1)
    AND position <= coalesce((SELECT min(confirmed) FROM groups WHERE topic = ?1), position)"""
_UNREAD = """SELECT name, min((SELECT at FROM messages WHERE topic = groups.topic AND position > confirmed
    ORDER BY position LIMIT 1)) AS oldest FROM groups GROUP BY name HAVING oldest IS NOT NULL"""


def unread_in(path: Path, now: Instant) -> dict[str, Duration]:
    """For each group that is behind, the age of its oldest message. It only reads. Raises Misconfigured."""
    if not path.exists():
        return {}
    try:
        with closing(apsw.Connection(str(path), apsw.SQLITE_OPEN_READONLY)) as db:
            db.set_busy_timeout(5_000)
            return {name: Duration(now - at) for name, at in db.execute(_UNREAD)}
    except apsw.Error as error:
        raise Misconfigured(f"{path} cannot be read ({error}): see `ecos doctor`") from None


class SqliteBus:
    """See ``Bus`` for what the methods promise. Without a ``path`` it is in this process alone."""

    def __init__(self, path: Path | None = None, now: Callable[[], Instant] = wall_clock) -> None:
        self._now = now
        self._db = Database(path, _SCHEMA)
        self._shared = path is not None
        self._published = Notifier()
        self._newest: object = None
        self._waiting = 0
        self._timer: asyncio.TimerHandle | None = None

    async def last(self, topic: str) -> str | None:
        rows = self._db.run("SELECT last FROM topics WHERE topic = ?", topic)
        return rows[0][0] if rows else None

    async def publish(self, topic: str, after: str | None, messages: Sequence[Message]) -> bool:
        if not messages:
            return await self.last(topic) == after
        with self._db.transaction():
            if await self.last(topic) != after:
                return False
            now = self._now()
            for one in messages:
                self._db.run("INSERT INTO messages VALUES (NULL, ?, ?, ?)", topic, now, one.body)
            self._db.run("REPLACE INTO topics VALUES (?, ?)", topic, messages[-1].id)
            newest = self._db.run(_NEWEST)
        self._newest = newest
        self._published.notify_all()
        return True

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[Delivery]:
        end = monotonic() + wait
        while True:
            rows = self._db.run(_NEXT, topic, group)
            if not rows and not self._db.run(_GROUP, topic, group):
                self._db.run("INSERT OR IGNORE INTO groups VALUES (?, ?, 0)", topic, group)
                continue
            left = end - monotonic()
            if rows or left <= 0:
                return [Delivery(str(position), body) for position, body in rows]
            await self._wait(left)

    async def confirm(self, topic: str, group: str, deliveries: Sequence[Delivery]) -> None:
        if deliveries:
            await asyncio.sleep(0)  # other readers get their messages first
            self._db.run(_CONFIRM, int(deliveries[-1].position), topic, group)

    async def trim(self, topic: str, kept: Duration = KEPT) -> None:
        self._db.run(_TRIM, topic, self._now() - kept)

    async def delete(self, topic: str) -> None:
        with self._db.transaction():
            for table in ("topics", "messages", "groups"):
                self._db.run(f"DELETE FROM {table} WHERE topic = ?", topic)  # noqa: S608 no input

    async def load(self, queue: str) -> bytes:
        rows = self._db.run("SELECT jobs FROM queues WHERE name = ?", queue)
        return rows[0][0] if rows else b""

    async def swap(self, queue: str, old: bytes, new: bytes) -> bool:
        with self._db.transaction():
            if await self.load(queue) != old:
                return False
            self._db.run("REPLACE INTO queues VALUES (?, ?)", queue, new)
        return True

    async def close(self) -> None:
        self._db.close()

    async def _wait(self, seconds: float) -> None:
        if self._shared and not self._waiting:
            self._timer = asyncio.get_running_loop().call_later(POLL, self._look)
        self._waiting += 1
        try:
            await self._published.wait(self._published.notification_count, seconds)
        finally:
            self._waiting -= 1
            if self._timer is not None and not self._waiting:
                self._timer.cancel()

    def _look(self) -> None:
        self._timer = asyncio.get_running_loop().call_later(POLL, self._look)
        try:
            newest = self._db.run(_NEWEST)
        except Outage:
            newest = None  # the readers wake, and get the error from their own queries
        if newest is None or newest != self._newest:
            self._newest = newest
            self._published.notify_all()
