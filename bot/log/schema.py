"""Opens the ledger's file, and defines its tables, its pragmas and who may open it.

One process writes at a time, which a lock file beside the ledger ensures. Any number may read (WAL).
"""

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import apsw

from bot.basics.errors import Misconfigured, NewerLedger
from bot.system.files import sync_to_disk
from bot.system.locks import FileLock
from bot.system.private_files import ensure_private_file, make_journal_private

APPLICATION_ID = 0x65636F73
"""The letters ``ecos`` as the application id in SQLite's header. ecos never writes to a database without it."""
SCHEMA_VERSION = 2
_MIGRATIONS = {1: "ALTER TABLE entries ADD COLUMN mark BLOB NOT NULL DEFAULT x''"}
"""For each version of the schema, the statement that upgrades it to the next one."""
_DEFAULT_BUSY_TIMEOUT_MS = 10_000
_CHECKPOINT_BUSY_TIMEOUT_MS = 100
"""How long a checkpoint waits for readers. It is short, since the writer may be waiting for the checkpoint."""
_SYNCHRONOUS_FULL = 2
_STATEMENT_CACHE_SIZE = 320
"""The number of prepared statements that are cached. The writer has one for each number of rows."""
_READER_CACHE_PAGES = 32
"""The size of a reader's cache. SQLite drops it after each write, and a large one slows down long reads."""
_SIDE_FILE_SUFFIXES = ("-wal", "-shm", "-journal")
"""Suffixes of the files that SQLite keeps beside a database."""
_DATA_DIR_ADVICE = "name the bot's folder in ECOS_DATA_DIR"
_RESTORE_ADVICE = "restore it from a backup, or copy it again while ecos is stopped"

_CREATE_TABLES = """
CREATE TABLE meta (name TEXT PRIMARY KEY, value ANY) STRICT, WITHOUT ROWID;
CREATE TABLE entries (
  idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, kind TEXT NOT NULL, key TEXT NOT NULL,
  stamped_at INTEGER NOT NULL, recorded_at INTEGER, first INTEGER, hash BLOB,
  mark BLOB NOT NULL, payload BLOB NOT NULL
) STRICT;
CREATE INDEX entries_by_key ON entries (key);
CREATE TABLE texts (id TEXT NOT NULL UNIQUE, salt BLOB NOT NULL, content BLOB NOT NULL,
  idx INTEGER NOT NULL, repo INTEGER, number INTEGER, comment INTEGER) STRICT;
CREATE INDEX texts_by_idx ON texts (idx);
CREATE INDEX texts_by_place ON texts (repo, number, comment);
CREATE TABLE snapshots (idx INTEGER NOT NULL, fold_version INTEGER NOT NULL,
  state_hash TEXT NOT NULL, blob BLOB NOT NULL, PRIMARY KEY (idx, fold_version)) STRICT;
"""


class WriterLock:
    """A file lock that gives one process the right to write a ledger. The operating system releases it when
    the process ends.
    """

    def __init__(self, ledger: Path) -> None:
        try:
            self._lock = FileLock(ledger.with_name(ledger.name + ".lock"))
        except BlockingIOError as error:
            raise Misconfigured(f"{ledger}: another ecos is writing this database; stop it first") from error
        except OSError as error:
            raise Misconfigured(
                f"{ledger}: cannot be written here ({error.strerror}): name another folder in ECOS_DATA_DIR"
            ) from error

    def release(self) -> None:
        self._lock.close()


def open_writer(path: Path, vfs: str | None, synchronous: str) -> apsw.Connection:
    """Open the ledger's connection for writing, and create or upgrade its tables. Raises ``Misconfigured``."""
    _make_files_private(path)
    db = _connect(path, apsw.SQLITE_OPEN_READWRITE | apsw.SQLITE_OPEN_CREATE, vfs)
    with _close_on_failure(db, path):
        _reject_foreign_database(db, path)
        # Switching to WAL mode uses a rollback journal. Unless the removal of that journal is synced
        # too, a later power loss can restore it, and SQLite would roll the ledger back to empty.
        db.pragma("synchronous", "EXTRA")
        mode = db.pragma("journal_mode", "WAL")
        if mode != "wal":
            raise Misconfigured(f"{path}: this disk cannot hold a write-ahead log (got {mode!r})")
        _configure_syncing(db, synchronous)
        db.pragma("secure_delete", True)
        if synchronous == "FULL" and db.pragma("synchronous") != _SYNCHRONOUS_FULL:
            raise Misconfigured(f"{path}: SQLite does not sync every commit")
        if not db.table_exists("main", "meta"):
            _create_tables(db)
        _migrate_schema(db)
        make_journal_private(path)
        sync_to_disk(path.parent)  # else a new file may not survive a power loss
    return db


def open_reader(path: Path, vfs: str | None) -> apsw.Connection:
    """Open a read-only connection to the ledger, whether or not a writer is running. Raises ``Misconfigured``."""
    db = _connect(path, apsw.SQLITE_OPEN_READONLY, vfs)
    if _lacks_shared_memory(db):
        close_connection(db)
        db = _connect_immutable(path, vfs)
    with _close_on_failure(db, path):
        _reject_foreign_database(db, path)
        db.pragma("cache_size", _READER_CACHE_PAGES)
        if not db.table_exists("main", "meta"):
            raise Misconfigured(f"{path}: an empty file, not a database: {_RESTORE_ADVICE}")
    return db


