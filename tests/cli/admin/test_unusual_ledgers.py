"""A ledger on a read-only disk is read; one that is damaged, foreign or from a newer ecos is refused with its cause."""

import os
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import apsw
import pytest

from bot.log.ledger import Ledger
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.state.fold.evolve import FOLD_VERSION
from tests.cli.conftest import Ecos
from tests.cli.living import build_bot_environment

LOCK = "ledger.sqlite.lock"
NOBODY = 65_534
READING = (
    ("status",),
    ("status", "WAZAA#29", "--json"),
    ("graph", "WAZAA#29"),
    ("why", "WAZAA#29"),
    ("parked",),
    ("log", "verify"),
    ("log", "export"),
    ("rebuild", "--check"),
    ("help",),
)


@contextmanager
def read_only(folder: Path) -> Iterator[Path]:
    """A copy of ``folder`` that this process cannot write, not even as root."""
    with TemporaryDirectory() as kept:
        copy = Path(kept, "data")
        shutil.copytree(folder, copy)
        for path in (*copy.iterdir(), copy, Path(kept)):
            path.chmod(0o555)
        user = os.geteuid()
        try:
            if user == 0:
                os.seteuid(NOBODY)
            yield copy
        finally:
            os.seteuid(user)
            copy.chmod(0o755)
            Path(kept).chmod(0o755)


@pytest.mark.slow
def test_reading_commands_work_on_read_only_data_folder(ecos: Ecos, folder: Path) -> None:
    assert {file.name for file in folder.glob("ledger.sqlite*")} <= {"ledger.sqlite", LOCK}
    with read_only(folder) as copy:
        found = [ecos(*words, ECOS_DATA_DIR=str(copy)) for words in READING]

    assert found == [ecos(*words) for words in READING]
    assert {output.code for output in found} == {0}


def test_status_refuses_read_only_folder_with_unmerged_sqlite_wal(ecos: Ecos, folder: Path) -> None:
    (folder / "ledger.sqlite-wal").write_bytes(b"what was committed last")

    with read_only(folder) as copy:
        told = ecos("status", ECOS_DATA_DIR=str(copy))

    assert told.code == 2
    assert "ecos did not stop cleanly, and this folder is read-only: copy it" in told.err


def cut(ledger: Path) -> None:
    os.truncate(ledger, ledger.stat().st_size // 2)


def scratched(ledger: Path) -> None:
    """The first page is whole, and what follows is not."""
    with ledger.open("r+b") as file:
        file.seek(4096)
        file.write(b"\xff" * (ledger.stat().st_size - 4096))


def foreign(ledger: Path) -> None:
    ledger.unlink()
    db = apsw.Connection(str(ledger))
    db.execute("CREATE TABLE bookmarks (address TEXT)")
    db.close()


def letter(ledger: Path) -> None:
    ledger.write_text("Hello")


def sql(statement: str) -> Callable[[Path], None]:
    def change(ledger: Path) -> None:
        db = apsw.Connection(str(ledger))
        db.execute(statement)
        db.close()

    return change


NEWER = "written by a newer ecos"
SPOILT: dict[str, tuple[Callable[[Path], None], str]] = {
    "half of it": (cut, "damaged, or a copy that is cut off: restore it from a backup"),
    "a damaged page": (scratched, "damaged, or a copy that is cut off: restore it from a backup"),
    "nothing": (lambda ledger: os.truncate(ledger, 0), "an empty file, not a database: restore it"),
    "a letter": (letter, "not a database of ecos, nor of SQLite"),
    "another program's": (foreign, "not a database of ecos: name the bot's folder in ECOS_DATA_DIR"),
    "schema": (sql("UPDATE meta SET value = 99 WHERE name = 'schema'"), f"{NEWER} (schema 99"),
    "fold": (sql("UPDATE snapshots SET fold_version = 99"), f"{NEWER} (fold 99, this one has {FOLD_VERSION})"),
    "rules": (
        sql(
            "UPDATE entries SET payload = CAST(replace(CAST(payload AS TEXT), "
            f"'\"rules\":{RULES_VERSION}', '\"rules\":99') AS BLOB) WHERE kind = 'decided'"
        ),
        f"{NEWER} (rules 99, this one has {RULES_VERSION})",
    ),
    "a kind of entry": (
        sql("DELETE FROM snapshots; UPDATE entries SET kind = 'moon-observed' WHERE idx = 9"),
        f"the log holds a 'moon-observed', {NEWER}",
    ),
    "a version of a kind": (
        sql(
            "UPDATE entries SET payload = CAST('{\"version\":99,' || "
            "substr(CAST(payload AS TEXT), instr(CAST(payload AS TEXT), ',') + 1) AS BLOB) "
            "WHERE idx = (SELECT max(idx) FROM entries WHERE kind = 'decided')"
        ),
        f"decided version 99 was {NEWER}",
    ),
}


@pytest.mark.parametrize(("spoil", "cause"), SPOILT.values(), ids=SPOILT)
def test_status_rejects_damaged_foreign_or_newer_ledger_with_single_line_error(
    ecos: Ecos, folder: Path, spoil: Callable[[Path], None], cause: str
) -> None:
    spoil(folder / "ledger.sqlite")

    told = ecos("status")

    assert (told.code, told.out) == (2, "")
    assert cause in told.err
    assert told.err.count("\n") == 1
    if NEWER in cause:
        assert "start that version, or restore the backup from before it" in told.err


@pytest.mark.parametrize("name", SPOILT)
def test_serve_refuses_to_start_on_damaged_foreign_or_newer_ledger(ecos: Ecos, folder: Path, name: str) -> None:
    spoil, cause = SPOILT[name]
    spoil(folder / "ledger.sqlite")

    told = ecos("serve", **build_bot_environment(folder, "http://127.0.0.1:1/api"))

    assert (told.code, told.out) == (2, "")
    assert cause.replace("not a database: restore it", "and ecos has run here: restore") in told.err
    assert "Traceback" not in told.err


def test_empty_file_can_be_opened_as_new_ledger(tmp_path: Path) -> None:
    """A crash may leave it before the first transaction."""
    (tmp_path / "ledger.sqlite").touch()

    Ledger(tmp_path / "ledger.sqlite").close()
