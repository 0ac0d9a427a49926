"""Divides the tests that are not long between ``make test`` and ``make test-slow``.

A test is slow if it or its file is marked ``slow``, unless it is marked ``guard``. All others are quick.
"""

import re
from enum import StrEnum
from functools import cache
from pathlib import Path

import pytest

_MARK_OF_WHOLE_FILE = re.compile(r"^pytestmark = (?:\[\s*)?pytest\.mark\.slow\b", re.MULTILINE)


class Tier(StrEnum):
    QUICK = "quick"
    SLOW = "slow"


@cache
def find_tier_of_file(file: Path) -> Tier | None:
    """Return the tier of all tests in ``file``, or None if they may differ.

    This reads only the text, since importing a file can take longer than running its tests.
    """
    source = file.read_text("utf-8")
    if "mark.slow" not in source:
        return Tier.QUICK
    if _MARK_OF_WHOLE_FILE.search(source) and "mark.guard" not in source:
        return Tier.SLOW
    return None


def find_tier_of_test(test: pytest.Item) -> Tier:
    """Return the tier of ``test``. Its file decides first, so no test is in a tier that does not import it."""
    if tier := find_tier_of_file(test.path):
        return tier
    is_slow = test.get_closest_marker("slow") and not test.get_closest_marker("guard")
    return Tier.SLOW if is_slow else Tier.QUICK
