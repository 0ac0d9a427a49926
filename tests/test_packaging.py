"""The wheel is complete. ``end_to_end/up/test_installed.py`` runs what is installed from it."""

from pathlib import Path
from zipfile import ZipFile

from tests.packaging_harness import ROOT
from tests.packaging_harness import wheel as wheel


def test_the_wheel_has_every_file_of_the_package(wheel: Path) -> None:
    ours = {
        file.relative_to(ROOT).as_posix()
        for file in (ROOT / "bot").rglob("*")
        if file.is_file() and "__pycache__" not in file.parts
    }
    packed = {name for name in ZipFile(wheel).namelist() if ".dist-info/" not in name}

    assert "bot/cli/new_app/app.yml" in packed
    assert packed == ours
