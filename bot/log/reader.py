"""Reads the ledger: in the process that writes it and, read-only, in any other at the same time.

It must never write, nor keep a transaction open between two calls: that would keep the
write-ahead log from shrinking.
"""

import json
import re
import sys
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing
from itertools import chain, islice
from pathlib import Path
from typing import Any, Self

import apsw

from bot.log.chain import audit
from bot.log.exchange import line
from bot.log.history import PAGE, START, Head, LogCheck, Snapshot, Tip
from bot.log.schema import close, open_reader
from bot.log.tables import Row
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry, Entry, EntryRow
from bot.record.text import CREW_COMMENT_ID, Place, compute_text_id
from bot.vocabulary import CommentId, Index, Instant, IssueId, StateHash, TextId

_COMMITTED = """SELECT idx, term, kind, key, payload, recorded_at, first FROM entries
    WHERE hash IS NOT NULL AND """
# This has no "LIMIT ?", since SQLite would then compile the statement anew each time.
_PAGE = _COMMITTED + "idx > ? ORDER BY idx"
_RUN = _COMMITTED + "idx > ? AND idx <= ? ORDER BY idx LIMIT 64"
"""The limit is small, so that the rows stay in the CPU cache while they are folded."""
_HASHES = "SELECT hash FROM entries WHERE hash IS NOT NULL AND idx > ? ORDER BY idx LIMIT ?"
_ENTRY = _COMMITTED + "idx = ?"
_BY_KEY = _COMMITTED + "key = ? ORDER BY idx"
_NEWEST = _COMMITTED + "kind = ? ORDER BY idx DESC LIMIT 1"
_HEAD = (
    "SELECT idx, hash, recorded_at FROM entries WHERE hash IS NOT NULL ORDER BY idx DESC LIMIT 1"
)
_TEXT = "SELECT content FROM texts WHERE id = ?"
_TEXTS = """SELECT json_group_object(id, hex(content)) FROM texts
    WHERE id IN (SELECT value FROM json_each(?))"""
_TEXTS_IN = "SELECT id FROM texts WHERE repo = ?"
_COMMENTS = "SELECT DISTINCT comment FROM texts WHERE repo = ? AND number = ?"
_TEXTS_BY = "SELECT id FROM texts WHERE idx = ?"
_TEXTS_BETWEEN = "SELECT id, idx FROM texts WHERE idx > ? AND idx <= ? AND"
_HOLDS = "CAST(content AS TEXT) LIKE ? ESCAPE '!'"
_TEXTS_FROM = (
    "SELECT rowid, id, salt, content, idx FROM texts WHERE rowid > ? ORDER BY rowid LIMIT ?"
)
_SNAPSHOT = """SELECT idx, fold_version, state_hash, blob FROM snapshots
    WHERE fold_version = ? ORDER BY idx DESC LIMIT 1"""


