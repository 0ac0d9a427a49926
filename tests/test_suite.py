"""Tests of the pytest configuration itself."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
HANGS = "import threading\n\ndef test_that_hangs():\n    threading.Event().wait()\n"


@pytest.mark.long
def test_hanging_test_fails_with_stack_trace(tmp_path: Path) -> None:
    (tmp_path / "test_hanging.py").write_text(HANGS)
    words = ["-c", ROOT / "pyproject.toml", "-o", "faulthandler_timeout=1", "-n", "1", tmp_path]

    done = subprocess.run(
        [sys.executable, "-m", "pytest", *map(str, words)], capture_output=True, text=True, check=False
    )

    assert done.returncode == 1
    assert "line 4 in test_that_hangs" in done.stderr
    assert "1 failed" in done.stdout


@pytest.mark.long
def test_long_tests_are_deselected_rather_than_skipped_by_default(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("ECOS_LONG")
    words = [sys.executable, "-m", "pytest", "-q", __file__]

    done = subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False)

    assert "2 deselected" in done.stdout
    assert "skipped" not in done.stdout.lower()
