"""``ecos rebuild --check`` reports what it could not compare, and following its advice fixes that."""

import tarfile
from contextlib import closing
from pathlib import Path

import apsw
import pytest

from bot.lab.sandbox.wire import Observer
from bot.log.ledger import Ledger
from tests.cli.living import open_live_sandbox
from tests.data_folders import OWN_DATA
from tests.end_to_end.process import ecos, run_ecos_serve

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

OLDER = OWN_DATA / "ledgers/8268549-drafting.tar.xz"
"""Its snapshot and its decisions are of an earlier version: today's can neither load nor repeat them."""


def create_empty_ledger(folder: Path) -> None:
    folder.mkdir()
    Ledger(folder / "ledger.sqlite").close()


def extract_old_ledger(folder: Path) -> None:
    with tarfile.open(OLDER) as archive:
        archive.extractall(folder.parent, filter="data")
    (folder.parent / "ledger").rename(folder)


@pytest.mark.long
async def test_rebuild_check_of_an_empty_ledger_fails_until_a_snapshot_exists(
    tmp_path: Path, observer: Observer | None
) -> None:
    create_empty_ledger(tmp_path / "data")
    async with open_live_sandbox(tmp_path, observer) as life:
        code, _, advice = await ecos(life.environment, "rebuild", "--check")

        assert code == 1
        assert advice.startswith("nothing was compared: ")
        assert "start `ecos serve` and stop it" in advice
        async with run_ecos_serve(life.environment):
            pass
        assert (await ecos(life.environment, "rebuild", "--check"))[0] == 0


async def test_rebuild_check_passes_an_old_ledger_and_lists_the_skipped_comparisons(
    tmp_path: Path, observer: Observer | None
) -> None:
    extract_old_ledger(tmp_path / "data")
    async with open_live_sandbox(tmp_path, observer) as life:
        code, before, err = await ecos(life.environment, "rebuild", "--check")
        async with run_ecos_serve(life.environment):
            pass
        again, after, _ = await ecos(life.environment, "rebuild", "--check")

    assert (code, err, again) == (0, "", 0)
    assert " entries, all intact\n" in before
    assert "\nnot compared: the state, " in before
    assert "start `ecos serve` and stop it" in before
    assert "not compared: the state" not in after
    assert all("decisions by the rules of an earlier version" in output for output in (before, after))


async def test_rebuild_check_fails_on_a_damaged_ledger_of_an_earlier_version(tmp_path: Path) -> None:
    extract_old_ledger(tmp_path / "data")
    with closing(apsw.Connection(str(tmp_path / "data/ledger.sqlite"))) as db:
        db.execute("UPDATE texts SET content = CAST('other' AS BLOB) WHERE rowid = 1")

    code, out, _ = await ecos({"ECOS_DATA_DIR": str(tmp_path / "data")}, "rebuild", "--check")

    assert code == 1
    assert " is damaged: " in out


async def test_rebuild_check_without_a_ledger_names_the_data_folder(tmp_path: Path) -> None:
    code, _, advice = await ecos({"ECOS_DATA_DIR": str(tmp_path)}, "rebuild", "--check")

    assert code == 2
    assert advice.startswith(f"ECOS_DATA_DIR: no database in {tmp_path}; ")
