"""The database ``sessions.db``, which stores the edits of each session.

A session has one stream of edits for each start of a replica that accepted some. The name of a stream is its
origin.
"""

import asyncio
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Callable, Sequence
from pathlib import Path

from bot.basics.errors import Outage
from bot.messaging.database import LazyDatabase
from bot.system.files import sync_to_disk

EDIT_OVERHEAD_BYTES = 100
"""The bytes that each edit counts towards the size limit, besides its length."""
EDITS_PER_PAGE = 200
"""The most edits that are handled before other coroutines get to run."""
_SCHEMA = """
PRAGMA secure_delete = ON;
CREATE TABLE IF NOT EXISTS sessions (id TEXT PRIMARY KEY, opened INTEGER NOT NULL, erasures INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS edits (
  session TEXT, origin TEXT, nth INTEGER, edit BLOB NOT NULL, PRIMARY KEY (session, origin, nth)
);
"""
_REPAIR_ADVICE = "restore it from a backup, or delete it; a member of a group gets it from the others"


class EditStore:
    """Stores the edits of sessions in SQLite, or in memory if it has no ``path``. Its methods raise Outage."""

    def __init__(self, path: Path | None) -> None:
        self.sessions: dict[str, tuple[int, int]] = {}
        """For each session, the index of the log entry that opened it, and how many of its erasures are carried out."""
        self.lengths: defaultdict[str, dict[str, int]] = defaultdict(dict)
        """The number of edits, by session and origin."""
        self.sizes: Counter[str] = Counter()
        """The bytes that each session counts towards the size limit."""
        self._path = path
        self._db = LazyDatabase(path, _SCHEMA, _REPAIR_ADVICE)
        has_file = path is not None and path.exists()
        self._needs_loading = has_file
        self._needs_purge = has_file

    def open(self) -> None:
        """Load the sessions and their counts of edits from an existing file, unless that has been done."""
        if self._needs_loading:
            self.sessions = {row[0]: row[1:] for row in self._db.execute("SELECT * FROM sessions")}
            for session, origin, count, size in self._db.execute(
                "SELECT session, origin, count(*), sum(length(edit)) FROM edits GROUP BY 1, 2"
            ):
                self._add_to_totals(session, origin, count, size)
            self._needs_loading = False

    def close(self) -> None:
        self._db.close()

    def register_session(self, session: str, opened_index: int, erasure_count: int) -> None:
        """Store the index of the log entry that opened a session, and how many of its erasures are carried out."""
        self._db.execute("REPLACE INTO sessions VALUES (?, ?, ?)", session, opened_index, erasure_count)
        self.sessions[session] = opened_index, erasure_count

    def append_edits(self, session: str, origin: str, edits: Sequence[bytes]) -> None:
        with self._db.transaction():
            for position, edit in enumerate(edits, self.lengths[session].get(origin, 0)):
                self._db.execute("INSERT INTO edits VALUES (?, ?, ?, ?)", session, origin, position, edit)
        self._add_to_totals(session, origin, len(edits), sum(map(len, edits)))

    def read_edits(self, session: str, origin: str, start: int, size: int) -> list[bytes]:
        """Return a stream's edits from number ``start`` on: at least one, and more while they fit into
        ``size`` bytes.
        """
        page_query = "FROM edits WHERE session = ? AND origin = ? AND nth >= ? ORDER BY nth LIMIT ?"
        count = 0
        for (length,) in self._db.execute(f"SELECT length(edit) {page_query}", session, origin, start, EDITS_PER_PAGE):
            size -= length
            count += size >= 0
        rows = self._db.execute(f"SELECT edit {page_query}", session, origin, start, max(count, 1))
        return [edit for (edit,) in rows]

    async def read_pages(self, session: str) -> AsyncIterator[tuple[str, int, list[bytes]]]:
        """Yield a session's edits in pages of (origin, start, edits). They include at least all edits that
        exist now.
        """
        for origin, length in sorted(self.lengths[session].items()):
            start = 0
            while start < length and (edits := self.read_edits(session, origin, start, 64 * 1024)):
                yield origin, start, edits
                start += len(edits)
                await asyncio.sleep(0)

    async def rewrite_edits(self, session: str, transform: Callable[[bytes], bytes]) -> None:
        """Replace each stored edit of a session by what ``transform`` returns for it."""
        async for origin, start, edits in self.read_pages(session):
            changed = [*map(transform, edits)]
            self._needs_purge = True
            with self._db.transaction():
                for position, (old, new) in enumerate(zip(edits, changed, strict=True), start):
                    if old != new:
                        self._db.execute("REPLACE INTO edits VALUES (?, ?, ?, ?)", session, origin, position, new)
            self.sizes[session] += sum(map(len, changed)) - sum(map(len, edits))

    def delete_session(self, session: str) -> None:
        with self._db.transaction():
            self._db.execute("DELETE FROM edits WHERE session = ?", session)
            self._db.execute("DELETE FROM sessions WHERE id = ?", session)
        del self.sessions[session], self.sizes[session]
        self.lengths.pop(session, None)
        self._needs_purge = True

    def purge_deleted_content(self) -> None:
        """Truncate SQLite's write-ahead log, so that it keeps no deleted text.

        While a backup reads the database, this is left to the next call.
        """
        if self._needs_purge:
            self._needs_purge = bool(self._db.execute("PRAGMA wal_checkpoint(TRUNCATE)")[0][0])

    async def flush(self) -> None:
        """Write all edits to the disk, so that they would survive a power loss."""
        if self._path is not None:
            await asyncio.to_thread(_sync_write_ahead_log, Path(f"{self._path}-wal"))

    def _add_to_totals(self, session: str, origin: str, count: int, size: int) -> None:
        self.lengths[session][origin] = self.lengths[session].get(origin, 0) + count
        self.sizes[session] += size + EDIT_OVERHEAD_BYTES * count


def _sync_write_ahead_log(wal_path: Path) -> None:
    """Flush SQLite's write-ahead log to the disk. Raises Outage.

    SQLite holds no lock on that file, so closing it here releases none.
    """
    try:
        sync_to_disk(wal_path)
    except OSError as error:
        raise Outage(f"{wal_path} cannot be written: {error.strerror}") from error
