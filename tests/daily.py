"""Chooses the long tests of a day for ``make test-daily``, so that each of them has its turn within ``DAYS`` days."""

from collections.abc import Iterable
from datetime import date
from hashlib import sha256

import pytest

DAYS = 35
"""Raise this when a day's tests take over ten minutes on two cores."""
FIRST_DAY = date(2027, 1, 8)

_OUTSIDE_DATA = "other people's data that no command fetches"
LEFT_OUT = {
    "tests/runner/real_agents/": "real coding agents (make test-agents)",
    "tests/systems/test_scripts.py": "PowerShell (make test-windows)",
    "tests/end_to_end/test_action_under_act.py": "two actions from github.com (make test-action)",
    "tests/crews/models/test_llama.py": "a model from another host (make llama)",
    "tests/cli/scan/test_recorded.py": _OUTSIDE_DATA,
    "tests/conformance/answers/test_recorded_answers.py": _OUTSIDE_DATA,
    "tests/features/plans/drafts/test_updates.py::test_real_world_plan": _OUTSIDE_DATA,
    "tests/systems/test_commands.py::test_scan_of_recorded_repositories": _OUTSIDE_DATA,
    "tests/text/test_recorded_texts.py": _OUTSIDE_DATA,
}
"""The beginnings of the ids of long tests that no day has, and what they need. Any other fails if it is skipped."""


def list_tests_of_day(tests: Iterable[pytest.Item], day: date) -> list[pytest.Item]:
    """Return the long tests that have their turn on ``day``. Of cases that differ only in a seed, the first counts."""
    first_cases: dict[str, pytest.Item] = {}
    for test in tests:
        if test.get_closest_marker("long") and not test.nodeid.startswith(tuple(LEFT_OUT)):
            first_cases.setdefault(_identify_without_seed(test), test)
    turn = find_turn_of_day(day)
    return [test for test in first_cases.values() if find_turn_of_test(test.nodeid) == turn]


def find_turn_of_day(day: date) -> int:
    return (day - FIRST_DAY).days % DAYS


def find_turn_of_test(test_id: str) -> int:
    """Return a turn that depends on nothing but the id, so that no test moves when another is added or removed."""
    number = int.from_bytes(sha256(test_id.encode()).digest())
    return number * DAYS // 2**256


def describe_day(day: date) -> list[str]:
    """Return the lines that say which tests run, how to run them again, and which never run."""
    return [
        f"The long tests of {day} ({find_turn_of_day(day) + 1} of {DAYS}). Repeat them: make test-daily DAY={day}",
        "No day has the long tests that need more:",
        *(f"  {beginning}: {need}" for beginning, need in LEFT_OUT.items()),
    ]


def _identify_without_seed(test: pytest.Item) -> str:
    parameters = test.callspec.params if hasattr(test, "callspec") else {}
    others = {name: value for name, value in parameters.items() if "seed" not in name}
    if len(others) == len(parameters):
        return test.nodeid
    return f"{test.nodeid.partition('[')[0]} {others}"
