"""Notices that the ledger was deleted, replaced or overwritten while it is open.

SQLite goes on writing to a file that has lost its name, so its commits prove nothing about the file at that path.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import apsw
import structlog

from bot.basics.errors import Misconfigured
from bot.log.history import CommittedHead
from bot.log.schema import open_reader
from bot.system.private_files import ensure_private_file, write_private_file

_SELECT_HAS_NO_GAPS = "SELECT count(*) = coalesce(max(idx), 0) FROM entries"
_SELECT_ENTRY_HASH = "SELECT hash FROM entries WHERE idx = ?"


class LedgerLost(Misconfigured):
    """The file at the ledger's path is not the one that ecos writes. A restart does not help."""


def get_loss_notice_path(ledger: Path) -> Path:
    """Return the path of the file that says how the ledger was lost. While that file exists, ecos does not start."""
    return ledger.with_name(f"{ledger.name}.lost")


def get_rescue_path(ledger: Path) -> Path:
    """Return the path at which ecos saves a copy of a ledger that was deleted or replaced."""
    return ledger.with_name(f"{ledger.name}.rescued")


def raise_if_ledger_lost(ledger: Path) -> None:
    """Raise LedgerLost if an earlier run left a notice that the ledger was lost.

    Without this check, a service manager would restart ecos with an empty or a damaged log.
    """
    with suppress(OSError):
        description = get_loss_notice_path(ledger).read_text("utf-8", "replace").strip()
        raise _build_loss_error(ledger, description)


class FileGuard:
    """Detects that the open ledger's files were deleted, replaced or overwritten.

    Create it right after opening the ledger. ``get_head`` returns the last entry that the ledger has
    committed. Any thread may call :meth:`check`.
    """

    def __init__(self, path: Path, vfs: str | None, get_head: Callable[[], CommittedHead]) -> None:
        self._path = path
        self._vfs = vfs
        self._get_head = get_head
        self._file_path = str(path.absolute())
        self._wal_path = f"{path.resolve()}-wal"
        file_stat = _stat_or_none(self._file_path)
        self._original_file_ids = (_get_file_id(file_stat), _get_file_id(_stat_or_none(self._wal_path)))
        self._last_size_and_mtime: list[int] | None = _get_size_and_mtime(file_stat)  # None during a checkpoint

    def check(self) -> None:
        """Raise LedgerLost if the ledger's files were deleted, replaced or overwritten.

        The check costs two system calls, unless another program has written to the file.
        """
        last_size_and_mtime = self._last_size_and_mtime
        file_stat = _stat_or_none(self._file_path)
        if (_get_file_id(file_stat), _get_file_id(_stat_or_none(self._wal_path))) != self._original_file_ids:
            raise self._record_loss(self._describe_missing_file())
        if (
            last_size_and_mtime is None
            or last_size_and_mtime is not self._last_size_and_mtime
            or last_size_and_mtime == _get_size_and_mtime(file_stat)
        ):
            return
        if not self._is_intact():
            raise self._record_loss(
                f"{self._path} was overwritten while ecos ran: remove it with its -wal and -shm files, "
                "and put the backup there again"
            )
        if last_size_and_mtime is self._last_size_and_mtime:
            self._last_size_and_mtime = _get_size_and_mtime(file_stat)

    @contextmanager
    def allow_checkpoint(self) -> Iterator[None]:
        """Check the file, and then accept the changes that the checkpoint in the block makes to it. Raises LedgerLost.

        A checkpoint is the only thing that writes to the database file itself.
        """
        self.check()
        self._last_size_and_mtime = None
        try:
            yield
        finally:
            self._last_size_and_mtime = _get_size_and_mtime(_stat_or_none(self._file_path))

    def rescue_ledger(self, db: apsw.Connection) -> None:
        """Save a copy of what ``db`` has committed, if its files were unlinked. Call it before ``db`` is closed."""
        if not self._is_file_replaced and _get_file_id(_stat_or_none(self._wal_path)) == self._original_file_ids[1]:
            return
        copy_path = get_rescue_path(self._path)
        try:
            if self._is_file_replaced and copy_path.parent.is_dir():
                copy_path.unlink(missing_ok=True)
                ensure_private_file(copy_path)
                with closing(apsw.Connection(str(copy_path))) as target, target.backup("main", db, "main") as backup:
                    backup.step()
            # SQLite would apply a write-ahead log that is left to whatever file is at the path.
            db.wal_checkpoint(mode=apsw.SQLITE_CHECKPOINT_TRUNCATE)
        except (apsw.Error, OSError) as error:
            structlog.get_logger().error("the database could not be rescued", why=str(error))

    @property
    def _is_file_replaced(self) -> bool:
        """Whether the ledger's path now leads to another file, or to none."""
        return _get_file_id(_stat_or_none(self._file_path)) != self._original_file_ids[0]

    def _describe_missing_file(self) -> str:
        """Return a message that says which file or folder was deleted or replaced, and what to do."""
        path = self._path
        if not self._is_file_replaced:
            return f"{path}-wal was deleted or replaced while ecos ran: run `ecos log verify`"
        if not path.parent.is_dir():
            return f"{path.parent} was deleted or moved while ecos ran: put it back, or restore a backup"
        return (
            f"{path} was deleted or replaced while ecos ran, and ecos saves its log as {get_rescue_path(path)}: "
            f"rename that to {path.name} to go on with it. Without it, ecos forgets `ecos adopt`, "
            "claims and linking commands"
        )

    def _record_loss(self, description: str) -> LedgerLost:
        """Write the notice that the ledger is lost, if that is possible, and return the error to raise."""
        try:
            write_private_file(get_loss_notice_path(self._path), f"{description}\n")
        except OSError:
            return LedgerLost(description)
        return _build_loss_error(self._path, description)

    def _is_intact(self) -> bool:
        """Return whether the file still contains this log, undamaged.

        A change by `touch`, or a checkpoint by a backup tool, does no harm.
        """
        head = self._get_head()
        try:
            with closing(open_reader(self._path, self._vfs)) as db:
                has_same_head = not head.index or db.execute(_SELECT_ENTRY_HASH, (head.index,)).get == head.hash
                return bool(has_same_head and db.execute(_SELECT_HAS_NO_GAPS).get and db.pragma("quick_check") == "ok")
        except apsw.Error, Misconfigured:
            return False


def _build_loss_error(ledger: Path, description: str) -> LedgerLost:
    """Return the error for a lost ledger, with the advice to remove the notice before starting again."""
    return LedgerLost(f"{description}; then remove {get_loss_notice_path(ledger)} and start ecos")


def _stat_or_none(path: str) -> os.stat_result | None:
    try:
        return os.stat(path)  # noqa: PTH116 it runs for each commit
    except FileNotFoundError, NotADirectoryError:
        return None


def _get_file_id(file_stat: os.stat_result | None) -> tuple[int, int] | None:
    """Return the device and inode of a file, or None if the file does not exist."""
    return None if file_stat is None else (file_stat.st_dev, file_stat.st_ino)


def _get_size_and_mtime(file_stat: os.stat_result | None) -> list[int]:
    """Return the size and modification time of a file, or an empty list if the file does not exist.

    The list is new each time, so that ``is`` tells whether a checkpoint came in between.
    """
    return [] if file_stat is None else [file_stat.st_size, file_stat.st_mtime_ns]
