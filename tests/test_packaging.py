"""The wheel is complete, and a tag names its version. ``end_to_end/up/test_installed.py`` installs it."""

import shutil
import subprocess
from pathlib import Path
from zipfile import ZipFile

import pytest

from bot import __version__
from tests.packaging_harness import ROOT
from tests.packaging_harness import wheel as wheel


@pytest.mark.slow
def test_the_wheel_has_every_file_of_the_package(wheel: Path) -> None:
    ours = {
        file.relative_to(ROOT).as_posix()
        for file in (ROOT / "bot").rglob("*")
        if file.is_file() and "__pycache__" not in file.parts
    }
    packed = {name for name in ZipFile(wheel).namelist() if ".dist-info/" not in name}

    assert "bot/cli/new_app/app.yml" in packed
    assert packed == ours
    assert wheel.name.startswith(f"ecos-{__version__}-")


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    """The files that make reads, with nothing installed."""
    for folder in ("make", "requirements"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    (tmp_path / "bot").mkdir()
    for file in ("Makefile", "pyproject.toml", "bot/__init__.py"):
        shutil.copy(ROOT / file, tmp_path / file)
    return tmp_path


@pytest.mark.parametrize(
    ("tag", "heading", "complaint"),
    [
        (f"v{__version__}", __version__, ""),
        ("v0.0.1", __version__, f"asks for v{__version__}"),
        (f"v{__version__}", "Unreleased", "CHANGELOG.md"),
    ],
)
def test_tag_must_match_the_version_and_the_changelog(clone: Path, tag: str, heading: str, complaint: str) -> None:
    (clone / "CHANGELOG.md").write_text(f"## {heading}\n")

    result = subprocess.run(["make", "check-tag", f"TAG={tag}"], cwd=clone, capture_output=True, text=True, check=False)

    assert bool(result.returncode) == bool(complaint)
    assert complaint in result.stderr


def test_make_demo_installs_neither_crewai_nor_the_tools_for_development(clone: Path) -> None:
    commands = subprocess.check_output(["make", "--dry-run", "demo"], cwd=clone, text=True)

    assert [lock for lock in ("base", "dev", "crew") if f"-r requirements/{lock}.txt" in commands] == ["base"]
