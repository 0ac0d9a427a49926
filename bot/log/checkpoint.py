"""Moves the write-ahead log into the database file, in its own thread and on its own connection.

In the writer's thread, a checkpoint would delay every commit behind it. If a checkpoint fails, the
writer is told and stops: after a failed sync the disk cannot be trusted.
"""

import threading
from collections.abc import Callable

import apsw

from bot.log.file_guard import FileGuard
from bot.log.schema import close_connection

_TRUNCATE = apsw.SQLITE_CHECKPOINT_TRUNCATE
CHECKPOINT_INTERVAL_PAGES = 1_000
"""The growth of the write-ahead log, in pages of 4 KiB, after which a checkpoint is worth its syncs."""
MAX_WAL_PAGES = 4_096
"""The size at which the writer itself runs a checkpoint, so that the write-ahead log starts again from the top."""


TRUNCATE_RETRY_SECONDS = 1.0
"""The delay before a truncation that a reader blocked is tried again."""


class Checkpointer:
    """Runs SQLite checkpoints in a thread of its own, which :meth:`note_wal_size` wakes.

    After an error, the thread calls ``on_failure`` once with that error and ends.
    """

    def __init__(self, db: apsw.Connection, guard: FileGuard, on_failure: Callable[[Exception], None]) -> None:
        """Start the thread. The checkpointer takes ownership of ``db``, and closes it at the end."""
        self._db = db
        self._guard = guard
        self._on_failure = on_failure
        self._lock = threading.Lock()
        self._wake = threading.Event()
        self._closing = False
        self._needs_truncation = False
        self._wal_pages = 0
        self._wake_at_pages = CHECKPOINT_INTERVAL_PAGES
        self._restart_at_pages = MAX_WAL_PAGES
        self._thread = threading.Thread(target=self._run, name="ledger-checkpoint", daemon=True)
        self._thread.start()

    def note_wal_size(self, pages: int) -> None:
        """Note that the write-ahead log has ``pages`` pages, and wake the thread if a checkpoint is due.

        The writer calls this after each commit.
        """
        if pages < self._wal_pages:
            self._wake_at_pages = CHECKPOINT_INTERVAL_PAGES
            self._restart_at_pages = MAX_WAL_PAGES
        self._wal_pages = pages
        if pages >= self._wake_at_pages:
            self._wake_at_pages = pages + CHECKPOINT_INTERVAL_PAGES
            self._wake.set()

    def restart_wal_if_large(self) -> None:
        """Restart the write-ahead log if it has outgrown its limit. The writer calls this between writes.

        The file keeps its size, since a sync is faster when the file does not grow. If a reader blocks the
        restart, it is tried again after another :data:`MAX_WAL_PAGES` pages.
        """
        if self._wal_pages >= self._restart_at_pages:
            self._restart_at_pages = self._wal_pages + MAX_WAL_PAGES
            if not self._try_checkpoint(apsw.SQLITE_CHECKPOINT_RESTART):
                self._wake.set()

    def truncate_wal(self) -> None:
        """Checkpoint everything and truncate the write-ahead log.

        If a reader blocks this, the thread retries until it succeeds.
        """
        self._needs_truncation = True
        if not self._try_checkpoint(_TRUNCATE):
            self._wake.set()

    def _try_checkpoint(self, mode: int) -> bool:
        """Run one checkpoint in ``mode``, and return False if a reader or the writer was in the way."""
        with self._lock, self._guard.allow_checkpoint():
            try:
                self._db.wal_checkpoint(mode=mode)
            except apsw.BusyError:
                return False
            self._needs_truncation = self._needs_truncation and mode != _TRUNCATE
            return True

    def close(self) -> None:
        self._closing = True
        self._wake.set()
        self._thread.join()
        close_connection(self._db)

    def _run(self) -> None:
        while True:
            self._wake.wait(TRUNCATE_RETRY_SECONDS if self._needs_truncation else None)
            self._wake.clear()
            if self._closing:
                return
            try:
                self._try_checkpoint(_TRUNCATE if self._needs_truncation else apsw.SQLITE_CHECKPOINT_PASSIVE)
            except Exception as error:  # noqa: BLE001 - the thread ends here; the ledger reports the error
                self._on_failure(error)
                return
