"""Says which tests of a run have failed and passed, from what the command printed and from its report file."""

import re
from collections.abc import Callable, Sequence
from dataclasses import replace

from bot.toolchains.suite_calls import READERS, find_suite_call
from bot.toolchains.suites.conventions import OutputReader, PrintedResults, RunCounts, RunReport
from bot.toolchains.table import SUITES

_COLOUR = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_LOW_COVERAGE = re.compile("|".join(pattern for suite in SUITES for pattern in suite.low_coverage_patterns))
_MAX_LINE_LENGTH = 1_000
_MAX_NAME_LENGTH = 500
_ADDRESS = re.compile(r"(?<= at 0x)[0-9a-fA-F]{6,}")


def read_test_output(
    output: str,
    command: Sequence[str] = (),
    *,
    is_complete: bool = True,
    written: RunReport | None = None,
    writer: OutputReader | None = None,
) -> RunReport:
    """Return what one test command says about its tests.

    Without ``is_complete``, ``output`` is only the output's end. ``written`` is what the report file says, if
    there is one: a file that cannot be read has no names. ``writer`` is the program that was asked for it, if
    ``command`` does not show that.
    """
    lines = _COLOUR.sub("", output).removeprefix("\ufeff").splitlines()
    text = "".join(f"{line[:_MAX_LINE_LENGTH].rstrip()}\n" for line in lines)
    call = find_suite_call(tuple(command))
    readers = [call.reader] if call.runs_alone else READERS.values()
    by_reader = {reader: _read_results(reader, text, is_complete) for reader in readers}
    seen = [reader for reader, result in by_reader.items() if result.summaries or result.failing or result.is_aborted]
    results = [by_reader[reader] for reader in seen]
    summaries = [counts for result in results for counts in result.summaries]
    # A test can print a summary before the real one, or at exit after it. So of several, none is believed.
    counts = summaries[0] if len(summaries) == 1 else None
    is_one_run = is_complete and len(results) <= 1 and len(summaries) <= 1
    is_aborted = any(result.is_aborted for result in results)
    printed = RunReport(
        counts,
        failing=tuple(name for result in results for name in result.failing),
        misses_coverage=bool(_LOW_COVERAGE.search(text)),
        passing=tuple(name for result in results for name in result.passing),
        has_names=is_one_run and not is_aborted and any(result.names_each_failure for result in results),
    )
    if written is None:
        return printed
    # Each run of a program writes the file anew, so it may lack the failures of an earlier one.
    lacks_failures = printed.failing and not written.failing
    is_only_report = call.runs_alone or (is_one_run and {*seen} <= {writer or call.reader} and not lacks_failures)
    if not written.has_names or not is_only_report:
        return replace(printed, failing=printed.failing or written.failing, has_names=False)
    return replace(_join_reports(written, printed), has_names=not is_aborted)


def _read_results(reader: OutputReader, text: str, is_complete: bool) -> PrintedResults:
    results = reader.read_output(text)
    if reader.needs_whole_output and not is_complete:
        return replace(results, summaries=[None] * len(results.summaries))
    match results.summaries:
        case [RunCounts(passed=passed, failed=0)] if passed:  # What looks like a failure is the output of a test.
            return replace(results, failing=())
    return results


def _join_reports(written: RunReport, printed: RunReport) -> RunReport:
    """Return what a report file says, with what only the output has: subtests, stray errors and deselected tests."""
    joined = replace(written, misses_coverage=printed.misses_coverage)
    if len(printed.failing) > len(written.failing) and (printed.has_names or written.failing):
        joined = replace(joined, failing=printed.failing)
    if written.counts:
        failed = max(written.counts.failed, printed.counts.failed if printed.has_names and printed.counts else 0)
        skipped = max(written.counts.skipped, printed.counts.skipped if printed.counts else 0)
        joined = replace(joined, counts=RunCounts(passed=written.counts.passed, failed=failed, skipped=skipped))
    return joined


def tidy_names(report: RunReport, folder: str, clean_text: Callable[[str], str]) -> RunReport:
    """Return ``report`` with names of one line that are the same in each run.

    ``clean_text`` masks secrets, and puts a dot for the workspace. Files are then named from the command's ``folder``.
    """

    def tidy(names: Sequence[str]) -> tuple[str, ...]:
        # One call for all names is much faster than one for each.
        text = _ADDRESS.sub("", clean_text("\0".join(name.replace("\0", "") for name in names)))
        relative = (name.removeprefix(f"./{folder}/").removeprefix("./") for name in text.split("\0"))
        return tuple(" ".join(name.split())[:_MAX_NAME_LENGTH] for name in relative if name)

    return replace(report, failing=tidy(report.failing), passing=tidy(report.passing))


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
