"""Says which tests of a run have failed and passed, from what the command printed and from its report file."""

import re
from collections.abc import Callable, Collection, Iterable, Sequence
from copy import replace
from itertools import pairwise

from bot.toolchains.suite_calls import READERS, find_suite_call
from bot.toolchains.suites.conventions import OutputReader, PrintedResults, RunCounts, RunReport
from bot.toolchains.table import SUITES

_COLOUR = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
_LOW_COVERAGE = re.compile("|".join(pattern for suite in SUITES for pattern in suite.low_coverage_patterns))
_RUN_END = re.compile("|".join(filter(None, (reader.end_pattern for reader in READERS.values()))), re.MULTILINE)
_MAX_SUITES = 200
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
    results = _read_all_results(readers, text, is_complete)
    printed = _report_one_suite(results.values(), is_complete)
    printed = replace(printed, misses_coverage=bool(_LOW_COVERAGE.search(text)))
    is_one_run = is_complete and _count_runs(results.values()) <= 1
    if written and not written.has_names:
        return replace(printed, has_names=False)
    # Each run of a program writes the file anew, so only the output has all suites.
    if is_complete and not is_one_run and not call.runs_alone and (suites := _read_suites(text)):
        return _join_suites(suites, printed.misses_coverage)
    if written is None:
        return printed
    lacks_failures = printed.failing and not written.failing
    if not (call.runs_alone or (is_one_run and {*results} <= {writer or call.reader} and not lacks_failures)):
        return replace(printed, failing=printed.failing or written.failing, has_names=False)
    return replace(_join_reports(written, printed), has_names=not any(row.is_aborted for row in results.values()))


def _read_all_results(
    readers: Iterable[OutputReader], text: str, is_complete: bool
) -> dict[OutputReader, PrintedResults]:
    """Return the results of each of ``readers`` whose program has written to ``text``."""
    results = {reader: _read_results(reader, text, is_complete) for reader in readers}
    return {reader: row for reader, row in results.items() if row.summaries or row.failing or row.is_aborted}


def _count_runs(results: Iterable[PrintedResults]) -> int:
    return sum(len(result.summaries) or 1 for result in results)


def _report_one_suite(results: Collection[PrintedResults], is_complete: bool) -> RunReport:
    """Return what ``results`` say. The report has names only if they are those of one whole run."""
    summaries = [counts for result in results for counts in result.summaries]
    is_one_run = is_complete and _count_runs(results) == 1
    return RunReport(
        # A test can print a summary before the real one, or at exit after it. So of several, none is believed.
        counts=summaries[0] if len(summaries) == 1 else None,
        failing=tuple(name for result in results for name in result.failing),
        passing=tuple(name for result in results for name in result.passing),
        has_names=is_one_run and all(result.names_each_failure and not result.is_aborted for result in results),
    )


def _read_suites(text: str) -> list[RunReport]:
    """Return the report of each suite whose output is in ``text``, or none unless they all have names."""
    ends = [match.end() for match in _RUN_END.finditer(text)]
    if len(ends) > _MAX_SUITES:
        return []
    parts = (text[start:end] + "\n" for start, end in pairwise((0, *ends, len(text))))
    found = (_read_all_results(READERS.values(), part, is_complete=True) for part in parts)
    suites = [_report_one_suite(results.values(), is_complete=True) for results in found if results]
    return suites if all(suite.has_names for suite in suites) else []


def _join_suites(suites: Sequence[RunReport], misses_coverage: bool) -> RunReport:
    names_all_passes = all(suite.passing or not suite.passed_count for suite in suites)
    return RunReport(
        failing=tuple(name for suite in suites for name in suite.failing),
        misses_coverage=misses_coverage,
        passing=tuple(name for suite in suites for name in suite.passing) if names_all_passes else (),
        has_names=True,
        counts_by_suite=tuple(suite.counts for suite in suites),
    )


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
