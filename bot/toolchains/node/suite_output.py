"""Reads the output of Node's own test runner, Jest, Vitest and Mocha."""

import re
from collections.abc import Iterator
from functools import partial

from bot.toolchains.suites.conventions import OutputReader, RunCounts
from bot.toolchains.suites.summaries import find_summaries

_MARK = "[#\N{INFORMATION SOURCE}]"
_NODE_SUMMARY = re.compile(
    "".join(rf"^{_MARK} {outcome} (\d{{1,9}})\n" for outcome in ("pass", "fail", "cancelled", "skipped", "todo")),
    re.MULTILINE,
)


def _list_node_summaries(output: str) -> Iterator[RunCounts]:
    for numbers in _NODE_SUMMARY.findall(output):
        passed, failed, cancelled, skipped, todo = map(int, numbers)
        yield RunCounts(passed=passed, failed=failed + cancelled, skipped=skipped + todo)


READERS = {
    # The program `node` also starts the others, so its option stands for its own runner.
    "--test": OutputReader(_list_node_summaries, r"^ *not ok \d+ - (?!.* # TODO)(.+)$|^ *✖ (.+) \([\d.]+ms\)$"),
    "jest": OutputReader(
        partial(find_summaries, r"(?<= total\n)Tests: +.*\d total$|^No tests found, exiting with code \d"),
        r"^FAIL (\S+).*\n  ● Test suite failed to run|^  ● (?!Console$|Test suite failed)(.+)",
    ),
    "vitest": OutputReader(
        partial(
            find_summaries, r"^ +Tests  .+(?=\n(?:.*\n){0,2} +Start at )|^No test files found, exiting with code \d"
        ),
        r"^ FAIL  (.+?)(?: \[ .* \])?$",
    ),
    "mocha": OutputReader(
        partial(find_summaries, r"(?<=\n\n)  \d+ passing \(\d+\w+\)(?:\n  \d+ (?:pending|failing))*$"),
        r"^  \d+\) ((?:.+\n {7}){0,9}?.+):$",
    ),
}