class LedgerReader:
    """See ``Reading`` for what the methods promise."""

    def __init__(self, path: Path, vfs: str | None = None) -> None:
        """Open read-only. Raises ``Misconfigured`` if ``path`` is not a ledger of ecos."""
        self.path = path
        self._reader = open_reader(path, vfs)
        self._reading = threading.Lock()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        with self._reading:
            close(self._reader)

    def head(self) -> Head:
        row = self._one(_HEAD, ())
        return Head(Index(row[0]), row[1], Instant(row[2])) if row else Head()

    def tip(self) -> Tip:
        row = self._one("SELECT idx, term FROM entries ORDER BY idx DESC LIMIT 1", ())
        return Tip(*row) if row else Tip()

    def meta(self, name: str) -> str | None:
        """A text that is kept beside the log, such as a field of ``Vote``."""
        row = self._one("SELECT value FROM meta WHERE name = ?", (name,))
        return row[0] if row else None

    def page(self, after: Index, limit: int = PAGE) -> tuple[CommittedEntry, ...]:
        page: list[CommittedEntry] = []
        size = 0
        with self._reading, closing(self._reader.execute(_PAGE, (after,))) as rows:
            for index, term, kind, key, payload, recorded_at, first in islice(rows, limit):
                page.append(
                    CommittedEntry(
                        Entry(
                            index=index,
                            term=term,
                            kind=kind,
                            key=key,
                            payload=payload,
                            recorded_at=recorded_at,
                        ),
                        first == 1,
                    )
                )
                size += len(payload)
                if size >= MAX_BATCH_BYTES:
                    break
        return tuple(page)

    def read(self, after: Index = START, limit: int | None = None) -> Iterator[CommittedEntry]:
        return map(_committed, self.rows(after, limit))

    def rows(self, after: Index = START, limit: int | None = None) -> Iterator[EntryRow]:
        return chain.from_iterable(self._runs(after, limit))

    def _runs(self, after: Index, limit: int | None) -> Iterator[list[Row]]:
        """Faster than :meth:`page`, since it does not add up sizes. A run may therefore have up to 16 MB."""
        end = sys.maxsize if limit is None else min(after + limit, sys.maxsize)
        while rows := self._all(_RUN, (after, end)):
            yield rows
            after = rows[-1][0]

    def entry(self, index: Index) -> CommittedEntry | None:
        row = self._one(_ENTRY, (index,))
        return _committed(row) if row else None

    def by_key(self, key: str) -> tuple[CommittedEntry, ...]:
        return tuple(_committed(row) for row in self._all(_BY_KEY, (key,)))

    def at(self, instant: Instant) -> Index:
        """Binary search: times never decrease along the log, so the column needs no database index."""
        low = 0
        high = int(self.head().index)
        while low < high:
            middle = (low + high + 1) // 2
            row = self._one("SELECT recorded_at FROM entries WHERE idx = ?", (middle,))
            if row and row[0] <= instant:
                low = middle
            else:
                high = middle - 1
        return Index(low)

    def text(self, text_id: TextId) -> str | None:
        row = self._one(_TEXT, (text_id,))
        return row[0].decode("utf-8", "surrogatepass") if row else None

    def texts(self, ids: Iterable[TextId]) -> dict[TextId, str]:
        """Fetches all in one row: beside a busy thread, each row would wait for the GIL."""
        ((found,),) = self._all(_TEXTS, (json.dumps([*ids]),))
        return {
            name: bytes.fromhex(content).decode("utf-8", "surrogatepass")
            for name, content in json.loads(found).items()
        }

    def texts_at(self, place: Place, upto: Index, limit: int) -> tuple[TextId, ...]:
        sql = _TEXTS_IN
        values: tuple[int, ...] = (place.repo,)
        if place.number:
            sql = f"{sql} AND number = ?"
            values = (*values, place.number)
        if place.comment:
            sql = f"{sql} AND comment = ?"
            values = (*values, place.comment)
        rows = self._all(f"{sql} AND idx <= ? LIMIT ?", (*values, upto, limit))
        return tuple(TextId(name) for (name,) in rows)

    def comments_at(self, item: IssueId) -> frozenset[CommentId]:
        rows = self._all(_COMMENTS, (item.repo, item.number))
        return frozenset(CommentId(one) for (one,) in rows if one not in (0, CREW_COMMENT_ID))

    def texts_with(
        self, words: Sequence[str], after: Index, upto: Index
    ) -> tuple[tuple[TextId, Index], ...]:
        if not words:
            return ()
        holds = " OR ".join([_HOLDS] * len(words))
        rows = self._all(
            f"{_TEXTS_BETWEEN} ({holds}) ORDER BY idx, id", (after, upto, *map(_like, words))
        )
        return tuple((TextId(name), Index(index)) for name, index in rows)

    def texts_from(self, index: Index) -> tuple[TextId, ...]:
        """Texts that were stored with this entry and still exist."""
        return tuple(TextId(name) for (name,) in self._all(_TEXTS_BY, (index,)))

    def latest_snapshot(self, fold_version: int) -> Snapshot | None:
        row = self._one(_SNAPSHOT, (fold_version,))
        return Snapshot(Index(row[0]), row[1], StateHash(row[2]), row[3]) if row else None

    def newest_fold(self) -> int:
        """The newest version of the fold that made a snapshot; 0 without one."""
        row = self._one("SELECT max(fold_version) FROM snapshots", ())
        return (row[0] or 0) if row else 0

    def newest(self, kind: str) -> CommittedEntry | None:
        row = self._one(_NEWEST, (kind,))
        return _committed(row) if row else None

    def verify(self) -> LogCheck:
        checked = 0

        def counted() -> Iterator[tuple[CommittedEntry, bytes]]:
            nonlocal checked
            for row in self._everything():
                yield row
                checked += 1

        try:
            verdict = audit(counted())
            return verdict if not verdict.holds else self._verify_texts(verdict)
        except (apsw.Error, TypeError, ValueError) as error:
            return LogCheck(checked, Index(checked + 1), f"cannot be read: {error}")

    def export(self, write: Callable[[bytes], object]) -> int:
        lines = 0
        for committed, digest in self._everything():
            write(line(committed, digest))
            lines += 1
        return lines

    def copy_to(self, path: Path) -> None:
        """Write the ledger as it is now into ``path``, a new or empty file. Others may write the ledger meanwhile.

        Unlike a copy of the files, it has no erased texts in unused pages, and needs no write-ahead log beside it. It
        belongs to no group: a member that started from it would have forgotten its votes. Raises apsw.Error.
        """
        with self._reading:
            self._reader.execute("VACUUM INTO ?", (str(path),))
        with closing(apsw.Connection(str(path))) as copy:
            copy.execute("DELETE FROM meta WHERE name NOT IN ('schema', 'term')")
            if copy.table_exists("main", "records"):
                copy.execute("DROP TABLE records; VACUUM")

    def _verify_texts(self, log: LogCheck) -> LogCheck:
        after = 0
        while rows := self._all(_TEXTS_FROM, (after, PAGE)):
            for _, name, salt, content, index in rows:
                if compute_text_id(salt, content) != name:
                    reason = f"text {name} does not match its digest"
                    return LogCheck(log.checked, Index(index), reason)
            after = rows[-1][0]
        return log

    def _everything(self) -> Iterator[tuple[CommittedEntry, bytes]]:
        after = Index(0)
        while page := self.page(after):
            hashes = self._all(_HASHES, (after, len(page)))
            yield from zip(page, (digest for (digest,) in hashes), strict=True)
            after = page[-1].entry.index

    def _one(self, sql: str, values: tuple[Any, ...]) -> Row | None:
        rows = self._all(sql, values)
        return rows[0] if rows else None

    def _all(self, sql: str, values: tuple[Any, ...]) -> list[Row]:
        with self._reading:
            return self._reader.execute(sql, values).fetchall()


def _like(word: str) -> str:
    """The LIKE pattern for texts that contain ``word``."""
    literal = re.sub("([!%_])", r"!\1", word)
    return f"%{literal}%"


def _committed(row: EntryRow) -> CommittedEntry:
    index, term, kind, key, payload, recorded_at, first = row
    return CommittedEntry(
        Entry(index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=recorded_at),
        first == 1,
    )
