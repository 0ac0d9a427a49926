"""``ecos log backup`` overwrites no backup, leaves no partial file, and verifies what it wrote."""

from contextlib import closing
from pathlib import Path

import apsw
import pytest

from bot.cli.orchestrate.folder import create_group
from bot.config.folder import get_own_writes_path, get_sessions_path
from bot.features.agents.sessions.yjs.store import EditStore
from bot.github.own.journal import SCHEMA, OwnWriteJournal
from bot.messaging.database import LazyDatabase
from bot.system.private_files import write_private_file
from tests.cli.conftest import Ecos


@pytest.mark.slow
def test_backup_refuses_to_overwrite_existing_file(ecos: Ecos, tmp_path: Path) -> None:
    (tmp_path / "old").write_text("precious")
    refused = ecos("log", "backup", str(tmp_path / "old"))

    assert (refused.code, refused.out) == (2, "")
    assert "exists already" in refused.err
    assert (tmp_path / "old").read_text() == "precious"


def test_backup_creates_missing_folder_with_private_permissions(ecos: Ecos, tmp_path: Path) -> None:
    assert ecos("backup", str(tmp_path / "new/backup")).code == 0
    assert (tmp_path / "new").stat().st_mode & 0o077 == 0

    refused = ecos("backup", str(tmp_path / "new/backup/below"))
    assert refused.code == 1
    assert refused.err.endswith("Name another folder\n")


def test_backup_name_can_be_reused_after_moving_the_main_backup_file(ecos: Ecos, folder: Path, tmp_path: Path) -> None:
    backup = tmp_path / "backup"
    for key in ("old", "new"):
        write_private_file(folder / "app.pem", key)
        assert ecos("backup", str(backup)).code == 0
        backup.rename(tmp_path / key)

    assert (tmp_path / "backup.app.pem").read_text() == "new"


def test_backup_copies_damaged_ledger_and_reports_the_damage(ecos: Ecos, folder: Path, tmp_path: Path) -> None:
    db = apsw.Connection(str(folder / "ledger.sqlite"))
    db.execute("UPDATE entries SET payload = x'00' WHERE idx = 3")
    db.close()
    told = ecos("log", "backup", str(tmp_path / "backup"))

    assert told.code == 1
    assert "entry 3 is damaged" in told.out
    assert [file.name for file in tmp_path.glob("backup*")] == ["backup"]


@pytest.mark.slow
def test_sessions_survive_move_into_group_backup_and_restore(ecos: Ecos, folder: Path, tmp_path: Path) -> None:
    with closing(EditStore(get_sessions_path(folder))) as store:
        store.append_edits("0a", "a", [b"words"])
    create_group(folder, ["a"], None)
    backup, new = str(tmp_path / "backup"), tmp_path / "new"
    assert "backup.sessions" in ecos("backup", backup).out
    init = ("group", "init", "a=127.0.0.1:7000", "--from", backup, "--folder", f"{new}-group")
    new.mkdir()
    get_sessions_path(new).touch()
    assert "sessions.db* away" in ecos(*init, ECOS_DATA_DIR=str(new)).err
    get_sessions_path(new).unlink()
    assert ecos(*init, ECOS_DATA_DIR=str(new)).code == 0

    assert not get_sessions_path(folder).exists()
    assert Path(f"{backup}.sessions").stat().st_mode & 0o077 == 0
    with closing(EditStore(get_sessions_path(new))) as store:
        assert store.read_edits("0a", "a", 0, 100) == [b"words"]


def test_backup_saves_ledger_even_if_sessions_database_is_damaged(ecos: Ecos, folder: Path, tmp_path: Path) -> None:
    get_sessions_path(folder).write_text("no database")
    told = ecos("backup", str(tmp_path / "backup"))

    assert told.code == 1
    assert "the database is saved, but not the sessions" in told.err
    assert [file.name for file in tmp_path.glob("backup*")] == ["backup"]


def test_backup_saves_settings_key_and_policy_with_private_permissions(
    ecos: Ecos, folder: Path, tmp_path: Path
) -> None:
    with closing(LazyDatabase(get_own_writes_path(folder), SCHEMA)) as database:
        OwnWriteJournal(database.execute, b"the key")
        (tmp_path / "policy.yml").write_text("owners: [gerivdb]\n")
        write_private_file(folder / "ecos.env", f"ECOS_ECOSYSTEM={tmp_path / 'policy.yml'}\n")
        write_private_file(folder / "app.pem", "a key")
        told = ecos("backup", str(tmp_path / "backup"))

    saved = {file.name: file for file in tmp_path.glob("backup*")}
    endings = ("", ".own-writes", ".ecos.env", ".app.pem", ".ecosystem.yml")
    assert {*saved} == {f"backup{ending}" for ending in endings}
    assert not any(file.stat().st_mode & 0o077 for file in saved.values())
    assert (told.code, "Keep the backup private" in told.out) == (0, True)
    assert saved["backup.ecosystem.yml"].read_text() == "owners: [gerivdb]\n"
    with closing(LazyDatabase(saved["backup.own-writes"], SCHEMA)) as database:
        assert OwnWriteJournal(database.execute, b"another").key == b"the key"


def test_backup_warns_about_invalid_settings_and_still_saves_ledger(ecos: Ecos, folder: Path, tmp_path: Path) -> None:
    write_private_file(folder / "ecos.env", "ECOS_ECOSYSTEM=a.yml\nECOS_ECOSYSTEM=b.yml\n")
    told = ecos("backup", str(tmp_path / "backup"))

    assert (told.code, (tmp_path / "backup").exists()) == (0, True)
    assert "may lack ecosystem.yml" in told.err
    assert "set a second time" in told.err
