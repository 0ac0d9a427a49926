"""The records of all events in SQLite, so that a reader can go on anywhere without a replay of the log."""

import json
from collections.abc import Iterable
from functools import lru_cache
from hashlib import sha256
from pathlib import Path

import apsw

from bot.errors import Outage
from bot.log.history import START, Reading
from bot.messaging.bus.port import BATCH
from bot.messaging.database import Database
from bot.messaging.events.record import Position, Record
from bot.record import codec
from bot.record.plain import to_plain
from bot.vocabulary import Index, RepoId

VERSION = 1
"""Raise it when stored records can no longer be read: the store is then filled again, and readers lose their place."""

_REPO = "json_extract(CAST(record AS TEXT), '$.item.repository_id')"
_TYPE = "json_extract(CAST(record AS TEXT), '$.change.type')"
_INBOX = "json_extract(CAST(record AS TEXT), '$.change.inbox')"
_SCHEMA = f"""
CREATE TABLE IF NOT EXISTS events (
    idx INTEGER, nth INTEGER, id TEXT UNIQUE, record BLOB, PRIMARY KEY (idx, nth)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS events_by_topic ON events ({_REPO}, {_TYPE}, idx, nth);
CREATE INDEX IF NOT EXISTS events_by_inbox ON events ({_INBOX}, idx, nth) WHERE {_INBOX} IS NOT NULL;
CREATE TABLE IF NOT EXISTS progress (one INTEGER PRIMARY KEY, idx INTEGER, digest TEXT);
CREATE TABLE IF NOT EXISTS inboxes (holder TEXT PRIMARY KEY, idx INTEGER, nth INTEGER) WITHOUT ROWID;
"""
_AFTER = "SELECT record FROM events WHERE (idx, nth) > (?, ?) ORDER BY idx, nth LIMIT ?"
_BEFORE = "SELECT record FROM events WHERE (idx, nth) < (?, ?) ORDER BY idx DESC, nth DESC LIMIT ?"
_OF_INBOXES = f"""SELECT record FROM events INDEXED BY events_by_inbox
    WHERE {_INBOX} IN (?, ?) AND {_INBOX} IS NOT NULL AND (idx, nth) > (?, ?) ORDER BY idx, nth LIMIT ?"""  # noqa: S608 constants
_SELECTED = f"""SELECT record FROM events WHERE (idx, nth) IN (
    SELECT idx, nth FROM events INDEXED BY events_by_topic
    WHERE {_REPO} IN (SELECT value FROM json_each(?)) AND {_TYPE} IN (SELECT value FROM json_each(?))
    AND (idx, nth) < (?, ?) ORDER BY idx DESC, nth DESC LIMIT ?) ORDER BY idx DESC, nth DESC"""  # noqa: S608 constants


class Store:
    """Its methods raise Outage."""

    def __init__(self, path: Path | None, history: Reading) -> None:
        self._db = Database(path, _SCHEMA)
        self._history = history
        self._page = lru_cache(8)(self._read)  # most readers ask for the same, newest records

    def resume(self) -> Index:
        """Up to which entry it is complete. It is emptied if it was made from another log, as after a restore."""
        for index, digest in self._db.run("SELECT idx, digest FROM progress"):
            if digest == self._digest(index):
                return Index(index)
        with self._db.transaction():
            self._db.run("DELETE FROM events; DELETE FROM progress; DELETE FROM inboxes")
        self._page.cache_clear()
        return START

    def add(self, records: Iterable[Record], upto: Index) -> None:
        """Each record can be found before the next one is taken from ``records``."""
        with self._db.transaction():
            for one in records:
                row = (*one.position, one.id, json.dumps(to_plain(one)).encode())
                self._db.run("INSERT INTO events VALUES (?, ?, ?, ?)", *row)
            self._db.run("REPLACE INTO progress VALUES (1, ?, ?)", upto, self._digest(upto))
        self._page.cache_clear()

    def find(self, event: str) -> Position | None:
        rows = self._db.run("SELECT idx, nth FROM events WHERE id = ?", event)
        return rows[0] if rows else None

    def after(self, position: Position) -> tuple[Record, ...]:
        """The next records, the oldest first."""
        return self._page(_AFTER, position)

    def before(self, position: Position) -> tuple[Record, ...]:
        """The previous records, the newest first."""
        return self._page(_BEFORE, position)

    def of_inboxes(self, after: Position, first: str, second: str) -> list[Record]:
        """The next records for either inbox, the oldest first. It reads no others."""
        rows = self._db.run(_OF_INBOXES, first, second, *after, BATCH)
        return [codec.load(Record, row[0]) for row in rows]

    def selected(
        self, before: Position, repos: Iterable[RepoId], types: Iterable[str], limit: int
    ) -> list[Record]:
        """The previous records of these types at items of ``repos``, the newest first. It reads no others."""
        rows = self._db.run(_SELECTED, json.dumps([*repos]), json.dumps([*types]), *before, limit)
        return [codec.load(Record, row[0]) for row in rows]

    def seen(self, holder: str) -> Position:
        """How far ``holder`` has read its inbox."""
        rows = self._db.run("SELECT idx, nth FROM inboxes WHERE holder = ?", holder)
        return rows[0] if rows else (START, 0)

    def see(self, holder: str, position: Position) -> None:
        self._db.run("REPLACE INTO inboxes VALUES (?, ?, ?)", holder, *position)

    def close(self) -> None:
        self._db.close()

    def _read(self, sql: str, position: Position) -> tuple[Record, ...]:
        return tuple(codec.load(Record, row[0]) for row in self._db.run(sql, *position, BATCH))

    def _digest(self, index: Index) -> str:
        try:
            return sha256(codec.dump((VERSION, self._history.entry(index)))).hexdigest()
        except apsw.Error as error:
            raise Outage(f"the ledger cannot be read: {error}") from error
