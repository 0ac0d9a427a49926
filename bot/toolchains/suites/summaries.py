"""Reads the kind of summary that most test programs print, such as ``3 passed, 1 skipped``."""

import re
from collections import Counter
from collections.abc import Sequence

from bot.toolchains.suites.conventions import RunCounts

_PASSED = ("passed", "passing", "pass", "xpassed")
_FAILED = ("failed", "failing", "fail", "error", "errors")
_SKIPPED = ("skipped", "skip", "pending", "todo", "xfailed", "deselected", "ignored", "filtered")


def count_outcomes(summary: str) -> RunCounts:
    numbers: Counter[str] = Counter()
    for number, outcome in re.findall(r"\b(\d{1,9}) ([a-z]+)", summary):
        numbers[outcome] += int(number)
    return RunCounts(
        passed=sum(numbers[outcome] for outcome in _PASSED),
        failed=sum(numbers[outcome] for outcome in _FAILED),
        skipped=sum(numbers[outcome] for outcome in _SKIPPED),
    )


def find_summaries(pattern: str, output: str) -> list[RunCounts]:
    """Return the numbers in each run of lines that the regular expression ``pattern`` matches."""
    return [count_outcomes(match[0]) for match in re.finditer(pattern, output, re.MULTILINE)]


def names_each_failure(summaries: Sequence[RunCounts | None], failing: Sequence[str]) -> bool:
    """Return whether ``failing`` has as many names as the first summary has failures."""
    return bool(summaries) and summaries[0] is not None and summaries[0].failed <= len(failing)
