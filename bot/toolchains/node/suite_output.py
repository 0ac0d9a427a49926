"""Reads the results of Jest, Vitest, Mocha and Bun, and lists the readers for JavaScript."""

import json
import re
from collections.abc import Mapping, Sequence
from copy import replace
from functools import partial
from itertools import pairwise
from typing import BinaryIO

from bot.toolchains.node.ava_output import read_ava_output
from bot.toolchains.node.runner_output import NODE_RUN_END, read_node_output
from bot.toolchains.project_command import Command
from bot.toolchains.suites.calls import add_options
from bot.toolchains.suites.conventions import OutputReader, PrintedResults, ReportFormat, RunCounts, RunReport
from bot.toolchains.suites.junit import read_junit
from bot.toolchains.suites.summaries import find_summaries, names_each_failure
from bot.toolchains.unchecked import as_list, as_table, get_text

_UNHANDLED_ERROR = "(unhandled error)"
_BAIL_OPTION = re.compile(r"-b|--bail(?:=\d+)?")
_REPORT_NOTICE = re.compile(r"^(?:Test results written to:|JUNIT report written to) .*\n", re.MULTILINE)

_JEST_SUMMARY = r"(?<= total\n)Tests: +.*\d total$|^No tests found, exiting with code \d"
_JEST_FILE = re.compile(r"^ ?(FAIL|PASS) +(?:.* )??(\S+\.\w+)(?: \([^()]*\))?$", re.MULTILINE)
_JEST_FAILURE = re.compile(r"^  ● (?!Console$)(.+)", re.MULTILINE)
_JEST_LOAD_FAILURE = "Test suite failed to run"
_JEST_FILE_COUNTS = re.compile(r"^Test Suites: (.*?)(\d+) total$", re.MULTILINE)
_JEST_KEYS = ("testResults", "wasInterrupted", "assertionResults", "name", "status", "ancestorTitles", "title")

_VITEST_SUMMARY = r"^ +Tests  .+(?=\n(?:.*\n){0,2} +Start at )|^No test files found, exiting with code \d"
_VITEST_SECTION = re.compile(r"^⎯+ Failed (Suites|Tests) \d+ ⎯+$", re.MULTILINE)
_VITEST_FAILURE = re.compile(r"^ FAIL  (.+?)(?: \[ .* \])?$", re.MULTILINE)
_VITEST_TOTAL = re.compile(r"^ +(?:Test Files|Tests)  (.+) \((\d{1,9})\)$", re.MULTILINE)
_VITEST_ERRORS = re.compile(r"^Vitest caught (\d{1,4}) unhandled errors? during", re.MULTILINE)
_VITEST_SETTINGS = tuple(
    f"{tool}.config.{suffix}" for tool in ("vite", "vitest") for suffix in ("js", "mjs", "cjs", "ts", "mts", "cts")
)

_MOCHA_SUMMARY = r"(?<=\n\n)  \d+ passing \(\d+\w+\)(?:\n  \d+ (?:pending|failing))*$"
_MOCHA_FAILURE = re.compile(r"^  \d+\) ((?:.+\n {7}){0,9}?.+):$", re.MULTILINE)
_MOCHA_BAIL = re.compile(r"\bmocha\b(?!.*--no-bail).* (?:--bail|-b)\b")

_BUN_SUMMARY = r"^ +\d+ pass\n(?: +\d+ .*\n|snapshots: .*\n){1,8}(?=Ran \d+ tests? across )"
_BUN_LINE = re.compile(
    r"^(?:(?:::group::)?(?P<file>\S.*\.[cm]?[jt]sx?):"
    r"|(?P<mark>\(pass\)|\(fail\)|✓|✗) (?P<test>.+?)(?: \[[\d.]+m?s\])?"
    r"|# Unhandled error between tests)$",
    re.MULTILINE,
)
_BUN_REPETITION = re.compile(r"^\d+ tests? (?:failed|skipped|todo):$", re.MULTILINE)


def _count_failed_files(summaries: Sequence[RunCounts], failed_files: Sequence[str]) -> list[RunCounts]:
    return [replace(counts, failed=counts.failed + len(failed_files)) for counts in summaries]


