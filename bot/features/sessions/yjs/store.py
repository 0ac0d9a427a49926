"""``sessions.db``: the edits of each session, in one stream for each run of a replica that accepted some."""

import asyncio
from collections import Counter, defaultdict
from collections.abc import AsyncIterator, Callable, Sequence
from pathlib import Path

from bot.errors import Outage
from bot.messaging.database import Database
from bot.system.files import sync_to_disk

OVERHEAD = 100
"""Bytes that each edit counts towards the size limit, besides its length."""
PAGE = 200
"""Edits after which to yield to other coroutines."""
_SCHEMA = """
PRAGMA secure_delete = ON;
CREATE TABLE IF NOT EXISTS sessions (id TEXT PRIMARY KEY, opened INTEGER NOT NULL, erasures INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS edits (
  session TEXT, origin TEXT, nth INTEGER, edit BLOB NOT NULL, PRIMARY KEY (session, origin, nth)
);
"""
_ADVICE = "restore it from a backup, or delete it; a member of a group gets it from the others"


class Store:
    """In memory without a ``path``. Its methods raise Outage.

    ``sessions``: the index of the entry that opened each, and how many of its erasures are carried out.
    """

    def __init__(self, path: Path | None) -> None:
        self.sessions: dict[str, tuple[int, int]] = {}
        self.lengths: defaultdict[str, dict[str, int]] = defaultdict(dict)
        self.sizes: Counter[str] = Counter()
        self._path = path
        self._db = Database(path, _SCHEMA, _ADVICE)
        has_file = path is not None and path.exists()
        self._unread = has_file
        self._unwiped = has_file

    def open(self) -> None:
        if self._unread:
            self.sessions = {row[0]: row[1:] for row in self._db.run("SELECT * FROM sessions")}
            for session, origin, count, size in self._db.run(
                "SELECT session, origin, count(*), sum(length(edit)) FROM edits GROUP BY 1, 2"
            ):
                self._count(session, origin, count, size)
            self._unread = False

    def close(self) -> None:
        self._db.close()

    def register(self, session: str, opened: int, erasures: int) -> None:
        self._db.run("REPLACE INTO sessions VALUES (?, ?, ?)", session, opened, erasures)
        self.sessions[session] = opened, erasures

    def extend(self, session: str, origin: str, edits: Sequence[bytes]) -> None:
        with self._db.transaction():
            for nth, edit in enumerate(edits, self.lengths[session].get(origin, 0)):
                self._db.run("INSERT INTO edits VALUES (?, ?, ?, ?)", session, origin, nth, edit)
        self._count(session, origin, len(edits), sum(map(len, edits)))

    def read(self, session: str, origin: str, start: int, size: int) -> list[bytes]:
        """At least one edit, and more while they fit into ``size``."""
        page = "FROM edits WHERE session = ? AND origin = ? AND nth >= ? ORDER BY nth LIMIT ?"
        count = 0
        for (length,) in self._db.run(f"SELECT length(edit) {page}", session, origin, start, PAGE):
            size -= length
            count += size >= 0
        rows = self._db.run(f"SELECT edit {page}", session, origin, start, max(count, 1))
        return [edit for (edit,) in rows]

    async def pages(self, session: str) -> AsyncIterator[tuple[str, int, list[bytes]]]:
        """Pages of (origin, start, edits). They include at least all edits that exist now."""
        for origin, length in sorted(self.lengths[session].items()):
            start = 0
            while start < length and (edits := self.read(session, origin, start, 64 * 1024)):
                yield origin, start, edits
                start += len(edits)
                await asyncio.sleep(0)

    async def rewrite(self, session: str, change: Callable[[bytes], bytes]) -> None:
        async for origin, start, edits in self.pages(session):
            changed = [*map(change, edits)]
            self._unwiped = True
            with self._db.transaction():
                for nth, (old, new) in enumerate(zip(edits, changed, strict=True), start):
                    if old != new:
                        self._db.run(
                            "REPLACE INTO edits VALUES (?, ?, ?, ?)", session, origin, nth, new
                        )
            self.sizes[session] += sum(map(len, changed)) - sum(map(len, edits))

    def delete(self, session: str) -> None:
        with self._db.transaction():
            self._db.run("DELETE FROM edits WHERE session = ?", session)
            self._db.run("DELETE FROM sessions WHERE id = ?", session)
        del self.sessions[session], self.sizes[session]
        self.lengths.pop(session, None)
        self._unwiped = True

    def wipe(self) -> None:
        """Truncate the write-ahead log to remove deleted words. While a backup reads, that is left to the next call."""
        if self._unwiped:
            self._unwiped = bool(self._db.run("PRAGMA wal_checkpoint(TRUNCATE)")[0][0])

    async def flush(self) -> None:
        """Return when all edits would survive a power loss."""
        if self._path is not None:
            await asyncio.to_thread(_sync, Path(f"{self._path}-wal"))

    def _count(self, session: str, origin: str, count: int, size: int) -> None:
        self.lengths[session][origin] = self.lengths[session].get(origin, 0) + count
        self.sizes[session] += size + OVERHEAD * count


def _sync(log: Path) -> None:
    """SQLite holds no lock on its write-ahead log, so closing the file here releases none."""
    try:
        sync_to_disk(log)
    except OSError as error:
        raise Outage(f"{log} cannot be written: {error.strerror}") from error
