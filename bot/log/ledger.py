"""The log on disk: one SQLite file, written by one thread of one process.

A change is one transaction and at most one sync. After a failed write the ledger accepts no further change:
only a restart shows what is on the disk. A commit counts only if the file is still at its path afterwards.
"""

import threading
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, fields
from pathlib import Path
from typing import Any, NoReturn

import apsw

from bot.errors import Misconfigured
from bot.log import tables
from bot.log.chain import settle
from bot.log.checkpoint import Checkpointer
from bot.log.file_guard import FileGuard, LedgerLost, refuse_lost
from bot.log.history import (
    PAGE,
    SNAPSHOTS_KEPT,
    Change,
    Erases,
    Head,
    Slot,
    Snapshot,
    Tip,
    Vote,
    check,
    erases_nothing,
)
from bot.log.outcome import NotCommitted, OutcomeUnknown, Stopped
from bot.log.port import MEMBERSHIP_CHANGED
from bot.log.reader import LedgerReader
from bot.log.schema import WriterLock, close, damage, open_checkpointer, open_writer
from bot.record.entry import CommittedEntry
from bot.vocabulary import Index, TextId

_UNUSABLE = (apsw.Error, LedgerLost, OSError)
_FORGET_SNAPSHOTS = """DELETE FROM snapshots WHERE rowid NOT IN
    (SELECT rowid FROM snapshots ORDER BY idx DESC, fold_version DESC LIMIT ?)"""


