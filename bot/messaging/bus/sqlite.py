"""Implements the bus in a SQLite file, which the processes of one machine share, or in the memory of this process."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import closing
from pathlib import Path
from time import monotonic

import apsw

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Duration, Instant
from bot.messaging.bus.port import MAX_BATCH_MESSAGES, MESSAGE_RETENTION_MS, BusMessage, ReceivedMessage
from bot.messaging.database import LazyDatabase
from bot.system.clock import wall_clock
from bot.system.notifier import Notifier

POLL_INTERVAL_SECONDS = 0.004
"""The time between two checks for messages that another process published. All waiting readers share one check."""

_SCHEMA = """
CREATE TABLE IF NOT EXISTS topics (topic TEXT PRIMARY KEY, last TEXT) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS messages (
    position INTEGER PRIMARY KEY AUTOINCREMENT, topic TEXT, at INTEGER, body BLOB);
CREATE INDEX IF NOT EXISTS by_topic ON messages (topic);
CREATE TABLE IF NOT EXISTS groups (
    topic TEXT, name TEXT, confirmed INTEGER, PRIMARY KEY (topic, name)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS queues (name TEXT PRIMARY KEY, jobs BLOB) WITHOUT ROWID;
"""
_SELECT_GROUP_POSITION = "SELECT confirmed FROM groups WHERE topic = ?1 AND name = ?2"
_SELECT_NEXT_MESSAGES = f"""SELECT position, body FROM messages WHERE topic = ?1
    AND position > ({_SELECT_GROUP_POSITION}) ORDER BY position LIMIT {MAX_BATCH_MESSAGES}"""  # noqa: S608 no input
_SELECT_NEWEST_POSITION = "SELECT seq FROM sqlite_sequence"
_UPDATE_GROUP_POSITION = "UPDATE groups SET confirmed = max(confirmed, ?) WHERE topic = ? AND name = ?"
_DELETE_OLD_MESSAGES = """DELETE FROM messages WHERE topic = ?1
    AND position < coalesce((SELECT min(position) FROM messages WHERE topic = ?1 AND at >= ?2), position + 1)
    AND position <= coalesce((SELECT min(confirmed) FROM groups WHERE topic = ?1), position)"""
_SELECT_OLDEST_UNREAD = """SELECT name, min((SELECT at FROM messages WHERE topic = groups.topic AND position > confirmed
    ORDER BY position LIMIT 1)) AS oldest FROM groups GROUP BY name HAVING oldest IS NOT NULL"""


def read_consumer_lag(path: Path, now: Instant) -> dict[str, Duration]:
    """Return, for each consumer group that is behind, the age of its oldest unacknowledged message.

    The file at ``path`` is only read. Raises Misconfigured.
    """
    if not path.exists():
        return {}
    try:
        with closing(apsw.Connection(str(path), apsw.SQLITE_OPEN_READONLY)) as db:
            db.set_busy_timeout(5_000)
            return {name: Duration(now - published_at) for name, published_at in db.execute(_SELECT_OLDEST_UNREAD)}
    except apsw.Error as error:
        raise Misconfigured(f"{path} cannot be read ({error}): see `ecos doctor`") from None


class SqliteBus:
    """Implements ``Bus`` in SQLite. Without a ``path``, the bus exists only in the memory of this process."""

    def __init__(self, path: Path | None = None, now: Callable[[], Instant] = wall_clock) -> None:
        self._now = now
        self._db = LazyDatabase(path, _SCHEMA)
        self._is_shared = path is not None
        self._published = Notifier()
        self._newest_position: object = None
        self._waiting_readers = 0
        self._poll_timer: asyncio.TimerHandle | None = None

    async def get_last_id(self, topic: str) -> str | None:
        rows = self._db.execute("SELECT last FROM topics WHERE topic = ?", topic)
        return rows[0][0] if rows else None

    async def publish(self, topic: str, after: str | None, messages: Sequence[BusMessage]) -> bool:
        if not messages:
            return await self.get_last_id(topic) == after
        with self._db.transaction():
            if await self.get_last_id(topic) != after:
                return False
            now = self._now()
            for message in messages:
                self._db.execute("INSERT INTO messages VALUES (NULL, ?, ?, ?)", topic, now, message.body)
            self._db.execute("REPLACE INTO topics VALUES (?, ?)", topic, messages[-1].id)
            newest = self._db.execute(_SELECT_NEWEST_POSITION)
        self._newest_position = newest
        self._published.notify_all()
        return True

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[ReceivedMessage]:
        deadline = monotonic() + wait
        while True:
            rows = self._db.execute(_SELECT_NEXT_MESSAGES, topic, group)
            if not rows and not self._db.execute(_SELECT_GROUP_POSITION, topic, group):
                self._db.execute("INSERT OR IGNORE INTO groups VALUES (?, ?, 0)", topic, group)
                continue
            seconds_left = deadline - monotonic()
            if rows or seconds_left <= 0:
                return [ReceivedMessage(str(position), body) for position, body in rows]
            await self._wait_for_message(seconds_left)

    async def acknowledge(self, topic: str, group: str, messages: Sequence[ReceivedMessage]) -> None:
        if messages:
            await asyncio.sleep(0)  # other readers get their messages first
            self._db.execute(_UPDATE_GROUP_POSITION, int(messages[-1].position), topic, group)

    async def trim_topic(self, topic: str, retention: Duration = MESSAGE_RETENTION_MS) -> None:
        self._db.execute(_DELETE_OLD_MESSAGES, topic, self._now() - retention)

    async def delete_topic(self, topic: str) -> None:
        with self._db.transaction():
            for table in ("topics", "messages", "groups"):
                self._db.execute(f"DELETE FROM {table} WHERE topic = ?", topic)  # noqa: S608 no input

    async def load_queue(self, queue: str) -> bytes:
        rows = self._db.execute("SELECT jobs FROM queues WHERE name = ?", queue)
        return rows[0][0] if rows else b""

    async def compare_and_swap_queue(self, queue: str, old: bytes, new: bytes) -> bool:
        with self._db.transaction():
            if await self.load_queue(queue) != old:
                return False
            self._db.execute("REPLACE INTO queues VALUES (?, ?)", queue, new)
        return True

    async def close(self) -> None:
        self._db.close()

    async def _wait_for_message(self, seconds: float) -> None:
        """Wait until a message is published, for at most ``seconds``. A shared file is polled meanwhile."""
        if self._is_shared and not self._waiting_readers:
            self._poll_timer = asyncio.get_running_loop().call_later(POLL_INTERVAL_SECONDS, self._poll_for_messages)
        self._waiting_readers += 1
        try:
            await self._published.wait(self._published.notification_count, seconds)
        finally:
            self._waiting_readers -= 1
            if self._poll_timer is not None and not self._waiting_readers:
                self._poll_timer.cancel()

    def _poll_for_messages(self) -> None:
        """Wake the waiting readers if another process has published a message, and schedule the next poll."""
        self._poll_timer = asyncio.get_running_loop().call_later(POLL_INTERVAL_SECONDS, self._poll_for_messages)
        try:
            newest = self._db.execute(_SELECT_NEWEST_POSITION)
        except Outage:
            newest = None  # the readers wake, and get the error from their own queries
        if newest is None or newest != self._newest_position:
            self._newest_position = newest
            self._published.notify_all()
