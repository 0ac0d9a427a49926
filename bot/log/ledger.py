"""Stores the log on disk, in one SQLite file that one thread of one process writes.

A change is one transaction and at most one sync. After a failed write the ledger accepts no further change,
since only a restart shows what is on the disk. A commit counts only if the file is still at its path
afterwards.
"""

import threading
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any, NoReturn

import apsw
from msgspec.structs import asdict

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, TextId
from bot.log import tables
from bot.log.chain import build_committed_entries
from bot.log.checkpoint import Checkpointer
from bot.log.errors import NotCommitted, OutcomeUnknown, Stopped
from bot.log.file_guard import FileGuard, LedgerLost, raise_if_ledger_lost
from bot.log.history import (
    ENTRIES_PER_PAGE,
    MAX_SNAPSHOTS,
    Change,
    CommittedHead,
    ErasedTextFinder,
    LogSlot,
    LogTip,
    StoredSnapshot,
    Vote,
    find_no_erased_texts,
    validate_write,
)
from bot.log.port import MEMBERSHIP_CHANGED
from bot.log.reader import LedgerReader
from bot.log.schema import WriterLock, close_connection, describe_read_error, open_checkpoint_connection, open_writer
from bot.record.entry import CommittedEntry

_DISK_ERRORS = (apsw.Error, LedgerLost, OSError)
_DELETE_OLD_SNAPSHOTS = """DELETE FROM snapshots WHERE rowid NOT IN
    (SELECT rowid FROM snapshots ORDER BY idx DESC, fold_version DESC LIMIT ?)"""