def _drop_repetitions(tests: Sequence[str], summaries: Sequence[RunCounts]) -> list[str]:
    """Return each test once, although each of its errors names it. If that leaves too few, tests share a name."""
    distinct = list(dict.fromkeys(tests))
    return distinct if names_each_failure(summaries, distinct) or not summaries else list(tests)


def _remove_bail(arguments: Command) -> Command:
    """Return ``arguments`` without the option that ends a run at a failure, and without its number."""
    return tuple(
        word
        for previous, word in pairwise(("", *arguments))
        if not _BAIL_OPTION.fullmatch(word) and not (word.isdigit() and _BAIL_OPTION.fullmatch(previous))
    )


def _read_jest_output(output: str) -> PrintedResults:
    summaries = find_summaries(_JEST_SUMMARY, output)
    parts = _JEST_FILE.split(output.partition("\nSummary of all failing tests\n")[0])[1:]
    failures = [
        (path.replace("\\", "/").removeprefix("./"), title)
        for outcome, path, text in zip(parts[::3], parts[1::3], parts[2::3], strict=True)
        if outcome == "FAIL"
        for title in _JEST_FAILURE.findall(text)
    ]
    files = list(dict.fromkeys(path for path, title in failures if title == _JEST_LOAD_FAILURE))
    tests = [f"{path} › {title}" for path, title in failures if title != _JEST_LOAD_FAILURE]
    tests = _drop_repetitions(tests, summaries)
    file_counts = _JEST_FILE_COUNTS.findall(output)
    return PrintedResults(
        summaries=_count_failed_files(summaries, files),
        failing=files + tests,
        names_each_failure=names_each_failure(summaries, tests),
        # In "1 failed, 2 skipped, 1 of 4 total", the skipped files are not among the last but one number.
        is_aborted=any(_add_numbers(re.sub(r"\d+ of $", "", outcomes)) < int(total) for outcomes, total in file_counts),
    )


def _add_numbers(text: str) -> int:
    return sum(map(int, re.findall(r"\d{1,9}", text)))


def _ask_jest_for_names(arguments: Command, report_path: str) -> Command:
    report = ("--json", f"--outputFile={report_path}") if report_path else ()
    # After a test that leaves a timer or a server open, Jest would wait until the time limit.
    return add_options(_remove_bail(arguments), "--bail=0", "--forceExit", *report)


def _read_jest_report(file: BinaryIO) -> RunReport:
    try:
        document = as_table(json.load(file, object_hook=_keep_jest_keys))
    except RecursionError:
        raise ValueError("the report is nested too deeply") from None
    if not isinstance(document.get("testResults"), list) or document.get("wasInterrupted"):
        raise ValueError("the report has no results of a whole run")
    failing: list[str] = []
    passing: list[str] = []
    skipped = 0
    for results in map(as_table, as_list(document["testResults"])):
        path = get_text(results, "name").replace("\\", "/")
        earlier_failures = len(failing)
        for test in map(as_table, as_list(results.get("assertionResults"))):
            name = " › ".join((path, *map(str, as_list(test.get("ancestorTitles"))), get_text(test, "title")))
            if test.get("status") == "failed":
                failing.append(name)
            elif test.get("status") == "passed":
                passing.append(name)
            elif test.get("status") in ("pending", "skipped", "todo", "disabled"):
                skipped += 1
            else:
                raise ValueError("the report has a test without a known outcome")
        if results.get("status") == "failed" and len(failing) == earlier_failures:
            failing.append(path)
    counts = RunCounts(passed=len(passing), failed=len(failing), skipped=skipped)
    return RunReport(counts, tuple(failing), passing=tuple(passing), has_names=True)


def _keep_jest_keys(table: dict[str, object]) -> dict[str, object]:
    """Drop messages and coverage as soon as they are read, since they take most of the memory."""
    return {key: table[key] for key in _JEST_KEYS if key in table}


