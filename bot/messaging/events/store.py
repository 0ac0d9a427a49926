"""Keeps the records of all events in SQLite, so that a reader can continue anywhere without a replay of the log."""

import json
from collections.abc import Iterable
from functools import lru_cache
from hashlib import sha256
from pathlib import Path

import apsw

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index, RepoId
from bot.log.history import START_INDEX, HistoryReader
from bot.messaging.bus.port import MAX_BATCH_MESSAGES
from bot.messaging.database import LazyDatabase
from bot.messaging.events.record import EventPosition, EventRecord
from bot.record import codec
from bot.record.plain import to_plain_json

RECORD_FORMAT_VERSION = 1
"""The version of the stored records. Increase it when old records can no longer be read.

The store is then filled again, and readers lose their position.
"""

_REPO_COLUMN = "json_extract(CAST(record AS TEXT), '$.item.repository_id')"
_TYPE_COLUMN = "json_extract(CAST(record AS TEXT), '$.change.type')"
_INBOX_COLUMN = "json_extract(CAST(record AS TEXT), '$.change.inbox')"
_SCHEMA = f"""
CREATE TABLE IF NOT EXISTS events (
    idx INTEGER, nth INTEGER, id TEXT UNIQUE, record BLOB, PRIMARY KEY (idx, nth)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS events_by_topic ON events ({_REPO_COLUMN}, {_TYPE_COLUMN}, idx, nth);
CREATE INDEX IF NOT EXISTS events_by_inbox ON events ({_INBOX_COLUMN}, idx, nth) WHERE {_INBOX_COLUMN} IS NOT NULL;
CREATE TABLE IF NOT EXISTS progress (one INTEGER PRIMARY KEY, idx INTEGER, digest TEXT);
CREATE TABLE IF NOT EXISTS inboxes (holder TEXT PRIMARY KEY, idx INTEGER, nth INTEGER) WITHOUT ROWID;
"""
_SELECT_AFTER = "SELECT record FROM events WHERE (idx, nth) > (?, ?) ORDER BY idx, nth LIMIT ?"
_SELECT_BEFORE = "SELECT record FROM events WHERE (idx, nth) < (?, ?) ORDER BY idx DESC, nth DESC LIMIT ?"
_SELECT_BY_INBOX = f"""SELECT record FROM events INDEXED BY events_by_inbox
    WHERE {_INBOX_COLUMN} IN (?, ?) AND {_INBOX_COLUMN} IS NOT NULL AND (idx, nth) > (?, ?) ORDER BY idx, nth LIMIT ?"""  # noqa: S608 constants
_SELECT_BY_REPO_AND_TYPE = f"""SELECT record FROM events WHERE (idx, nth) IN (
    SELECT idx, nth FROM events INDEXED BY events_by_topic
    WHERE {_REPO_COLUMN} IN (SELECT value FROM json_each(?)) AND {_TYPE_COLUMN} IN (SELECT value FROM json_each(?))
    AND (idx, nth) < (?, ?) ORDER BY idx DESC, nth DESC LIMIT ?) ORDER BY idx DESC, nth DESC"""  # noqa: S608 constants


class EventStore:
    """The SQLite database of event records, and of how far each inbox has been read. Its methods raise Outage."""

    def __init__(self, path: Path | None, history: HistoryReader) -> None:
        self._db = LazyDatabase(path, _SCHEMA)
        self._history = history
        self._read_page_cached = lru_cache(8)(self._read_page)  # most readers ask for the same, newest records

    def find_resume_index(self) -> Index:
        """Return the index of the log entry up to which the store is complete.

        The store is emptied if it was made from another log, as after a restore.
        """
        for index, digest in self._db.execute("SELECT idx, digest FROM progress"):
            if digest == self._hash_log_entry(index):
                return Index(index)
        with self._db.transaction():
            self._db.execute("DELETE FROM events; DELETE FROM progress; DELETE FROM inboxes")
        self._read_page_cached.cache_clear()
        return START_INDEX

    def add_records(self, records: Iterable[EventRecord], upto: Index) -> None:
        """Store ``records`` in one transaction, and note that the log is processed up to ``upto``.

        Each record can be found before the next one is taken from ``records``.
        """
        with self._db.transaction():
            for record in records:
                row = (*record.position, record.id, to_plain_json(record))
                self._db.execute("INSERT INTO events VALUES (?, ?, ?, ?)", *row)
            self._db.execute("REPLACE INTO progress VALUES (1, ?, ?)", upto, self._hash_log_entry(upto))
        self._read_page_cached.cache_clear()

    def find_position(self, event_id: str) -> EventPosition | None:
        """Return the position of the event with this id, or None."""
        rows = self._db.execute("SELECT idx, nth FROM events WHERE id = ?", event_id)
        return rows[0] if rows else None

    def read_after(self, position: EventPosition) -> tuple[EventRecord, ...]:
        """Return one page of the records after ``position``, the oldest first."""
        return self._read_page_cached(_SELECT_AFTER, position)

    def read_before(self, position: EventPosition) -> tuple[EventRecord, ...]:
        """Return one page of the records before ``position``, the newest first."""
        return self._read_page_cached(_SELECT_BEFORE, position)

    def read_inbox_records(self, after: EventPosition, first_inbox: str, second_inbox: str) -> list[EventRecord]:
        """Return one page of the records after ``after`` that are in either inbox, the oldest first.

        The query reads no other records.
        """
        rows = self._db.execute(_SELECT_BY_INBOX, first_inbox, second_inbox, *after, MAX_BATCH_MESSAGES)
        return [codec.decode_document(EventRecord, row[0]) for row in rows]

    def read_matching_before(
        self, before: EventPosition, repos: Iterable[RepoId], types: Iterable[str], limit: int
    ) -> list[EventRecord]:
        """Return up to ``limit`` records before ``before`` that have one of ``types`` and an item in ``repos``.

        The newest comes first. The query reads no other records.
        """
        rows = self._db.execute(_SELECT_BY_REPO_AND_TYPE, json.dumps([*repos]), json.dumps([*types]), *before, limit)
        return [codec.decode_document(EventRecord, row[0]) for row in rows]

    def get_inbox_position(self, holder: str) -> EventPosition:
        """Return how far ``holder`` has read its inbox."""
        rows = self._db.execute("SELECT idx, nth FROM inboxes WHERE holder = ?", holder)
        return rows[0] if rows else (START_INDEX, 0)

    def set_inbox_position(self, holder: str, position: EventPosition) -> None:
        """Record that ``holder`` has read its inbox up to ``position``."""
        self._db.execute("REPLACE INTO inboxes VALUES (?, ?, ?)", holder, *position)

    def close(self) -> None:
        self._db.close()

    def _read_page(self, sql: str, position: EventPosition) -> tuple[EventRecord, ...]:
        return tuple(
            codec.decode_document(EventRecord, row[0]) for row in self._db.execute(sql, *position, MAX_BATCH_MESSAGES)
        )

    def _hash_log_entry(self, index: Index) -> str:
        """Return a hash of the log entry at ``index`` and the record format, which shows what log the store
        was made from.
        """
        try:
            return sha256(codec.encode_document((RECORD_FORMAT_VERSION, self._history.get_entry(index)))).hexdigest()
        except apsw.Error as error:
            raise Outage(f"the database cannot be read: {error}") from error
