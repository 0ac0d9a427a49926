"""Writes and reads the ledger's slots with SQL, in the tables that ``schema`` defines.

The caller holds the lock and the transaction.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing
from functools import cache
from itertools import chain, groupby
from operator import itemgetter
from typing import Any

import apsw

from bot.basics.record import replace
from bot.basics.vocabulary import CommentId, Index, Instant, RepoId, Term, TextId
from bot.log.history import LogSlot
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry
from bot.record.text import Place, Text

Row = tuple[Any, ...]
"""A row as SQLite returns it; its columns depend on the statement."""


def parse_slot_row(row: Row) -> LogSlot:
    """Build a slot from a row with its index, term, kind, key, payload, time and mark."""
    index, term, kind, key, payload, stamped_at, mark = row
    return LogSlot(
        index=Index(index),
        term=Term(term),
        kind=kind,
        key=key,
        payload=payload,
        stamped_at=Instant(stamped_at),
        mark=mark,
    )


def build_text_row(text: Text, index: Index) -> Row:
    """Return the columns to insert for ``text``: its id, salt, content, entry index and place."""
    content = text.content.encode("utf-8", "surrogatepass")
    place = text.place
    if place is None:
        return (text.id, text.salt, content, index, None, None, None)
    return (text.id, text.salt, content, index, place.repo, place.number, place.comment)


def parse_text_row(row: Row) -> Text:
    """Build a text from a row with its id, salt, content and place."""
    stored_id, salt, content, repo, number, comment = row
    place = None if repo is None else Place(RepoId(repo), number, CommentId(comment))
    return Text(TextId(stored_id), salt, content.decode("utf-8", "surrogatepass"), place)


HashedEntries = Sequence[tuple[CommittedEntry, bytes]]
"""Committed entries, each with its hash."""

_ROWS_PER_STATEMENT = 64
"""The most rows in one statement. Fewer calls into SQLite are faster, since each releases and retakes Python's GIL."""

# With the default, ABORT, SQLite would copy each page first, to undo this statement alone.
_INSERT_ENTRIES = """INSERT OR ROLLBACK INTO entries
    (idx, term, kind, key, stamped_at, recorded_at, first, hash, mark, payload) VALUES {}"""
_INSERT_TEXTS = "INSERT OR IGNORE INTO texts VALUES {}"
_DELETE_TEXTS = "DELETE FROM texts WHERE id IN ({})"
_COMMIT_ENTRIES = """UPDATE entries SET recorded_at = column2, first = column3, hash = column4
    FROM (VALUES {}) WHERE idx = column1"""
# With IN, SQLite would first build a temporary table of the keys. CROSS makes them the outer loop.
_SELECT_FIRST_TIMES = """SELECT kind, key, recorded_at FROM (VALUES {}) CROSS JOIN entries ON key = column1
    WHERE first = 1"""
_SELECT_SLOTS = """SELECT e.idx, term, kind, key, payload, stamped_at, mark,
    (SELECT sum(length(content)) FROM texts WHERE idx = e.idx)
    FROM entries e WHERE e.idx > ? ORDER BY e.idx LIMIT ?"""
_SELECT_TEXTS_IN_RANGE = """SELECT idx, id, salt, content, repo, number, comment FROM texts
    WHERE idx > ? AND idx <= ? ORDER BY idx, rowid"""
_CREATE_RECORDS_TABLE = """CREATE TABLE IF NOT EXISTS records
    (kind TEXT NOT NULL, number INTEGER NOT NULL, value BLOB NOT NULL, PRIMARY KEY (kind, number)) STRICT"""
"""Creates the table of PBFT records. Only a member of a PBFT group has it, so other ledgers keep their schema."""
_SELECT_RECORDS = "SELECT number, value FROM records WHERE kind = ? AND number > ? ORDER BY number LIMIT ?"
_PUT_RECORDS = "INSERT OR REPLACE INTO records VALUES {}"
_DELETE_RECORD = "DELETE FROM records WHERE kind = ? AND number = ?"


