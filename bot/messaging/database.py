"""A SQLite file beside the ledger. Commits do not wait for the disk, so they run on the event loop."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import apsw

from bot.errors import Outage
from bot.system.private_files import ensure_private_file, make_journal_private

BUSY = 250
"""Milliseconds to wait for another process that writes."""
REMADE = "delete it; it is made again from the log"


class Database:
    """Opened at its first use; in memory without a ``path``. Its methods raise Outage."""

    def __init__(self, path: Path | None, schema: str, advice: str = REMADE) -> None:
        self._advice = advice
        self._path = path
        self._schema = schema
        self._db: apsw.Connection | None = None

    def run(self, sql: str, *values: Any) -> list[Any]:
        try:
            return (self._db or self._open()).execute(sql, values).fetchall()
        except (apsw.CorruptError, apsw.NotADBError, apsw.SQLError) as error:
            raise Outage(
                f"{self._path} is damaged ({error}): stop ecos and {self._advice}"
            ) from error
        except (apsw.Error, OSError) as error:
            raise Outage(f"{self._path} cannot be used: {error}") from error

    @contextmanager
    def transaction(self) -> Iterator[None]:
        self.run("BEGIN IMMEDIATE")
        try:
            yield
            self.run("COMMIT")
        finally:
            if self._db is not None and self._db.in_transaction:
                self.run("ROLLBACK")

    def close(self) -> None:
        if self._db is not None:
            self._db.close()
            self._db = None

    def _open(self) -> apsw.Connection:
        if self._path is not None:
            ensure_private_file(self._path)
        db = apsw.Connection(str(self._path or ":memory:"))
        try:
            db.set_busy_timeout(BUSY)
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