class Ledger(LedgerReader):
    """See ``History`` for what the methods promise."""

    durable = True

    def __init__(
        self,
        path: Path,
        once_kinds: Iterable[str] = (),
        vfs: str | None = None,
        synchronous: str = "FULL",
        erases: Erases = erases_nothing,
    ) -> None:
        """Open or create the ledger at ``path``. ``vfs`` and ``synchronous`` are for tests only.

        Raises ``Misconfigured`` if another process is writing it, a newer ecos wrote it, the disk
        does not support it, or it was lost in the last run.
        """
        with ExitStack() as opened:
            lock = WriterLock(path)
            opened.callback(lock.release)
            refuse_lost(path)
            self._db = open_writer(path, vfs, synchronous)
            opened.callback(close, self._db)
            super().__init__(path, vfs)
            opened.callback(super().close)
            self._once_kinds = frozenset(once_kinds)
            self._erases = erases
            self._writing = threading.Lock()
            self._synchronous = synchronous
            self._syncing = True
            self._closed = False
            self._fault: Exception | None = None
            try:
                self._head = super().head()
                self._tip = super().tip()
                self._vote = self._read_vote()
                self._open = self._read_open()  # the slots after the head
            except (apsw.Error, TypeError, ValueError) as error:
                raise Misconfigured(f"{path}: {damage(error)}") from error
            self._guard = FileGuard(path, vfs, self.head)
            checkpoints = open_checkpointer(path, vfs, synchronous)
            self._checkpoints = Checkpointer(checkpoints, self._guard, self._fail)
            opened.callback(self._checkpoints.close)
            self._db.set_wal_hook(self._committed_pages)
            self.checkpoint()  # a crash may have left erased texts in the write-ahead log
            self._opened = opened.pop_all()

    def close(self) -> None:
        """Close the file. The write-ahead log is merged into it, unless a write failed."""
        with self._writing:
            if self._fault is None:
                with suppress(Stopped):
                    self.check()
            if isinstance(self._fault, LedgerLost) and not self._closed:
                self._guard.rescue(self._db)
            if self._fault is not None and not self._closed:
                # It is unknown what is on the disk: leave the write-ahead log to the next start.
                self._db.config(apsw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1)
            self._fault = self._fault or Stopped(f"{self.path}: closed")
            self._closed = True
            self._opened.close()

    def check(self) -> None:
        """Raise Stopped if the ledger accepts no change any more, or is not the file at its path."""
        self._refuse_when_stopped()
        try:
            self._guard.check()
        except _UNUSABLE as error:
            self._fail(error)
        self._refuse_when_stopped()

    def head(self) -> Head:
        return self._head

    def vote(self) -> Vote:
        return self._vote

    def tip(self) -> Tip:
        return self._tip

    def slots(self, after: Index, limit: int = PAGE) -> tuple[Slot, ...]:
        with self._reading:
            return tables.read_slots(self._reader, after, limit)

    def records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        with self._reading:
            return tables.read_records(self._reader, kind, after, limit)

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        with self._writing:
            self._refuse_when_stopped()
            check(change, self._head, self._tip, self._vote)
            self._bound_wal()
            kept = None if change.cut_after is None else change.cut_after - self._head.index
            slots = [*self._open[:kept], *change.slots]
            due = [] if change.commit_to is None else slots[: change.commit_to - self._head.index]
            settled, erased = self._settle(due)
            sync = change.sync or erased or any(one.kind == MEMBERSHIP_CHANGED for one in due)
            with self._transaction(sync=bool(sync)):
                self._apply(change, settled, erased)
            self._open = slots[len(due) :]
            self._vote = change.vote or self._vote
            if change.slots:
                self._tip = Tip(change.slots[-1].index, change.slots[-1].term)
            elif change.cut_after is not None:
                self._tip = super().tip()
            if settled:
                last, digest = settled[-1]
                self._head = Head(last.entry.index, digest, last.entry.recorded_at)
            if erased:
                self.checkpoint()
            return tuple(committed for committed, _ in settled)

    def checkpoint(self) -> None:
        """Empty the write-ahead log, so that erased texts are in no file of the ledger."""
        try:
            self._checkpoints.empty()
        except _UNUSABLE as error:
            self._fail(error)
            raise OutcomeUnknown(f"{self.path}: checkpoint failed: {error}") from error

    def note_copy(self) -> Index:
        """Note whether this file is a copy, and return the last entry that it has from its original; 0 if none.

        A backup names no file, and a copy by hand names another one. Call it before the first write.
        """
        file = str(self.path.stat().st_ino)
        if self.meta("file") != file:
            with self._writing, self._transaction():
                self._set_meta("file", file)
                self._set_meta("copied-upto", str(self._tip.index))
        return Index(int(self.meta("copied-upto") or 0))

    def save_snapshot(self, snapshot: Snapshot) -> None:
        values = (snapshot.index, snapshot.fold_version, snapshot.state_hash, snapshot.blob)
        with self._writing:
            self._refuse_when_stopped()
            with self._transaction():
                self._db.execute("INSERT OR REPLACE INTO snapshots VALUES (?, ?, ?, ?)", values)
                self._db.execute(_FORGET_SNAPSHOTS, (SNAPSHOTS_KEPT,))

    @contextmanager
    def _transaction(self, *, sync: bool = True) -> Iterator[None]:
        """With ``NORMAL``, a power loss may undo the newest transactions, but it cannot damage the file."""
        try:
            if sync != self._syncing:
                self._db.pragma("synchronous", self._synchronous if sync else "NORMAL")
                self._syncing = sync
            self._db.execute("BEGIN IMMEDIATE")
            yield
        except Exception as error:  # noqa: BLE001 - any error must undo the whole change
            self._roll_back(error)
        self._commit()

    def _apply(self, change: Change, settled: tables.Settled, erased: Sequence[TextId]) -> None:
        if change.vote is not None:
            for name, value in asdict(change.vote).items():
                self._set_meta(name, value)
        if change.cut_after is not None:
            tables.cut(self._db, change.cut_after)
        tables.store(self._db, change.slots, settled)
        if change.records:
            tables.store_records(self._db, change.records)
        if erased:
            tables.erase(self._db, erased)

    def _settle(self, slots: Sequence[Slot]) -> tuple[tables.Settled, list[TextId]]:
        """The committed entries for ``slots``, and the texts that they erase. Writes nothing."""
        if not slots:
            return [], []
        try:
            keys = {slot.key for slot in slots if slot.kind in self._once_kinds}
            settled = settle(self._head, slots, tables.known(self._db, keys), self._once_kinds)
            return settled, [text for done, _ in settled for text in self._erases(done.entry)]
        except Exception as error:  # noqa: BLE001 - any error must stop the ledger
            self._roll_back(error)

    def _commit(self) -> None:
        try:
            self._db.execute("COMMIT")
            self._guard.check()
        except apsw.FullError as error:
            # Pages are written in order and the commit mark with the last one, so the mark cannot be on the disk.
            self._roll_back(error)
        except _UNUSABLE as error:
            self._fail(error)
            raise OutcomeUnknown(f"{self.path}: commit failed: {error}") from error

    def _roll_back(self, error: Exception) -> NoReturn:
        self._fail(error)
        if self._db.in_transaction:
            self._db.execute("ROLLBACK")
        raise NotCommitted(f"{self.path}: write failed: {error}") from error

    def _fail(self, error: Exception) -> None:
        self._fault = self._fault or error

    def _refuse_when_stopped(self) -> None:
        if self._fault is not None:
            raise Stopped(f"{self.path}: stopped: {self._fault}") from self._fault

    def _bound_wal(self) -> None:
        try:
            self._checkpoints.bound()
        except _UNUSABLE as error:
            self._fail(error)
            raise NotCommitted(f"{self.path}: checkpoint failed: {error}") from error

    def _committed_pages(self, _db: apsw.Connection, _name: str, pages: int) -> int:
        self._checkpoints.grown(pages)
        return apsw.SQLITE_OK

    def _read_open(self) -> list[Slot]:
        slots: list[Slot] = []
        while some := self.slots(slots[-1].index if slots else self._head.index):
            slots += some
        return slots

    def _read_vote(self) -> Vote:
        rows: dict[str, Any] = dict(self._all("SELECT name, value FROM meta", ()))
        known = {one.name for one in fields(Vote)}
        return Vote(**{name: value for name, value in rows.items() if name in known})

    def _set_meta(self, name: str, value: str | int | bytes | None) -> None:
        self._db.execute("INSERT OR REPLACE INTO meta VALUES (?, ?)", (name, value))
