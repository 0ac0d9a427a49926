"""The bus in a SQLite file, which the processes of one machine share, or in the memory of this process."""

from collections.abc import Sequence
from pathlib import Path
from time import monotonic

from bot.config.clock import wall_clock
from bot.messaging.bell import Bell
from bot.messaging.bus.port import BATCH, KEPT, Delivery, Message
from bot.messaging.database import Database
from bot.vocabulary import Duration

POLL = 0.05
"""Seconds between two looks for messages that another process published."""

_SCHEMA = """
CREATE TABLE IF NOT EXISTS topics (topic TEXT PRIMARY KEY, last TEXT) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY AUTOINCREMENT, topic TEXT, at INTEGER, body BLOB);
CREATE TABLE IF NOT EXISTS groups (
    topic TEXT, name TEXT, confirmed INTEGER, PRIMARY KEY (topic, name)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS queues (name TEXT PRIMARY KEY, jobs BLOB) WITHOUT ROWID;
"""
_GROUP = "SELECT confirmed FROM groups WHERE topic = ? AND name = ?"
_NEXT = (
    "SELECT position, body FROM messages WHERE topic = ? AND position > ? ORDER BY position LIMIT ?"
)
_CONFIRM = "UPDATE groups SET confirmed = max(confirmed, ?) WHERE topic = ? AND name = ?"
_TRIM = """DELETE FROM messages WHERE topic = ?1 AND at < ?2
    AND position <= coalesce((SELECT min(confirmed) FROM groups WHERE topic = ?1), position)"""


class SqliteBus:
    """See ``Bus`` for what the methods promise. Without a ``path`` it is in this process alone."""

    def __init__(self, path: Path | None = None) -> None:
        self._db = Database(path, _SCHEMA)
        self._shared = path is not None
        self._published = Bell()

    async def last(self, topic: str) -> str | None:
        rows = self._db.run("SELECT last FROM topics WHERE topic = ?", topic)
        return rows[0][0] if rows else None

    async def publish(self, topic: str, after: str | None, messages: Sequence[Message]) -> bool:
        with self._db.transaction():
            if await self.last(topic) != after:
                return False
            now = wall_clock()
            for one in messages:
                self._db.run("INSERT INTO messages VALUES (NULL, ?, ?, ?)", topic, now, one.body)
            if messages:
                self._db.run("REPLACE INTO topics VALUES (?, ?)", topic, messages[-1].id)
        self._published.ring()
        return True

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[Delivery]:
        known = self._db.run(_GROUP, topic, group)
        if not known:
            self._db.run("INSERT OR IGNORE INTO groups VALUES (?, ?, 0)", topic, group)
        end = monotonic() + wait
        while True:
            rows = self._db.run(_NEXT, topic, known[0][0] if known else 0, BATCH)
            left = end - monotonic()
            if rows or left <= 0:
                return [Delivery(str(position), body) for position, body in rows]
            await self._published.wait(
                self._published.rung, min(left, POLL) if self._shared else left
            )

    async def confirm(self, topic: str, group: str, deliveries: Sequence[Delivery]) -> None:
        if deliveries:
            self._db.run(_CONFIRM, int(deliveries[-1].position), topic, group)

    async def trim(self, topic: str, kept: Duration = KEPT) -> None:
        self._db.run(_TRIM, topic, wall_clock() - kept)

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
