"""Builds the project's wheel without a network."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]


@pytest.fixture
def wheel(tmp_path: Path) -> Path:
    """Built without a network."""
    build = ("wheel", "--quiet", "--no-build-isolation", "--no-deps", "--no-index")
    subprocess.run([sys.executable, "-m", "pip", *build, "-w", tmp_path, ROOT], check=True)
    (made,) = tmp_path.glob("*.whl")
    return made
