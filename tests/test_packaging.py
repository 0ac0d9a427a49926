"""The package that pip installs is complete: ecos runs in an empty folder, without the repository."""

import subprocess
import venv
from pathlib import Path
from zipfile import ZipFile

import pytest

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


@pytest.mark.long
@pytest.mark.parametrize("source", ["wheel", "git"])
def test_demo_runs_after_pip_install_into_fresh_virtualenv(
    source: str, wheel: Path, tmp_path: Path
) -> None:
    if source == "git" and not (ROOT / ".git").exists():
        pytest.skip("this is no clone")
    venv.create(tmp_path / "new", with_pip=True)
    programs, empty = tmp_path / "new/bin", tmp_path / "empty"
    empty.mkdir()
    named = str(wheel) if source == "wheel" else f"git+file://{ROOT}"
    subprocess.run([programs / "pip", "install", "--quiet", named], check=True)
    play = [str(programs / "ecos"), "demo", "--once", "--story", "first"]
    played = subprocess.run(play, cwd=empty, env={}, capture_output=True, text=True, check=False)

    assert played.returncode == 0, played.stderr
    assert "All checks passed" in played.stdout
    assert list(empty.iterdir()) == []
