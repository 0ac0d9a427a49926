"""Reads the ledger, both in the process that writes it and, read-only, in any other process at the same time.

The reader must never write, nor keep a transaction open between two calls: that would keep the write-ahead
log from shrinking.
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

from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, StateHash, TextId
from bot.log.chain import verify_chain
from bot.log.history import ENTRIES_PER_PAGE, START_INDEX, CommittedHead, LogCheck, LogTip, StoredSnapshot
from bot.log.jsonl_export import encode_line
from bot.log.schema import close_connection, open_reader
from bot.log.tables import Row
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry, Entry, EntryRow
from bot.record.text import CREW_COMMENT_ID, Place, compute_text_id

_SELECT_COMMITTED_WHERE = """SELECT idx, term, kind, key, payload, recorded_at, first FROM entries
    WHERE hash IS NOT NULL AND """
# This has no "LIMIT ?", since SQLite would then compile the statement anew each time.
_SELECT_PAGE = _SELECT_COMMITTED_WHERE + "idx > ? ORDER BY idx"
_SELECT_CHUNK = _SELECT_COMMITTED_WHERE + "idx > ? AND idx <= ? ORDER BY idx LIMIT 64"
"""Selects the next entries in a range. The limit is small, so that the rows stay in the CPU cache while they
are folded.
"""
_SELECT_HASHES = "SELECT hash FROM entries WHERE hash IS NOT NULL AND idx > ? ORDER BY idx LIMIT ?"
_SELECT_ENTRY = _SELECT_COMMITTED_WHERE + "idx = ?"
_SELECT_BY_KEY = _SELECT_COMMITTED_WHERE + "key = ? ORDER BY idx"
_SELECT_NEWEST_OF_KIND = _SELECT_COMMITTED_WHERE + "kind = ? ORDER BY idx DESC LIMIT 1"
_SELECT_HEAD = "SELECT idx, hash, recorded_at FROM entries WHERE hash IS NOT NULL ORDER BY idx DESC LIMIT 1"
_SELECT_TEXT = "SELECT content FROM texts WHERE id = ?"
_SELECT_TEXTS_BY_IDS = """SELECT json_group_object(id, hex(content)) FROM texts
    WHERE id IN (SELECT value FROM json_each(?))"""
_SELECT_TEXT_IDS_IN_REPO = "SELECT id FROM texts WHERE repo = ?"
_SELECT_COMMENT_IDS = "SELECT DISTINCT comment FROM texts WHERE repo = ? AND number = ?"
_SELECT_TEXT_IDS_OF_ENTRY = "SELECT id FROM texts WHERE idx = ?"
_SELECT_TEXT_IDS_IN_RANGE = "SELECT id, idx FROM texts WHERE idx > ? AND idx <= ? AND"
_CONTENT_LIKE_CONDITION = "CAST(content AS TEXT) LIKE ? ESCAPE '!'"
_SELECT_TEXT_PAGE = "SELECT rowid, id, salt, content, idx FROM texts WHERE rowid > ? ORDER BY rowid LIMIT ?"
_SELECT_LATEST_SNAPSHOT = """SELECT idx, fold_version, state_hash, blob FROM snapshots
    WHERE fold_version = ? ORDER BY idx DESC LIMIT 1"""


class LedgerReader:
    """Read-only access to a ledger file. It implements ``HistoryReader``, which documents the methods."""

    def __init__(self, path: Path, vfs: str | None = None) -> None:
        """Open the ledger at ``path`` read-only. Raises ``Misconfigured`` if the file is not a ledger of ecos."""
        self.path = path
        self._read_db = open_reader(path, vfs)
        self._read_lock = threading.Lock()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        with self._read_lock:
            close_connection(self._read_db)

    def get_head(self) -> CommittedHead:
        row = self._fetch_one(_SELECT_HEAD, ())
        return CommittedHead(Index(row[0]), row[1], Instant(row[2])) if row else CommittedHead()

    def get_tip(self) -> LogTip:
        row = self._fetch_one("SELECT idx, term FROM entries ORDER BY idx DESC LIMIT 1", ())
        return LogTip(*row) if row else LogTip()

    def get_meta(self, name: str) -> str | None:
        """Return a named value that is kept beside the log, such as a field of ``Vote``, or None."""
        row = self._fetch_one("SELECT value FROM meta WHERE name = ?", (name,))
        return row[0] if row else None

    def is_backup(self) -> bool:
        """Return whether :meth:`copy_to` has written this file, in any release, and no replica has started on it."""
        return self.get_meta("starts") is None and self.get_tip().index > 0

    def read_page(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[CommittedEntry, ...]:
        page: list[CommittedEntry] = []
        size = 0
        with self._read_lock, closing(self._read_db.execute(_SELECT_PAGE, (after,))) as rows:
            for index, term, kind, key, payload, recorded_at, first in islice(rows, limit):
                page.append(
                    CommittedEntry(
                        Entry(index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=recorded_at),
                        first == 1,
                    )
                )
                size += len(payload)
                if size >= MAX_BATCH_BYTES:
                    break
        return tuple(page)

    def read(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[CommittedEntry]:
        return map(CommittedEntry.from_row, self.read_rows(after, limit))

    def read_rows(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[EntryRow]:
        return chain.from_iterable(self._read_row_chunks(after, limit))

    def _read_row_chunks(self, after: Index, limit: int | None) -> Iterator[list[Row]]:
        """Yield the rows of the committed entries after the index ``after``, in chunks.

        This is faster than :meth:`read_page`, since it does not add up sizes. A chunk may therefore have up
        to 16 MB.
        """
        end = sys.maxsize if limit is None else min(after + limit, sys.maxsize)
        while rows := self._fetch_all(_SELECT_CHUNK, (after, end)):
            yield rows
            after = rows[-1][0]

    def get_entry(self, index: Index) -> CommittedEntry | None:
        row = self._fetch_one(_SELECT_ENTRY, (index,))
        return CommittedEntry.from_row(row) if row else None

    def find_entries_by_key(self, key: str) -> tuple[CommittedEntry, ...]:
        return tuple(CommittedEntry.from_row(row) for row in self._fetch_all(_SELECT_BY_KEY, (key,)))

    def find_index_at_time(self, instant: Instant) -> Index:
        """Return the index of the last entry that was recorded at or before ``instant``, by binary search.

        Times never decrease along the log, so the column needs no database index.
        """
        low = 0
        high = int(self.get_head().index)
        while low < high:
            middle = (low + high + 1) // 2
            row = self._fetch_one("SELECT recorded_at FROM entries WHERE idx = ?", (middle,))
            if row and row[0] <= instant:
                low = middle
            else:
                high = middle - 1
        return Index(low)

    def get_text(self, text_id: TextId) -> str | None:
        row = self._fetch_one(_SELECT_TEXT, (text_id,))
        return row[0].decode("utf-8", "surrogatepass") if row else None

    def get_texts(self, ids: Iterable[TextId]) -> dict[TextId, str]:
        """Return the contents of those texts among ``ids`` that still exist, by id.

        All are fetched in one row, since beside a busy thread each row would wait for the GIL.
        """
        ((contents_json,),) = self._fetch_all(_SELECT_TEXTS_BY_IDS, (json.dumps([*ids]),))
        return {
            stored_id: bytes.fromhex(content).decode("utf-8", "surrogatepass")
            for stored_id, content in json.loads(contents_json).items()
        }

    def find_texts_at_place(self, place: Place, upto: Index, limit: int) -> tuple[TextId, ...]:
        sql = _SELECT_TEXT_IDS_IN_REPO
        values: tuple[int, ...] = (place.repo,)
        if place.number:
            sql = f"{sql} AND number = ?"
            values = (*values, place.number)
        if place.comment:
            sql = f"{sql} AND comment = ?"
            values = (*values, place.comment)
        rows = self._fetch_all(f"{sql} AND idx <= ? LIMIT ?", (*values, upto, limit))
        return tuple(TextId(stored_id) for (stored_id,) in rows)

    def find_stored_comments(self, item: IssueId) -> frozenset[CommentId]:
        rows = self._fetch_all(_SELECT_COMMENT_IDS, (item.repo, item.number))
        return frozenset(CommentId(comment) for (comment,) in rows if comment not in (0, CREW_COMMENT_ID))

    def search_texts(self, words: Sequence[str], after: Index, upto: Index) -> tuple[tuple[TextId, Index], ...]:
        if not words:
            return ()
        condition = " OR ".join([_CONTENT_LIKE_CONDITION] * len(words))
        rows = self._fetch_all(
            f"{_SELECT_TEXT_IDS_IN_RANGE} ({condition}) ORDER BY idx, id",
            (after, upto, *map(_build_like_pattern, words)),
        )
        return tuple((TextId(stored_id), Index(index)) for stored_id, index in rows)

    def find_texts_of_entry(self, index: Index) -> tuple[TextId, ...]:
        """Return the ids of the texts that were stored with the entry at ``index`` and still exist."""
        return tuple(TextId(stored_id) for (stored_id,) in self._fetch_all(_SELECT_TEXT_IDS_OF_ENTRY, (index,)))

    def get_latest_snapshot(self, fold_version: int) -> StoredSnapshot | None:
        row = self._fetch_one(_SELECT_LATEST_SNAPSHOT, (fold_version,))
        return StoredSnapshot(Index(row[0]), row[1], StateHash(row[2]), row[3]) if row else None

    def get_newest_fold_version(self) -> int:
        """Return the highest fold version with which a snapshot was made, or 0 if there is no snapshot."""
        row = self._fetch_one("SELECT max(fold_version) FROM snapshots", ())
        return (row[0] or 0) if row else 0

    def find_newest_entry(self, kind: str) -> CommittedEntry | None:
        """Return the newest committed entry of ``kind``, or None."""
        row = self._fetch_one(_SELECT_NEWEST_OF_KIND, (kind,))
        return CommittedEntry.from_row(row) if row else None

    def verify(self) -> LogCheck:
        checked_count = 0

        def read_and_count() -> Iterator[tuple[CommittedEntry, bytes]]:
            nonlocal checked_count
            for row in self._read_entries_with_hashes():
                yield row
                checked_count += 1

        try:
            verification = verify_chain(read_and_count())
            return verification if not verification.is_valid else self._verify_texts(verification)
        except (apsw.Error, TypeError, ValueError) as error:
            return LogCheck(checked_count, Index(checked_count + 1), f"cannot be read: {error}")

    def export(self, write: Callable[[bytes], object]) -> int:
        lines = 0
        for committed, digest in self._read_entries_with_hashes():
            write(encode_line(committed, digest))
            lines += 1
        return lines

    def copy_to(self, path: Path) -> None:
        """Write the ledger as it is now into ``path``, a new or empty file. Others may write the ledger meanwhile.

        Unlike a copy of the files, the result has no erased texts in unused pages, and needs no write-ahead
        log beside it. It belongs to no group, since a member that started from it would have forgotten its
        votes. Raises apsw.Error.
        """
        with self._read_lock:
            self._read_db.execute("VACUUM INTO ?", (str(path),))
        with closing(apsw.Connection(str(path))) as copy:
            copy.execute("DELETE FROM meta WHERE name NOT IN ('schema', 'term')")
            if copy.table_exists("main", "records"):
                copy.execute("DROP TABLE records; VACUUM")

    def _verify_texts(self, chain_check: LogCheck) -> LogCheck:
        """Check that each text matches its digest, and return ``chain_check`` if all do."""
        last_rowid = 0
        while rows := self._fetch_all(_SELECT_TEXT_PAGE, (last_rowid, ENTRIES_PER_PAGE)):
            for _, stored_id, salt, content, index in rows:
                if compute_text_id(salt, content) != stored_id:
                    reason = f"text {stored_id} does not match its digest"
                    return LogCheck(chain_check.checked, Index(index), reason)
            last_rowid = rows[-1][0]
        return chain_check

    def _read_entries_with_hashes(self) -> Iterator[tuple[CommittedEntry, bytes]]:
        after = Index(0)
        while page := self.read_page(after):
            hashes = self._fetch_all(_SELECT_HASHES, (after, len(page)))
            yield from zip(page, (digest for (digest,) in hashes), strict=True)
            after = page[-1].entry.index

    def _fetch_one(self, sql: str, values: tuple[Any, ...]) -> Row | None:
        rows = self._fetch_all(sql, values)
        return rows[0] if rows else None

    def _fetch_all(self, sql: str, values: tuple[Any, ...]) -> list[Row]:
        with self._read_lock:
            return self._read_db.execute(sql, values).fetchall()


def _build_like_pattern(word: str) -> str:
    """Return the LIKE pattern for texts that contain ``word``."""
    literal = re.sub("([!%_])", r"!\1", word)
    return f"%{literal}%"
