"""The files of a backup besides the ledger, and how each is copied: whole or not at all, and private."""

from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from pathlib import Path

import apsw

from bot.config.folder import (
    find_ledger_to_read,
    get_app_key_path,
    get_own_writes_path,
    get_sessions_path,
    get_settings_path,
)
from bot.config.variables import get_data_dir
from bot.errors import Outage
from bot.frozen import dataclass
from bot.log.reader import LedgerReader
from bot.system.files import replace_file, sync_to_disk
from bot.system.private_files import ensure_private_file


@dataclass(frozen=True, slots=True)
class Companion:
    """``source`` is saved beside the ledger's copy, with ``ending`` added to that name. ``what``: for people."""

    what: str
    source: Path
    ending: str
    copy: Callable[[Path, Path], None]

    def beside(self, backup: Path) -> Path:
        return Path(f"{backup}.{self.ending}")


def list_databases(folder: Path) -> list[Companion]:
    """List the databases that belong to the ledger in ``folder``, whether they exist or not."""
    return [
        Companion("the sessions", get_sessions_path(folder), "sessions", copy_database),
        Companion(
            "the journal of own writes", get_own_writes_path(folder), "own-writes", copy_database
        ),
    ]


def list_companions(settings: Mapping[str, str]) -> list[Companion]:
    """List all that a restore needs besides the ledger, whether it exists or not."""
    folder = get_data_dir(settings)
    policy = Path(settings.get("ECOS_ECOSYSTEM", "").strip() or folder / "ecosystem.yml")
    return [
        *list_databases(find_ledger_to_read(folder).parent),
        Companion("the settings", get_settings_path(folder), "ecos.env", _copy_file),
        Companion("the App's key", get_app_key_path(folder), "app.pem", _copy_file),
        Companion("the policy", policy, "ecosystem.yml", _copy_file),
    ]


def copy_ledger(history: LedgerReader, target: Path) -> None:
    _write_whole(history.copy_to, target)


def copy_database(source: Path, target: Path) -> None:
    """Copy an SQLite file, which others may write meanwhile. Raises Outage."""

    def write(part: Path) -> None:
        try:
            with closing(apsw.Connection(str(source), flags=apsw.SQLITE_OPEN_READONLY)) as db:
                db.set_busy_timeout(10_000)
                db.execute("VACUUM INTO ?", (str(part),))
        except apsw.Error as error:
            raise apsw.Error(f"copying {source}: {error}") from None

    _write_whole(write, target)


def _copy_file(source: Path, target: Path) -> None:
    try:
        content = source.read_bytes()
    except OSError as error:
        raise Outage(f"{source} cannot be read: {error.strerror}") from None
    _write_whole(lambda part: part.write_bytes(content), target)


def _write_whole(write: Callable[[Path], object], target: Path) -> None:
    """``target`` appears whole or not at all. Raises Outage."""
    part = target.with_name(f"{target.name}.part")
    try:
        part.unlink(missing_ok=True)
        ensure_private_file(part)
        write(part)
        sync_to_disk(part)
        replace_file(part, target)
    except (OSError, apsw.Error) as error:
        with suppress(OSError):
            part.unlink()
        reason = getattr(error, "strerror", None) or error
        raise Outage(f"{target} cannot be written: {reason}. Name another file") from None
