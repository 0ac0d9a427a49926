"""Reads the output of pytest and unittest."""

import re
from collections import Counter
from collections.abc import Iterator
from functools import partial

from bot.toolchains.suites.conventions import OutputReader, RunCounts
from bot.toolchains.suites.summaries import find_summaries

_OUTCOME = r"\d+ (?:subtests )?(?:x?passed|x?failed|skipped|deselected|errors?|warnings?|rerun)"
_PYTEST_SUMMARY = rf"^(?:=+ )?(?:no tests ran|{_OUTCOME}(?:, {_OUTCOME})*) in [\d.]+s(?: \([\d:]+\))?(?: =+)?$"
_UNITTEST_SUMMARY = re.compile(r"-{70}\nRan (\d{1,9}) tests? in [\d.]+s\n\n(?:OK|FAILED|NO TESTS RAN)(.*)")


def _list_unittest_summaries(output: str) -> Iterator[RunCounts]:
    for total, details in _UNITTEST_SUMMARY.findall(output):
        numbers = Counter({name: int(number) for name, number in re.findall(r"(\w[a-z ]+)=(\d{1,9})", details)})
        failed = numbers["failures"] + numbers["errors"] + numbers["unexpected successes"]
        skipped = numbers["skipped"] + numbers["expected failures"]
        # Each subtest counts as a failure, but not as a test.
        yield RunCounts(passed=max(0, int(total) - failed - skipped), failed=failed, skipped=skipped)


READERS = {
    "pytest": OutputReader(
        partial(find_summaries, _PYTEST_SUMMARY), r"^(?:FAILED|ERROR) ([^\s(\[].*?(?:\[.*?\])?)(?: - .*)?$"
    ),
    "unittest": OutputReader(_list_unittest_summaries, r"^={70}\n(?:FAIL|ERROR): (\S+)"),
}
