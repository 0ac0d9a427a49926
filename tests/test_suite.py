"""Tests of the pytest configuration itself."""

import subprocess
import sys
from argparse import ArgumentTypeError
from pathlib import Path

import pytest

from tests.tiers import Tier, find_tier_of_file, parse_slice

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
    monkeypatch.delenv("ECOS_LONG", raising=False)
    words = [sys.executable, "-m", "pytest", "-q", "--collect-only", __file__]

    done = subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=False)

    assert "2 deselected" in done.stdout
    assert "skipped" not in done.stdout.lower()


@pytest.mark.parametrize(
    ("source", "tier"),
    [
        ("pytestmark = pytest.mark.anyio\n", Tier.QUICK),
        ("import pytest\npytestmark = pytest.mark.slow\n", Tier.SLOW),
        ("pytestmark = [\n    pytest.mark.slow,\n    pytest.mark.anyio,\n]\n", Tier.SLOW),
        ("pytestmark = pytest.mark.slow\n@pytest.mark.guard\n", None),
        ("@pytest.mark.slow\n", None),
        ("class TestOne:\n    pytestmark = pytest.mark.slow\n", None),
    ],
)
def test_file_has_a_tier_only_if_its_tests_cannot_differ(tmp_path: Path, source: str, tier: Tier | None) -> None:
    (tmp_path / "test_one.py").write_text(source)

    assert find_tier_of_file(tmp_path / "test_one.py") == tier


def list_collected_tests(folder: Path, *options: str) -> list[str]:
    """Return the names of the tests in ``folder`` that this project's configuration selects with ``options``."""
    words = ["-q", "--collect-only", "-c", ROOT / "pyproject.toml", "-p", "tests.conftest", *options, folder]
    listing = subprocess.check_output([sys.executable, "-m", "pytest", *map(str, words)], cwd=ROOT, text=True)
    return [line.partition("::test_")[2] for line in listing.splitlines() if "::" in line]


@pytest.mark.slow
def test_each_test_is_in_exactly_one_tier_and_one_slice(tmp_path: Path) -> None:
    whole_file = "pytestmark = pytest.mark.slow\n"
    sources = {
        "test_1.py": "def test_plain(): ...\n",
        "test_2.py": "def test_beside(): ...\n@pytest.mark.slow\ndef test_marked(): ...\n",
        "test_3.py": whole_file + "def test_in_slow_file(): ...\n",
        "test_4.py": whole_file + "@pytest.mark.guard\ndef test_guard(): ...\ndef test_no_guard(): ...\n",
    }
    for name, source in sources.items():
        (tmp_path / name).write_text(f"import pytest\n{source}")

    assert list_collected_tests(tmp_path, "--tier=quick") == ["plain", "beside", "guard"]
    assert list_collected_tests(tmp_path, "--tier=slow") == ["marked", "in_slow_file", "no_guard"]
    assert list_collected_tests(tmp_path, "--slice=2/3") == ["beside", "guard"]


def test_slices_together_have_each_test_once() -> None:
    tests = list(range(10))

    assert sorted(test for number in (1, 2, 3) for test in tests[parse_slice(f"{number}/3")]) == tests


@pytest.mark.parametrize("text", ["0/3", "4/3", "1/0", "2", "a/b"])
def test_slice_that_does_not_exist_is_refused(text: str) -> None:
    with pytest.raises(ArgumentTypeError, match="write K/N"):
        parse_slice(text)
