"""Reads the numbers of tests, and the names of the failed ones, from what a test command printed."""

import re
from collections.abc import Sequence

from bot.toolchains.suites.calls import name_program
from bot.toolchains.suites.conventions import RunCounts, RunReport
from bot.toolchains.table import SUITES

_READERS = {name: reader for suite in SUITES for name, reader in suite.readers.items()}
_COLOUR = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_LOW_COVERAGE = re.compile("|".join(pattern for suite in SUITES for pattern in suite.low_coverage_patterns))
_MAX_LINE_LENGTH = 500


def ask_for_counts(command: tuple[str, ...]) -> tuple[str, ...]:
    """Return ``command`` with the option that its program needs to print the numbers of tests."""
    reader = _READERS.get(name_program(command[0]))
    return reader.ask_for_counts(command) if reader else command


def shorten_output(output: str, command: Sequence[str]) -> str:
    """Return the output of a command that ``ask_for_counts`` has changed, without the lines that this added."""
    return _READERS[name_program(command[0])].shorten_output(output)


def read_test_output(output: str, command: Sequence[str] = (), *, is_complete: bool = True) -> RunReport:
    """Return what the output of one test command says. Without ``is_complete``, it is only the output's end."""
    lines = _COLOUR.sub("", output).removeprefix("\ufeff").splitlines()
    text = "".join(f"{line[:_MAX_LINE_LENGTH].rstrip()}\n" for line in lines)
    programs = [word if word.startswith("-") else name_program(word) for word in command]
    readers = [_READERS[program] for program in programs if program in _READERS][:1] or _READERS.values()
    summaries: list[RunCounts | None] = []
    failing: list[str] = []
    for reader in readers:
        found = list(reader.list_summaries(text))
        summaries += found if is_complete or not reader.needs_whole_output else [None] * len(found)
        if found:
            matches = re.finditer(reader.failure_pattern, text, re.MULTILINE)
            failing += [" ".join(match[match.lastindex or 0].split()) for match in matches]
    # A test can print a summary before the real one, or at exit after it. So of several, none is believed.
    counts = summaries[0] if len(summaries) == 1 else None
    has_passed = counts is not None and counts.passed > 0 and counts.failed == 0
    return RunReport(
        counts,
        () if has_passed else tuple(dict.fromkeys(failing)),
        misses_coverage=bool(_LOW_COVERAGE.search(text)),
        has_names=counts is not None and counts.failed <= len(failing),
    )


def add_reports(reports: Sequence[RunReport]) -> RunReport:
    """Return the report of several commands. Its numbers are those of the commands that gave any."""
    known = [report.counts for report in reports if report.counts is not None]
    total = RunCounts(
        passed=sum(counts.passed for counts in known),
        failed=sum(counts.failed for counts in known),
        skipped=sum(counts.skipped for counts in known),
    )
    failing = tuple(dict.fromkeys(name for report in reports for name in report.failing))
    # A command without numbers may be a linter, but it may also have run the only tests.
    is_known = total.passed + total.failed > 0 or 0 < len(known) == len(reports)
    return RunReport(
        total if is_known else None, failing, misses_coverage=any(report.misses_coverage for report in reports[-1:])
    )
