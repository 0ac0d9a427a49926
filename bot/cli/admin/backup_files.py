"""Lists the files that a backup needs besides the ledger, and copies each atomically into a private file."""

from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from pathlib import Path

import apsw

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.config.folder import (
    find_ledger_to_read,
    get_app_key_path,
    get_own_writes_path,
    get_sessions_path,
    get_settings_path,
)
from bot.config.variables import get_data_dir
from bot.log.reader import LedgerReader
from bot.system.files import replace_file, sync_to_disk
from bot.system.private_files import ensure_private_file


class CompanionFile(Record):
    """A file that a backup saves beside the copy of the ledger."""

    what: str
    """The description of the file for people."""
    source: Path
    ending: str
    """The suffix that is added to the name of the ledger's copy to name the copy of ``source``."""
    copy: Callable[[Path, Path], None]

    def get_backup_path(self, backup: Path) -> Path:
        """Return the path for this file's copy, given the path ``backup`` of the ledger's copy."""
        return Path(f"{backup}.{self.ending}")


def list_databases(folder: Path) -> list[CompanionFile]:
    """List the databases that belong to the ledger in ``folder``, whether they exist or not."""
    return [
        CompanionFile("the sessions", get_sessions_path(folder), "sessions", copy_database),
        CompanionFile("the journal of own writes", get_own_writes_path(folder), "own-writes", copy_database),
    ]


def list_companion_files(settings: Mapping[str, str]) -> list[CompanionFile]:
    """List all files that a restore needs besides the ledger, whether they exist or not."""
    folder = get_data_dir(settings)
    policy = Path(settings.get("ECOS_ECOSYSTEM", "").strip() or folder / "ecosystem.yml")
    return [
        *list_databases(find_ledger_to_read(folder).parent),
        CompanionFile("the settings", get_settings_path(folder), "ecos.env", _copy_file),
        CompanionFile("the App's key", get_app_key_path(folder), "app.pem", _copy_file),
        CompanionFile("ecosystem.yml", policy, "ecosystem.yml", _copy_file),
    ]


def copy_ledger(history: LedgerReader, target: Path) -> None:
    _write_atomically(history.copy_to, target)


def copy_database(source: Path, target: Path) -> None:
    """Copy an SQLite file consistently, even while others write to it. Raises Outage."""

    def write_snapshot(temporary_file: Path) -> None:
        try:
            with closing(apsw.Connection(str(source), flags=apsw.SQLITE_OPEN_READONLY)) as db:
                db.set_busy_timeout(10_000)
                db.execute("VACUUM INTO ?", (str(temporary_file),))
        except apsw.Error as error:
            raise apsw.Error(f"copying {source}: {error}") from None

    _write_atomically(write_snapshot, target)


def _copy_file(source: Path, target: Path) -> None:
    try:
        content = source.read_bytes()
    except OSError as error:
        raise Outage(f"{source} cannot be read: {error.strerror}") from None
    _write_atomically(lambda temporary_file: temporary_file.write_bytes(content), target)


def _write_atomically(write: Callable[[Path], object], target: Path) -> None:
    """Have ``write`` fill a private temporary file, then rename it, so that ``target`` appears whole or not at all.

    Raises Outage.
    """
    temporary_file = target.with_name(f"{target.name}.part")
    try:
        temporary_file.unlink(missing_ok=True)
        ensure_private_file(temporary_file)
        write(temporary_file)
        sync_to_disk(temporary_file)
        replace_file(temporary_file, target)
    except (OSError, apsw.Error) as error:
        with suppress(OSError):
            temporary_file.unlink()
        reason = getattr(error, "strerror", None) or error
        raise Outage(f"{target} cannot be written: {reason}. Name another file") from None
