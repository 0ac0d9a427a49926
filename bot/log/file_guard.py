"""Notices that the ledger was deleted, replaced or overwritten while it is open.

SQLite goes on writing to a file that has lost its name, so its commits prove nothing about the file at that path.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import apsw
import structlog

from bot.errors import Misconfigured
from bot.log.history import Head
from bot.log.schema import open_reader
from bot.system.private_files import ensure_private_file, write_private_file

_WHOLE = "SELECT count(*) = coalesce(max(idx), 0) FROM entries"
_HASH = "SELECT hash FROM entries WHERE idx = ?"


class LedgerLost(Misconfigured):
    """The file at the ledger's path is not the one that ecos writes. A restart does not help."""


def notice_of(ledger: Path) -> Path:
    """The file that says what happened to the ledger. While it exists, ecos does not start."""
    return ledger.with_name(f"{ledger.name}.lost")


def rescue_of(ledger: Path) -> Path:
    return ledger.with_name(f"{ledger.name}.rescued")


def refuse_lost(ledger: Path) -> None:
    """Raises LedgerLost. Else a service manager would restart ecos with an empty or a damaged log."""
    with suppress(OSError):
        what = notice_of(ledger).read_text("utf-8", "replace").strip()
        raise _noticed(ledger, what)


class FileGuard:
    """Create it right after opening the ledger. ``head``: what the ledger has committed. Any thread may check."""

    def __init__(self, path: Path, vfs: str | None, head: Callable[[], Head]) -> None:
        self._path = path
        self._vfs = vfs
        self._head = head
        self._file = str(path.absolute())
        self._wal = f"{path.resolve()}-wal"
        found = _stat(self._file)
        self._identities = _identity(found), _identity(_stat(self._wal))
        self._written: list[int] | None = _version(found)  # None during a checkpoint

    def check(self) -> None:
        """Raises LedgerLost. It costs two system calls, unless another program has written to the file."""
        written = self._written
        found = _stat(self._file)
        if (_identity(found), _identity(_stat(self._wal))) != self._identities:
            raise self._lost(self._gone())
        if written is None or written is not self._written or written == _version(found):
            return
        if not self._is_intact():
            raise self._lost(
                f"{self._path} was overwritten while ecos ran: remove it with its -wal and -shm files, "
                "and put the backup there again"
            )
        if written is self._written:
            self._written = _version(found)

    @contextmanager
    def checkpointing(self) -> Iterator[None]:
        """Wraps a checkpoint, the only thing that writes to the file itself. Raises LedgerLost."""
        self.check()
        self._written = None
        try:
            yield
        finally:
            self._written = _version(_stat(self._file))

    def rescue(self, db: apsw.Connection) -> None:
        """Save a copy of what ``db`` has committed, if its files were unlinked. Call it before ``db`` is closed."""
        if not self._moved and _identity(_stat(self._wal)) == self._identities[1]:
            return
        copy = rescue_of(self._path)
        try:
            if self._moved and copy.parent.is_dir():
                copy.unlink(missing_ok=True)
                ensure_private_file(copy)
                with (
                    closing(apsw.Connection(str(copy))) as to,
                    to.backup("main", db, "main") as run,
                ):
                    run.step()
            # SQLite would apply a write-ahead log that is left to whatever file is at the path.
            db.wal_checkpoint(mode=apsw.SQLITE_CHECKPOINT_TRUNCATE)
        except (apsw.Error, OSError) as error:
            structlog.get_logger().error("the ledger could not be rescued", why=str(error))

    @property
    def _moved(self) -> bool:
        return _identity(_stat(self._file)) != self._identities[0]

    def _gone(self) -> str:
        path = self._path
        if not self._moved:
            return f"{path}-wal was deleted or replaced while ecos ran: run `ecos log verify`"
        if not path.parent.is_dir():
            return f"{path.parent} was deleted or moved while ecos ran: put it back, or restore a backup"
        return (
            f"{path} was deleted or replaced while ecos ran, and ecos saves its log as {rescue_of(path)}: "
            f"rename that to {path.name} to go on with it. Without it, ecos forgets its adoption, "
            "claims and linking commands"
        )

    def _lost(self, what: str) -> LedgerLost:
        try:
            write_private_file(notice_of(self._path), f"{what}\n")
        except OSError:
            return LedgerLost(what)
        return _noticed(self._path, what)

    def _is_intact(self) -> bool:
        """Whether the file still has this log: `touch`, or a checkpoint by a backup tool, does no harm."""
        head = self._head()
        try:
            with closing(open_reader(self._path, self._vfs)) as db:
                same = not head.index or db.execute(_HASH, (head.index,)).get == head.hash
                return bool(same and db.execute(_WHOLE).get and db.pragma("quick_check") == "ok")
        except (apsw.Error, Misconfigured):
            return False


def _noticed(ledger: Path, what: str) -> LedgerLost:
    return LedgerLost(f"{what}; then remove {notice_of(ledger)} and start ecos")


def _stat(path: str) -> os.stat_result | None:
    try:
        return os.stat(path)  # noqa: PTH116 it runs for each commit
    except (FileNotFoundError, NotADirectoryError):
        return None


def _identity(found: os.stat_result | None) -> tuple[int, int] | None:
    return None if found is None else (found.st_dev, found.st_ino)


def _version(found: os.stat_result | None) -> list[int]:
    """A new list each time, so that ``is`` tells whether a checkpoint came in between."""
    return [] if found is None else [found.st_size, found.st_mtime_ns]
