"""The SQL that writes and reads the ledger's slots, by ``schema``. The caller holds the lock and the transaction."""

from collections.abc import Iterator, Sequence
from contextlib import closing
from functools import cache
from itertools import chain, groupby
from operator import itemgetter
from typing import Any

import apsw

from bot.frozen import replace
from bot.log.history import Slot
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry
from bot.record.text import Place, Text
from bot.vocabulary import CommentId, Index, Instant, RepoId, Term, TextId

Row = tuple[Any, ...]
"""A row as SQLite returns it; its columns depend on the statement."""


def slot_of(row: Row) -> Slot:
    """From index, term, kind, key, payload, time, mark."""
    index, term, kind, key, payload, stamped_at, mark = row
    return Slot(
        index=Index(index),
        term=Term(term),
        kind=kind,
        key=key,
        payload=payload,
        stamped_at=Instant(stamped_at),
        mark=mark,
    )


def text_row(text: Text, index: Index) -> Row:
    """The columns to insert: id, salt, content, entry, and place."""
    content = text.content.encode("utf-8", "surrogatepass")
    place = text.place
    if place is None:
        return (text.id, text.salt, content, index, None, None, None)
    return (text.id, text.salt, content, index, place.repo, place.number, place.comment)


def text_of(row: Row) -> Text:
    """From id, salt, content, and place."""
    name, salt, content, repo, number, comment = row
    place = None if repo is None else Place(RepoId(repo), number, CommentId(comment))
    return Text(TextId(name), salt, content.decode("utf-8", "surrogatepass"), place)


Settled = Sequence[tuple[CommittedEntry, bytes]]
"""Committed entries, each with its hash."""

_ROWS = 64
"""Rows per statement. Fewer calls into SQLite are faster, since each one releases and retakes Python's GIL."""

# With the default, ABORT, SQLite would copy each page first, to undo this statement alone.
_INSERT = """INSERT OR ROLLBACK INTO entries
    (idx, term, kind, key, stamped_at, recorded_at, first, hash, mark, payload) VALUES {}"""
_INSERT_TEXTS = "INSERT OR IGNORE INTO texts VALUES {}"
_ERASE = "DELETE FROM texts WHERE id IN ({})"
_SETTLE = """UPDATE entries SET recorded_at = column2, first = column3, hash = column4
    FROM (VALUES {}) WHERE idx = column1"""
# With IN, SQLite would first build a temporary table of the keys. CROSS makes them the outer loop.
_KNOWN = """SELECT kind, key, recorded_at FROM (VALUES {}) CROSS JOIN entries ON key = column1
    WHERE first = 1"""
_SLOTS = """SELECT e.idx, term, kind, key, payload, stamped_at, mark,
    (SELECT sum(length(content)) FROM texts WHERE idx = e.idx)
    FROM entries e WHERE e.idx > ? ORDER BY e.idx LIMIT ?"""
_TEXTS = """SELECT idx, id, salt, content, repo, number, comment FROM texts
    WHERE idx > ? AND idx <= ? ORDER BY idx, rowid"""
_RECORDS = """CREATE TABLE IF NOT EXISTS records
    (kind TEXT NOT NULL, number INTEGER NOT NULL, value BLOB NOT NULL, PRIMARY KEY (kind, number)) STRICT"""
"""Only a member of a PBFT group has this table, so other ledgers keep their schema."""
_READ_RECORDS = (
    "SELECT number, value FROM records WHERE kind = ? AND number > ? ORDER BY number LIMIT ?"
)
_PUT_RECORDS = "INSERT OR REPLACE INTO records VALUES {}"
_DELETE_RECORD = "DELETE FROM records WHERE kind = ? AND number = ?"


def read_slots(db: apsw.Connection, after: Index, limit: int) -> tuple[Slot, ...]:
    """The slots with their texts, up to the one that brings their size to a megabyte."""
    slots: dict[Index, Slot] = {}
    size = 0
    with db, closing(db.execute(_SLOTS, (after, limit))) as rows:
        for row in rows:
            slots[row[0]] = slot_of(row[:-1])
            size += len(row[4]) + (row[-1] or 0)
            if size > MAX_BATCH_BYTES:
                break
        texts = db.execute(_TEXTS, (after, after + len(slots))).fetchall()
    for index, some in groupby(texts, itemgetter(0)):
        slots[index] = replace(slots[index], texts=tuple(text_of(row[1:]) for row in some))
    return tuple(slots.values())


def known(db: apsw.Connection, keys: set[str]) -> dict[tuple[str, str], Instant]:
    """When the last ``first`` entry of each kind was recorded under these keys."""
    found: dict[tuple[str, str], Instant] = {}
    for statement in _statements(_KNOWN, [(key,) for key in keys]):
        for kind, key, time in db.execute(*statement):
            found[kind, key] = max(time, found.get((kind, key), time))
    return found


def cut(db: apsw.Connection, after: Index) -> None:
    db.execute("DELETE FROM entries WHERE idx > ?", (after,))
    db.execute("DELETE FROM texts WHERE idx > ?", (after,))


def store(db: apsw.Connection, slots: Sequence[Slot], settled: Settled) -> None:
    """Insert ``slots``, and commit ``settled``, whether they are among these or older."""
    fates = {one.entry.index: (one.entry.recorded_at, one.first, digest) for one, digest in settled}
    entries: list[Row] = []
    for slot in slots:
        head = (slot.index, slot.term, slot.kind, slot.key, slot.stamped_at)
        entries.append(head + fates.pop(slot.index, (None, None, None)) + (slot.mark, slot.payload))
    texts = [text_row(text, slot.index) for slot in slots for text in slot.texts]
    _run(db, _SETTLE, [(index, *fate) for index, fate in fates.items()])
    _run(db, _INSERT, entries)
    _run(db, _INSERT_TEXTS, texts)


def read_records(db: apsw.Connection, kind: str, after: int, limit: int) -> list[Row]:
    if not db.execute("SELECT 1 FROM sqlite_schema WHERE name = 'records'").fetchall():
        return []
    return db.execute(_READ_RECORDS, (kind, after, limit)).fetchall()


def store_records(db: apsw.Connection, records: Sequence[Row]) -> None:
    db.execute(_RECORDS)
    _run(db, _PUT_RECORDS, [one for one in records if one[2] is not None])
    if deleted := [one[:2] for one in records if one[2] is None]:
        db.executemany(_DELETE_RECORD, deleted)


def erase(db: apsw.Connection, texts: Sequence[TextId]) -> None:
    """Delete ``texts``; ``secure_delete`` overwrites them."""
    _run(db, _ERASE, [(text,) for text in texts])


def _run(db: apsw.Connection, sql: str, rows: list[Row]) -> None:
    if not rows:
        return
    for statement in _statements(sql, rows):
        db.execute(*statement)


def _statements(sql: str, rows: list[Row]) -> Iterator[tuple[str, Row]]:
    for start in range(0, len(rows), _ROWS):
        some = rows[start : start + _ROWS]
        yield _marked(sql, len(some), len(some[0])), tuple(chain.from_iterable(some))


@cache
def _marked(sql: str, rows: int, columns: int) -> str:
    return sql.format(", ".join(["(" + ", ".join("?" * columns) + ")"] * rows))