def _read_vitest_output(output: str) -> PrintedResults:
    summaries = find_summaries(_VITEST_SUMMARY, output)
    parts = _VITEST_SECTION.split(output)[1:]
    sections = dict(zip(parts[::2], map(_VITEST_FAILURE.findall, parts[1::2]), strict=True))
    errors = [_UNHANDLED_ERROR] * sum(map(int, _VITEST_ERRORS.findall(output)[:1]))
    files = [*dict.fromkeys(sections.get("Suites", [])), *errors]
    tests = _drop_repetitions(sections.get("Tests", []), summaries)
    return PrintedResults(
        summaries=_count_failed_files(summaries, files),
        failing=files + tests,
        names_each_failure=names_each_failure(summaries, tests),
        is_aborted=any(_add_numbers(outcomes) < int(total) for outcomes, total in _VITEST_TOTAL.findall(output)),
    )


def _ask_vitest_for_names(arguments: Command, report_path: str) -> Command:
    report = ("--reporter=default", "--reporter=junit", f"--outputFile.junit={report_path}") if report_path else ()
    return add_options(_remove_bail(arguments), "--bail=0", *report)


def _name_vitest_case(attributes: Mapping[str, str]) -> str:
    file = attributes.get("classname", "")
    return file if attributes["name"] == file else f"{file} > {attributes['name']}"


def _read_mocha_output(output: str) -> PrintedResults:
    summaries = find_summaries(_MOCHA_SUMMARY, output)
    failing = _MOCHA_FAILURE.findall("".join(re.split(_MOCHA_SUMMARY, output, flags=re.MULTILINE)[1:]))
    return PrintedResults(
        summaries=summaries,
        failing=failing,
        names_each_failure=names_each_failure(summaries, failing),
        is_aborted=bool(failing and _MOCHA_BAIL.search(output)) or "\n Exception during run: " in output,
    )


def _read_bun_output(output: str) -> PrintedResults:
    summaries = find_summaries(_BUN_SUMMARY, output)
    if not summaries and not re.search(r"^bun test v\d", output, re.MULTILINE):
        return PrintedResults()
    failing: list[str] = []
    passing: list[str] = []
    file = ""
    errors = 0
    for line in _BUN_LINE.finditer(_BUN_REPETITION.split(output)[0]):
        if line["file"]:
            file = line["file"].replace("\\", "/")
        elif line["test"]:
            (passing if line["mark"] in ("(pass)", "✓") else failing).append(f"{file} > {line['test']}")
        else:
            failing.append(file)
            errors += 1
    # A file that cannot load counts both as a failure and as an error.
    summaries = [replace(counts, failed=max(counts.failed - errors, len(failing))) for counts in summaries]
    return PrintedResults(summaries, failing, passing, names_each_failure=names_each_failure(summaries, failing))


READERS = {
    # The program `node` also starts the others, so its option stands for its own runner.
    "--test": OutputReader(read_node_output, end_pattern=NODE_RUN_END),
    "jest": OutputReader(
        _read_jest_output,
        end_pattern=_JEST_SUMMARY,
        ask_for_names=_ask_jest_for_names,
        shorten_output=partial(_REPORT_NOTICE.sub, ""),
        report=ReportFormat(".json", _read_jest_report, (), r"--json|--output-?[fF]ile"),
    ),
    "vitest": OutputReader(
        _read_vitest_output,
        end_pattern=r"^ +Start at .*",
        ask_for_names=_ask_vitest_for_names,
        shorten_output=partial(_REPORT_NOTICE.sub, ""),
        report=ReportFormat(
            ".xml",
            partial(read_junit, name_case=_name_vitest_case),
            _VITEST_SETTINGS,
            r"--reporter|reporters|outputFile",
        ),
    ),
    "mocha": OutputReader(_read_mocha_output, ask_for_names=lambda arguments, _: add_options(arguments, "--no-bail")),
    "ava": OutputReader(read_ava_output, needs_whole_output=True),
    # Its text names each test, while its JUnit XML may leave out a file that cannot load.
    "bun": OutputReader(
        _read_bun_output,
        subcommand="test",
        ask_for_names=lambda arguments, _: _remove_bail(arguments),
    ),
}