def read_slots(db: apsw.Connection, after: Index, limit: int) -> tuple[LogSlot, ...]:
    """Return up to ``limit`` slots after the index ``after``, with their texts.

    The result ends early with the slot that brings its size to a megabyte.
    """
    slots: dict[Index, LogSlot] = {}
    size = 0
    with db, closing(db.execute(_SELECT_SLOTS, (after, limit))) as rows:
        for row in rows:
            slots[row[0]] = parse_slot_row(row[:-1])
            size += len(row[4]) + (row[-1] or 0)
            if size > MAX_BATCH_BYTES:
                break
        texts = db.execute(_SELECT_TEXTS_IN_RANGE, (after, after + len(slots))).fetchall()
    for index, text_rows in groupby(texts, itemgetter(0)):
        slots[index] = replace(slots[index], texts=tuple(parse_text_row(row[1:]) for row in text_rows))
    return tuple(slots.values())


def read_first_times(db: apsw.Connection, keys: set[str]) -> dict[tuple[str, str], Instant]:
    """Return when the last ``first`` entry was recorded for each (kind, key) whose key is in ``keys``."""
    first_times: dict[tuple[str, str], Instant] = {}
    for statement in _build_statements(_SELECT_FIRST_TIMES, [(key,) for key in keys]):
        for kind, key, time in db.execute(*statement):
            first_times[kind, key] = max(time, first_times.get((kind, key), time))
    return first_times


def delete_slots_after(db: apsw.Connection, after: Index) -> None:
    """Delete the slots after the index ``after``, with their texts."""
    db.execute("DELETE FROM entries WHERE idx > ?", (after,))
    db.execute("DELETE FROM texts WHERE idx > ?", (after,))


def store_slots(db: apsw.Connection, slots: Sequence[LogSlot], hashed_entries: HashedEntries) -> None:
    """Insert ``slots``, and mark ``hashed_entries`` as committed, whether they are among these slots or older."""
    commit_columns = {
        committed.entry.index: (committed.entry.recorded_at, committed.first, digest)
        for committed, digest in hashed_entries
    }
    entries: list[Row] = []
    for slot in slots:
        leading_columns = (slot.index, slot.term, slot.kind, slot.key, slot.stamped_at)
        entries.append(leading_columns + commit_columns.pop(slot.index, (None, None, None)) + (slot.mark, slot.payload))
    texts = [build_text_row(text, slot.index) for slot in slots for text in slot.texts]
    _execute_for_rows(db, _COMMIT_ENTRIES, [(index, *columns) for index, columns in commit_columns.items()])
    _execute_for_rows(db, _INSERT_ENTRIES, entries)
    _execute_for_rows(db, _INSERT_TEXTS, texts)


def read_records(db: apsw.Connection, kind: str, after: int, limit: int) -> list[Row]:
    """Return up to ``limit`` PBFT records of ``kind`` whose number is above ``after``, in order."""
    if not db.execute("SELECT 1 FROM sqlite_schema WHERE name = 'records'").fetchall():
        return []
    return db.execute(_SELECT_RECORDS, (kind, after, limit)).fetchall()


def store_records(db: apsw.Connection, records: Sequence[Row]) -> None:
    """Insert or replace PBFT records, and delete those whose value is None."""
    db.execute(_CREATE_RECORDS_TABLE)
    _execute_for_rows(db, _PUT_RECORDS, [record for record in records if record[2] is not None])
    if deleted := [record[:2] for record in records if record[2] is None]:
        db.executemany(_DELETE_RECORD, deleted)


def erase_texts(db: apsw.Connection, texts: Sequence[TextId]) -> None:
    """Delete ``texts`` from the ledger. SQLite's ``secure_delete`` overwrites their bytes."""
    _execute_for_rows(db, _DELETE_TEXTS, [(text,) for text in texts])


def _execute_for_rows(db: apsw.Connection, sql: str, rows: list[Row]) -> None:
    """Execute ``sql`` for all ``rows``, with many rows in each statement."""
    if not rows:
        return
    for statement in _build_statements(sql, rows):
        db.execute(*statement)


def _build_statements(sql: str, rows: list[Row]) -> Iterator[tuple[str, Row]]:
    """Split ``rows`` into chunks, and yield the SQL and the flat parameters for each chunk."""
    for start in range(0, len(rows), _ROWS_PER_STATEMENT):
        chunk = rows[start : start + _ROWS_PER_STATEMENT]
        yield (_insert_placeholders(sql, len(chunk), len(chunk[0])), tuple(chain.from_iterable(chunk)))


@cache
def _insert_placeholders(sql: str, row_count: int, column_count: int) -> str:
    """Replace the ``{}`` in ``sql`` by ``?`` placeholders for this many rows and columns."""
    return sql.format(", ".join(["(" + ", ".join("?" * column_count) + ")"] * row_count))
