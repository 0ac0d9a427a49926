"""Each long test has its turn on one day, with one seed, and is never skipped there."""

import subprocess
import sys
from collections import Counter
from datetime import date, timedelta
from pathlib import Path

import pytest

from tests.daily import DAYS, FIRST_DAY, LEFT_OUT, find_turn_of_day, find_turn_of_test

ROOT = Path(__file__).parents[1]
SOURCE = """
import pytest

def test_quick(): ...

@pytest.mark.parametrize("seed", [1, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(2, 6))])
@pytest.mark.parametrize("way", range(100))
def test_seeded(way, seed): ...
"""


def run_day(folder, source, day):
    """Run the long tests of ``day`` among those in ``source``, and return the exit code and the lines printed."""
    (folder / "test_one.py").write_text(source)
    options = ["-q", "-rA", "-c", ROOT / "pyproject.toml", "--rootdir", folder, "-p", "tests.conftest", "--day", day]
    command = [sys.executable, "-m", "pytest", *map(str, options), str(folder)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout.splitlines()


def find_day_of_test(test_id):
    return FIRST_DAY + timedelta(days=find_turn_of_test(test_id))


@pytest.mark.parametrize("start", [date(2026, 12, 20), date(2028, 2, 15)])
def test_each_turn_comes_once_in_any_run_of_days(start):
    turns = [find_turn_of_day(start + timedelta(days=offset)) for offset in range(DAYS)]

    assert sorted(turns) == list(range(DAYS))


def test_cases_of_one_test_are_spread_over_all_days():
    counts = Counter(find_turn_of_test(f"test_one.py::test_it[{number}]") for number in range(100 * DAYS))

    assert sorted(counts) == list(range(DAYS))
    assert max(counts.values()) < 150


@pytest.mark.slow
def test_day_has_the_first_long_seed_of_its_tests_and_says_how_to_repeat_them(tmp_path):
    day = find_day_of_test("test_one.py::test_seeded[0-2]")
    names = [f"test_seeded[{way}-2]" for way in range(100)]

    code, lines = run_day(tmp_path, SOURCE, day)

    passed = [line.partition("::")[2] for line in lines if line.startswith("PASSED")]
    assert (code, passed) == (0, [name for name in names if find_day_of_test(f"test_one.py::{name}") == day])
    assert any(line.endswith(f"make test-daily DAY={day}") for line in lines)


@pytest.mark.slow
@pytest.mark.parametrize(
    "definition",
    ["def test_it(): pytest.skip('needs a tool')", "@pytest.mark.skip(reason='needs a tool')\ndef test_it(): ..."],
    ids=["call", "mark"],
)
def test_skipped_test_fails_its_day(tmp_path, definition):
    source = f"import pytest\n@pytest.mark.long\n{definition}\n"

    code, lines = run_day(tmp_path, source, find_day_of_test("test_one.py::test_it"))

    assert code == 1
    assert "Skipped: needs a tool" in lines


@pytest.mark.parametrize("beginning", LEFT_OUT)
def test_what_is_left_out_exists(beginning):
    path, _, name = beginning.partition("::")

    assert (ROOT / path).exists()
    assert not name or f"def {name}" in (ROOT / path).read_text("utf-8")
