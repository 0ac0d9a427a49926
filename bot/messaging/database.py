"""Wraps a SQLite file that lies beside the ledger. Commits do not wait for the disk, so they run on the event loop."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import apsw

from bot.basics.errors import Outage
from bot.system.private_files import ensure_private_file, make_journal_private

BUSY_TIMEOUT_MS = 250
"""How long to wait for another process that is writing the file."""
REBUILD_ADVICE = "delete it; it is made again from the log"
"""The default advice for an operator whose database file is damaged."""


class LazyDatabase:
    """A SQLite database that is opened at its first use. Without a ``path`` it is in memory.

    Its methods raise Outage.
    """

    def __init__(self, path: Path | None, schema: str, advice: str = REBUILD_ADVICE) -> None:
        self._advice = advice
        self._path = path
        self._schema = schema
        self._db: apsw.Connection | None = None

    def execute(self, sql: str, *values: Any) -> list[Any]:
        """Execute ``sql`` with ``values`` as its parameters, and return all rows."""
        try:
            return (self._db or self._open_connection()).execute(sql, values).fetchall()
        except (apsw.CorruptError, apsw.NotADBError, apsw.SQLError) as error:
            raise Outage(f"{self._path} is damaged ({error}): stop ecos and {self._advice}") from error
        except (apsw.Error, OSError) as error:
            raise Outage(f"{self._path} cannot be used: {error}") from error

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Run the block in a write transaction, which is rolled back if the block raises."""
        self.execute("BEGIN IMMEDIATE")
        try:
            yield
            self.execute("COMMIT")
        finally:
            if self._db is not None and self._db.in_transaction:
                self.execute("ROLLBACK")

    def close(self) -> None:
        if self._db is not None:
            self._db.close()
            self._db = None

    def _open_connection(self) -> apsw.Connection:
        if self._path is not None:
            ensure_private_file(self._path)
        db = apsw.Connection(str(self._path or ":memory:"))
        try:
            db.set_busy_timeout(BUSY_TIMEOUT_MS)
            db.pragma("journal_mode", "wal")
            db.pragma("synchronous", "normal")
            db.execute(self._schema).fetchall()
        except apsw.Error:
            db.close()
            raise
        if self._path is not None:
            make_journal_private(self._path)
        self._db = db
        return db