class Ledger(LedgerReader):
    """The writable log in a SQLite file. It implements ``History``, which documents the methods."""

    is_durable = True

    def __init__(
        self,
        path: Path,
        once_kinds: Iterable[str] = (),
        vfs: str | None = None,
        synchronous: str = "FULL",
        erases: ErasedTextFinder = find_no_erased_texts,
    ) -> None:
        """Open or create the ledger at ``path``. ``vfs`` and ``synchronous`` are for tests only.

        Raises ``Misconfigured`` if another process is writing it, a newer ecos wrote it, the disk
        does not support it, or it was lost in the last run.
        """
        with ExitStack() as cleanup:
            lock = WriterLock(path)
            cleanup.callback(lock.release)
            raise_if_ledger_lost(path)
            self._db = open_writer(path, vfs, synchronous)
            cleanup.callback(close_connection, self._db)
            super().__init__(path, vfs)
            cleanup.callback(super().close)
            self._once_kinds = frozenset(once_kinds)
            self._find_erased_texts = erases
            self._write_lock = threading.Lock()
            self._synchronous = synchronous
            self._is_sync_enabled = True
            self._closed = False
            self._fault: Exception | None = None
            try:
                self._head = super().get_head()
                self._tip = super().get_tip()
                self._vote = self._read_vote()
                self._uncommitted_slots = self._read_uncommitted_slots()  # the slots after the head
            except (apsw.Error, TypeError, ValueError) as error:
                raise Misconfigured(f"{path}: {describe_read_error(error)}") from error
            self._guard = FileGuard(path, vfs, self.get_head)
            checkpoint_db = open_checkpoint_connection(path, vfs, synchronous)
            self._checkpointer = Checkpointer(checkpoint_db, self._guard, self._record_fault)
            cleanup.callback(self._checkpointer.close)
            self._db.set_wal_hook(self._on_wal_commit)
            self.truncate_wal()  # a crash may have left erased texts in the write-ahead log
            self._cleanup = cleanup.pop_all()

    def close(self) -> None:
        """Close the file. The write-ahead log is merged into it, unless a write failed."""
        with self._write_lock:
            if self._fault is None:
                with suppress(Stopped):
                    self.check_usable()
            if isinstance(self._fault, LedgerLost) and not self._closed:
                self._guard.rescue_ledger(self._db)
            if self._fault is not None and not self._closed:
                # It is unknown what is on the disk: leave the write-ahead log to the next start.
                self._db.config(apsw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1)
            self._fault = self._fault or Stopped(f"{self.path}: closed")
            self._closed = True
            self._cleanup.close()

    def check_usable(self) -> None:
        """Raise Stopped if the ledger accepts no change any more, or is not the file at its path."""
        self._raise_if_stopped()
        try:
            self._guard.check()
        except _DISK_ERRORS as error:
            self._record_fault(error)
        self._raise_if_stopped()

    def get_head(self) -> CommittedHead:
        return self._head

    def get_vote(self) -> Vote:
        return self._vote

    def get_tip(self) -> LogTip:
        return self._tip

    def slots(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[LogSlot, ...]:
        with self._read_lock:
            return tables.read_slots(self._read_db, after, limit)

    def read_records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        with self._read_lock:
            return tables.read_records(self._read_db, kind, after, limit)

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        with self._write_lock:
            self._raise_if_stopped()
            validate_write(change, self._head, self._tip, self._vote)
            self._restart_wal_if_large()
            kept_count = None if change.cut_after is None else change.cut_after - self._head.index
            slots = [*self._uncommitted_slots[:kept_count], *change.slots]
            slots_to_commit = [] if change.commit_to is None else slots[: change.commit_to - self._head.index]
            hashed_entries, erased_texts = self._prepare_commit(slots_to_commit)
            must_sync = change.sync or erased_texts or any(slot.kind == MEMBERSHIP_CHANGED for slot in slots_to_commit)
            with self._open_transaction(sync=bool(must_sync)):
                self._execute_change(change, hashed_entries, erased_texts)
            self._uncommitted_slots = slots[len(slots_to_commit) :]
            self._vote = change.vote or self._vote
            if change.slots:
                self._tip = LogTip(change.slots[-1].index, change.slots[-1].term)
            elif change.cut_after is not None:
                self._tip = super().get_tip()
            if hashed_entries:
                last, digest = hashed_entries[-1]
                self._head = CommittedHead(last.entry.index, digest, last.entry.recorded_at)
            if erased_texts:
                self.truncate_wal()
            return tuple(committed for committed, _ in hashed_entries)

    def truncate_wal(self) -> None:
        """Empty the write-ahead log, so that erased texts are in no file of the ledger."""
        try:
            self._checkpointer.truncate_wal()
        except _DISK_ERRORS as error:
            self._record_fault(error)
            raise OutcomeUnknown(f"{self.path}: checkpoint failed: {error}") from error

    def detect_copy(self) -> Index:
        """Record whether this file is a copy, and return the index of the last entry that it has from its
        original, or 0.

        The ledger stores its own inode: a backup has none, and a copy made by hand has that of another file.
        Call this before the first write.
        """
        inode = str(self.path.stat().st_ino)
        if self.get_meta("file") != inode:
            with self._write_lock, self._open_transaction():
                self._set_meta("file", inode)
                self._set_meta("copied-upto", str(self._tip.index))
        return Index(int(self.get_meta("copied-upto") or 0))

    def save_snapshot(self, snapshot: StoredSnapshot) -> None:
        values = (snapshot.index, snapshot.fold_version, snapshot.state_hash, snapshot.blob)
        with self._write_lock:
            self._raise_if_stopped()
            with self._open_transaction():
                self._db.execute("INSERT OR REPLACE INTO snapshots VALUES (?, ?, ?, ?)", values)
                self._db.execute(_DELETE_OLD_SNAPSHOTS, (MAX_SNAPSHOTS,))

    @contextmanager
    def _open_transaction(self, *, sync: bool = True) -> Iterator[None]:
        """Run the block in a write transaction and commit it. Any error stops the ledger.

        Without ``sync``, SQLite's mode is ``NORMAL``: a power loss may undo the newest transactions, but
        cannot damage the file.
        """
        try:
            if sync != self._is_sync_enabled:
                self._db.pragma("synchronous", self._synchronous if sync else "NORMAL")
                self._is_sync_enabled = sync
            self._db.execute("BEGIN IMMEDIATE")
            yield
        except Exception as error:  # noqa: BLE001 - any error must undo the whole change
            self._roll_back_and_stop(error)
        self._commit_transaction()

    def _execute_change(
        self, change: Change, hashed_entries: tables.HashedEntries, erased_texts: Sequence[TextId]
    ) -> None:
        """Execute the SQL statements of ``change`` in the open transaction."""
        if change.vote is not None:
            for name, value in asdict(change.vote).items():
                self._set_meta(name, value)
        if change.cut_after is not None:
            tables.delete_slots_after(self._db, change.cut_after)
        tables.store_slots(self._db, change.slots, hashed_entries)
        if change.records:
            tables.store_records(self._db, change.records)
        if erased_texts:
            tables.erase_texts(self._db, erased_texts)

    def _prepare_commit(self, slots: Sequence[LogSlot]) -> tuple[tables.HashedEntries, list[TextId]]:
        """Return the committed entries for ``slots`` with their hashes, and the texts that they erase. It
        writes nothing.
        """
        if not slots:
            return [], []
        try:
            keys = {slot.key for slot in slots if slot.kind in self._once_kinds}
            hashed_entries = build_committed_entries(
                self._head, slots, tables.read_first_times(self._db, keys), self._once_kinds
            )
            return hashed_entries, [
                text for committed, _ in hashed_entries for text in self._find_erased_texts(committed.entry)
            ]
        except Exception as error:  # noqa: BLE001 - any error must stop the ledger
            self._roll_back_and_stop(error)

    def _commit_transaction(self) -> None:
        """Commit the transaction, and check that the file is still at its path. Raises NotCommitted or
        OutcomeUnknown.
        """
        try:
            self._db.execute("COMMIT")
            self._guard.check()
        except apsw.FullError as error:
            # Pages are written in order and the commit mark with the last one, so the mark cannot be on the disk.
            self._roll_back_and_stop(error)
        except _DISK_ERRORS as error:
            self._record_fault(error)
            raise OutcomeUnknown(f"{self.path}: commit failed: {error}") from error

    def _roll_back_and_stop(self, error: Exception) -> NoReturn:
        """Stop the ledger because of ``error``, undo the open transaction, and raise NotCommitted."""
        self._record_fault(error)
        if self._db.in_transaction:
            self._db.execute("ROLLBACK")
        raise NotCommitted(f"{self.path}: write failed: {error}") from error

    def _record_fault(self, error: Exception) -> None:
        """Stop the ledger from accepting changes. Only the first error is kept."""
        self._fault = self._fault or error

    def _raise_if_stopped(self) -> None:
        if self._fault is not None:
            raise Stopped(f"{self.path}: stopped: {self._fault}") from self._fault

    def _restart_wal_if_large(self) -> None:
        try:
            self._checkpointer.restart_wal_if_large()
        except _DISK_ERRORS as error:
            self._record_fault(error)
            raise NotCommitted(f"{self.path}: checkpoint failed: {error}") from error

    def _on_wal_commit(self, _db: apsw.Connection, _name: str, pages: int) -> int:
        """Tell the checkpointer the size of the write-ahead log. SQLite calls this hook after each commit."""
        self._checkpointer.note_wal_size(pages)
        return apsw.SQLITE_OK

    def _read_uncommitted_slots(self) -> list[LogSlot]:
        slots: list[LogSlot] = []
        while page := self.slots(slots[-1].index if slots else self._head.index):
            slots += page
        return slots

    def _read_vote(self) -> Vote:
        rows: dict[str, Any] = dict(self._fetch_all("SELECT name, value FROM meta", ()))
        field_names = set(Vote.__struct_fields__)
        return Vote(**{name: value for name, value in rows.items() if name in field_names})

    def _set_meta(self, name: str, value: str | int | bytes | None) -> None:
        self._db.execute("INSERT OR REPLACE INTO meta VALUES (?, ?)", (name, value))
