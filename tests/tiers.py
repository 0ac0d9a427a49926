"""Divides the tests that are not long between ``make test`` and ``make test-slow``, and a long run into slices.

A test is slow if it or its file is marked ``slow``, unless it is marked ``guard``. All others are quick.
"""

import re
from argparse import ArgumentTypeError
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


def parse_slice(text: str) -> slice:
    """Return the slice that ``K/N`` means: every Nth test, from the Kth on.

    Neighbours cost about the same, so the N slices take about equally long, whichever tests are added.
    """
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise ArgumentTypeError("write K/N, with K from 1 to N, such as 2/3")
    return slice(int(match[1]) - 1, None, int(match[2]))
