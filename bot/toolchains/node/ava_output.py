"""Reads the results of AVA."""

import re

from bot.toolchains.suites.conventions import PrintedResults, RunCounts
from bot.toolchains.suites.summaries import names_each_failure

_SUMMARY = re.compile(r"^  ─\n\n((?:  \d{1,9} (?:tests?|hooks?|known|uncaught|unhandled) .*\n)+)", re.MULTILINE)
_PASS = re.compile(r"^  [✔√] (?!\[expected fail\])(.+?)(?: \((?:[\d.]+(?:m?s|m) ?)+\))?$", re.MULTILINE)
_FAILURE = re.compile(r"^  [✘×] \[fail\]: (.+)$", re.MULTILINE)
_CRASHED_FILE = re.compile(r"^  [✘×] (\S+) exited with a non-zero exit code", re.MULTILINE)
_EARLY_END = re.compile(r"^  (?:`--fail-fast` is on\.|[✘×] Timed out while running tests)", re.MULTILINE)


def read_ava_output(output: str) -> PrintedResults:
    matches = [*_SUMMARY.finditer(output)]
    if not matches:
        return PrintedResults()
    results, _, details = output.partition("\n  ─\n")
    headings = {line.strip() for line in details.splitlines()}
    passing = [_drop_file(title) for title in _PASS.findall(results)]
    tests = [_drop_file(_drop_message(line, headings)) for line in _FAILURE.findall(results)]
    files = [path.replace("\\", "/") for path in _CRASHED_FILE.findall(results)]
    summaries = [_count_tests(match[1], len(passing)) for match in matches]
    return PrintedResults(
        summaries=summaries,
        failing=files + tests,
        passing=passing,
        names_each_failure=names_each_failure(summaries, files + tests),
        is_aborted=bool(_EARLY_END.search(output)),
    )


def _count_tests(summary: str, passed_lines: int) -> RunCounts:
    def add_numbers(outcomes: str) -> int:
        return sum(map(int, re.findall(rf"(\d+) (?:\w+ )?(?:{outcomes})", summary)))

    # After a failure, the summary does not count the tests that have passed.
    return RunCounts(
        passed=add_numbers("passed") or passed_lines,
        failed=add_numbers("failed|exception|rejection"),
        skipped=add_numbers("skipped|todo|failure"),
    )


def _drop_message(line: str, headings: set[str]) -> str:
    """Return the title at the start of ``line``. It stands alone above the details of its failure."""
    words = line.split(" ")
    starts = (" ".join(words[:count]) for count in range(len(words), 0, -1))
    return next((start for start in starts if start in headings), line)


def _drop_file(title: str) -> str:
    """Return ``title`` without its file, which AVA names only once a project has a second one."""
    return title.rpartition(" › ")[2]
