"""``ecos doctor`` warns about files that other users can read, and the command that it suggests fixes that."""

import os
import subprocess
from pathlib import Path

import pytest

from tests.cli.conftest import Ecos

pytestmark = pytest.mark.slow

LEDGER = "ledger.sqlite"


def lines(out: str) -> list[str]:
    return [line for line in out.splitlines() if " files: " in line]


def mended(line: str) -> None:
    """Do what ``line`` says."""
    subprocess.run(line.split("`")[1], shell=True, check=True)


@pytest.mark.parametrize("variable", ["", "ECOS_PRIVATE_KEY_PATH", "ECOS_LLM_KEY_FILE"])
def test_doctor_warns_about_world_readable_key_or_ledger_with_working_fix_command(
    ecos: Ecos, folder: Path, tmp_path: Path, variable: str
) -> None:
    key = tmp_path / "it's a key"
    key.write_text("s3cret")
    key.chmod(0o600)
    given = {variable: str(key)} if variable else {}
    assert lines(ecos("doctor", "--all", **given).out) == [
        "ok     files: no other user may read the database" + (f" or {key}" if variable else "")
    ]
    open_ = key if variable else folder / LEDGER
    open_.chmod(0o644)

    (found,) = lines(ecos("doctor", "--all", **given).out)
    assert found.startswith(f"warn   files: other users may read {open_}")

    mended(found)
    assert open_.stat().st_mode & 0o777 == 0o600
    assert lines(ecos("doctor", "--all", **given).out)[0].startswith("ok ")


@pytest.mark.skipif(os.geteuid() != 0, reason="only root gives files away")
def test_doctor_accepts_group_readable_key_owned_by_another_user(ecos: Ecos, tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text("s3cret")
    os.chown(key, 4242, -1)
    key.chmod(0o640)
    assert lines(ecos("doctor", "--all", ECOS_LLM_KEY_FILE=str(key)).out)[0].startswith("ok ")

    key.chmod(0o644)
    (found,) = lines(ecos("doctor", "--all", ECOS_LLM_KEY_FILE=str(key)).out)

    assert f"run `sudo chown {os.geteuid()} {key} && sudo chmod 600 {key}`" in found