def _lacks_shared_memory(db: apsw.Connection) -> bool:
    """Return whether SQLite cannot create the files that it needs beside the ledger, so that nobody can be
    writing it.
    """
    try:
        db.pragma("schema_version")
    except apsw.Error as error:
        return isinstance(error, apsw.CantOpenError | apsw.ReadOnlyError)
    return False


def _connect_immutable(path: Path, vfs: str | None) -> apsw.Connection:
    """Open a ledger in a folder that cannot be written. Raises ``Misconfigured`` if it was not closed cleanly."""
    wal_path = path.with_name(f"{path.name}-wal")
    if wal_path.exists() and wal_path.stat().st_size:
        raise Misconfigured(
            f"{path}: ecos did not stop cleanly, and this folder is read-only: copy it to one that can be written, "
            "and name that in ECOS_DATA_DIR"
        )
    flags = apsw.SQLITE_OPEN_READONLY | apsw.SQLITE_OPEN_URI
    return _connect(f"{path.absolute().as_uri()}?immutable=1", flags, vfs)


def open_checkpoint_connection(path: Path, vfs: str | None, synchronous: str) -> apsw.Connection:
    """Open a connection to the ledger that only runs checkpoints. Raises ``Misconfigured``."""
    db = _connect(path, apsw.SQLITE_OPEN_READWRITE, vfs)
    db.set_busy_timeout(_CHECKPOINT_BUSY_TIMEOUT_MS)
    with _close_on_failure(db, path):
        _configure_syncing(db, synchronous)
    return db


def close_connection(db: apsw.Connection) -> None:
    """Close ``db``, ignoring errors of the disk. They lose nothing, since all that was promised is synced already."""
    with suppress(apsw.Error):
        db.close(force=True)


def _configure_syncing(db: apsw.Connection, synchronous: str) -> None:
    """Set how ``db`` syncs to the disk, and turn off SQLite's automatic checkpoints."""
    db.pragma("synchronous", synchronous)
    db.pragma("fullfsync", True)
    db.pragma("checkpoint_fullfsync", True)
    db.pragma("wal_autocheckpoint", 0)


@contextmanager
def _close_on_failure(db: apsw.Connection, path: Path) -> Iterator[None]:
    """Close ``db`` and raise ``Misconfigured`` if the block fails with that or with an error of SQLite."""
    try:
        yield
    except (apsw.Error, Misconfigured) as error:
        close_connection(db)
        if isinstance(error, Misconfigured):
            raise
        raise Misconfigured(f"{path}: {describe_read_error(error)}") from error


def describe_read_error(error: Exception) -> str:
    """Return a message that says what is wrong with a ledger that cannot be read, and what to do."""
    match error:
        case apsw.NotADBError():
            return f"not a database of ecos, nor of SQLite: {_DATA_DIR_ADVICE}"
        case apsw.CorruptError() | TypeError() | ValueError():  # a torn row can hold anything
            return f"damaged, or a copy that is cut off: {_RESTORE_ADVICE}"
        case _:
            return f"cannot be opened: {error}"


def _make_files_private(path: Path) -> None:
    """Make the ledger and its existing side files readable only by their owner, creating the ledger if necessary.

    SQLite gives the files that it later creates beside the database the same mode as the database.
    """
    side_files = (path.with_name(f"{path.name}{suffix}") for suffix in _SIDE_FILE_SUFFIXES)
    for file in (path, *(file for file in side_files if file.exists())):
        existed = file.exists()
        try:
            ensure_private_file(file)
        except OSError as error:
            if existed:
                continue  # owned by another user, or no modes on this file system: `ecos doctor` reports it
            raise Misconfigured(
                f"{path}: cannot be made ({error.strerror}): name another folder in ECOS_DATA_DIR"
            ) from error


def _connect(path: Path | str, flags: int, vfs: str | None) -> apsw.Connection:
    try:
        db = apsw.Connection(str(path), flags=flags, vfs=vfs, statementcachesize=_STATEMENT_CACHE_SIZE)
    except apsw.Error as error:
        raise Misconfigured(f"{path}: cannot be opened: {error}") from error
    db.set_busy_timeout(_DEFAULT_BUSY_TIMEOUT_MS)
    return db


def _reject_foreign_database(db: apsw.Connection, path: Path) -> None:
    """Raise an error if ``db`` is not a ledger of ecos, or if a newer ecos wrote it. An empty database passes."""
    if not db.pragma("schema_version"):
        return
    if db.pragma("application_id") != APPLICATION_ID:
        raise Misconfigured(f"{path}: not a database of ecos: {_DATA_DIR_ADVICE}")
    version = db.execute("SELECT value FROM meta WHERE name = 'schema'").get
    if not isinstance(version, int) or version > SCHEMA_VERSION:
        raise NewerLedger(f"{path} was", f"schema {version}, this one knows {SCHEMA_VERSION}")


def _migrate_schema(db: apsw.Connection) -> None:
    """Upgrade a ledger that an older ecos wrote, in one transaction."""
    with db:
        stored_version = db.execute("SELECT value FROM meta WHERE name = 'schema'").get
        for version in range(stored_version, SCHEMA_VERSION):
            db.execute(_MIGRATIONS[version])
            db.execute("UPDATE meta SET value = ? WHERE name = 'schema'", (version + 1,))


def _create_tables(db: apsw.Connection) -> None:
    with db:
        db.pragma("application_id", APPLICATION_ID)
        db.execute(_CREATE_TABLES)
        db.execute("INSERT INTO meta VALUES ('schema', ?)", (SCHEMA_VERSION,))
