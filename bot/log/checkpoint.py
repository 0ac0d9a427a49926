"""Moves the write-ahead log into the database file, in its own thread and on its own connection.

In the writer's thread, a checkpoint would delay every commit behind it. If a checkpoint fails, the
writer is told and stops: after a failed sync the disk cannot be trusted.
"""

import threading
from collections.abc import Callable

import apsw

from bot.log.file_guard import FileGuard
from bot.log.schema import close

_TRUNCATE = apsw.SQLITE_CHECKPOINT_TRUNCATE
STEP = 1_000
"""Pages (4 KiB) of the write-ahead log after which a checkpoint is worth its syncs."""
BOUND = 4_096
"""Pages after which the writer itself runs a checkpoint, so that the write-ahead log starts again from the top."""


RETRY = 1.0
"""Seconds until a truncation that a reader blocked is tried again."""


class Checkpointer:
    """One thread, woken by :meth:`grown`. It calls ``failed`` at most once, with the error, and then ends."""

    def __init__(
        self, db: apsw.Connection, guard: FileGuard, failed: Callable[[Exception], None]
    ) -> None:
        """It closes ``db``."""
        self._db = db
        self._guard = guard
        self._failed = failed
        self._lock = threading.Lock()
        self._wake = threading.Event()
        self._closing = False
        self._emptying = False
        self._pages = 0
        self._wake_at = STEP
        self._empty_at = BOUND
        self._thread = threading.Thread(target=self._run, name="ledger-checkpoint", daemon=True)
        self._thread.start()

    def grown(self, pages: int) -> None:
        """The write-ahead log has ``pages`` pages. The writer calls this after each commit."""
        if pages < self._pages:
            self._wake_at = STEP
            self._empty_at = BOUND
        self._pages = pages
        if pages >= self._wake_at:
            self._wake_at = pages + STEP
            self._wake.set()

    def bound(self) -> None:
        """Restart a write-ahead log that is larger than its bound. The writer calls this between writes.

        The file keeps its size, since a sync is faster when the file does not grow. If a reader blocks
        the restart, it is tried again after another :data:`BOUND` pages.
        """
        if self._pages >= self._empty_at:
            self._empty_at = self._pages + BOUND
            if not self._checkpoint(apsw.SQLITE_CHECKPOINT_RESTART):
                self._wake.set()

    def empty(self) -> None:
        """Checkpoint everything and truncate the file. If a reader blocks this, it is retried until it succeeds."""
        self._emptying = True
        if not self._checkpoint(_TRUNCATE):
            self._wake.set()

    def _checkpoint(self, mode: int) -> bool:
        """Return False if a reader or the writer was in the way."""
        with self._lock, self._guard.checkpointing():
            try:
                self._db.wal_checkpoint(mode=mode)
            except apsw.BusyError:
                return False
            self._emptying = self._emptying and mode != _TRUNCATE
            return True

    def close(self) -> None:
        self._closing = True
        self._wake.set()
        self._thread.join()
        close(self._db)

    def _run(self) -> None:
        while True:
            self._wake.wait(RETRY if self._emptying else None)
            self._wake.clear()
            if self._closing:
                return
            try:
                self._checkpoint(_TRUNCATE if self._emptying else apsw.SQLITE_CHECKPOINT_PASSIVE)
            except Exception as error:  # noqa: BLE001 - the thread ends here; the ledger reports the error
                self._failed(error)
                return
