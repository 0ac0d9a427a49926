"""Reads the results of pytest and unittest."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from copy import replace
from typing import BinaryIO

from bot.toolchains.project_command import Command
from bot.toolchains.python.pytest_command import PYTEST_SETTINGS_FILES
from bot.toolchains.suites.calls import add_options
from bot.toolchains.suites.conventions import OutputReader, PrintedResults, ReportFormat, RunCounts, RunReport
from bot.toolchains.suites.junit import read_junit
from bot.toolchains.suites.summaries import find_summaries, names_each_failure

_OUTCOME = r"\d+ (?:subtests )?(?:x?passed|x?failed|skipped|deselected|errors?|warnings?|rerun)"
_PYTEST_SUMMARY = rf"^(?:=+ )?(?:no tests ran|{_OUTCOME}(?:, {_OUTCOME})*) in [\d.]+s(?: \([\d:]+\))?(?: =+)?$"
_PYTEST_LIST = re.compile(r"^=+ short test summary info =+$", re.MULTILINE)
_PYTEST_PROGRESS_END = re.compile(r"^[.FEsxXuR,-]+ +\[100%\]$", re.MULTILINE)
_PYTEST_FAILURE = re.compile(
    r"^(?:FAILED|ERROR|SUBFAIL(?:ED)? ?([\[(].*?[\])])) ([^\s(\[].*?(?:\[.*?\])?)(?: - .*)?$", re.MULTILINE
)
_PYTEST_INTERRUPTION = re.compile(r"^!+ .+ !+$|^!+ _pytest\.outcomes\.Exit|^INTERNALERROR>", re.MULTILINE)
_PYTEST_CRASH = re.compile(
    r"^(?:ImportError while loading conftest |ERROR: (?:usage|file or directory not found|not found):"
    r"|Fatal Python error: |\++ Timeout \++$)",
    re.MULTILINE,
)
_PYTEST_ADDED_LINE = re.compile(r"^(?:PASSED \S.*|-+ generated xml file: .*)\n", re.MULTILINE)

_UNITTEST_SUMMARY = re.compile(r"-{70}\nRan (\d{1,9}) tests? in [\d.]+s\n\n(?:OK|FAILED|NO TESTS RAN)(.*)")
_UNITTEST_FAILURE = re.compile(r"^={70}\n(?:FAIL|ERROR|UNEXPECTED SUCCESS): (\S+)(?: \((\S*)\))?(.*)", re.MULTILINE)
_UNITTEST_START = re.compile(r"^(\w+) \(([\w.]+)\)(?= \.\.\.|$)", re.MULTILINE)
_UNITTEST_PASS = re.compile(r"(?:\.\.\. |^)ok$", re.MULTILINE)
_UNITTEST_ADDED_LINE = re.compile(r"^\w+ \([\w.]+\)(?:\n.*)? \.\.\. (?:ok|skipped .*)\n", re.MULTILINE)
_UNITTEST_FAIL_FAST = re.compile(r"-m unittest\b.* (?:-[bcv]*f[bcv]*|--failfast)\b")


def _read_pytest_output(output: str) -> PrintedResults:
    summaries: list[RunCounts | None] = [*find_summaries(_PYTEST_SUMMARY, output)]
    before, *lists = _PYTEST_LIST.split(output)
    # With -qq, a run prints no numbers.
    runs = max(len(lists), len(_PYTEST_PROGRESS_END.findall(output))) + len(_PYTEST_CRASH.findall(output))
    # A failed test shows the output of a pytest that it has started itself.
    runs += "[100%]\n" in output.partition("- Captured std")[2]
    summaries += [None] * (runs - len(summaries))
    # What stands before the last list may be the output of a test.
    last_list = lists[-1] if lists else ""
    failures = _PYTEST_FAILURE.findall(last_list)
    failing = dict.fromkeys(
        name for subtest, test in failures for name in ([test, f"{test} {subtest}"] if subtest else [test])
    )
    return PrintedResults(
        summaries=summaries,
        failing=list(failing),
        passing=[test for test in re.findall(r"^PASSED (.+)", last_list, re.MULTILINE) if test not in failing],
        names_each_failure=names_each_failure(summaries, failures),
        is_aborted=any(pattern.search(last_list or before) for pattern in (_PYTEST_INTERRUPTION, _PYTEST_CRASH)),
    )


def _ask_pytest_for_names(arguments: Command, report_path: str) -> Command:
    # Only the family xunit1 names the file of a test.
    report = (f"--junitxml={report_path}", "--override-ini=junit_family=xunit1") if report_path else ("-rfEp",)
    return add_options(arguments, "--continue-on-collection-errors", "--maxfail=0", *report)


def _read_pytest_report(file: BinaryIO) -> RunReport:
    report = read_junit(file, _name_pytest_case)
    # A test is there twice if its teardown fails too.
    return replace(report, failing=tuple(dict.fromkeys(report.failing)))


def _name_pytest_case(attributes: Mapping[str, str]) -> str:
    """Return the id that pytest prints for a test. The report joins its folders, file and classes with dots."""
    file = attributes.get("file", "").replace("\\", "/")
    owner = attributes.get("classname", "")
    if not owner:  # a file that cannot load
        return file or attributes["name"]
    module = file.removesuffix(".py").replace("/", ".")
    if file and f"{owner}.".startswith(f"{module}."):
        classes = owner[len(module) :].split(".")[1:]
    else:
        # The file is that of a base class or a decorator, so only a capital tells a class from a module.
        parts = owner.split(".")
        classes = []
        while len(parts) > 1 and parts[-1][:1].isupper():
            classes.insert(0, parts.pop())
        file = "/".join(parts) + ".py"
    return "::".join((file, *classes, attributes["name"]))


def _read_unittest_output(output: str) -> PrintedResults:
    failures = _UNITTEST_FAILURE.findall(output)
    # A subtest, and the set-up of a class or module, count as a failure but not as a test.
    failed_tests = {(method, owner) for method, owner, _ in failures if not method.startswith(("setUp", "tearDown"))}
    summaries = list(_list_unittest_summaries(output, len(failures) - len(failed_tests)))
    starts = _UNITTEST_START.split(output.partition("=" * 70)[0])[1:] if summaries else []
    passing = [
        _name_unittest_case(method, owner)
        for method, owner, text in zip(starts[::3], starts[1::3], starts[2::3], strict=True)
        if _UNITTEST_PASS.search(text)
    ]
    return PrintedResults(
        summaries=summaries,
        failing=[_name_unittest_case(method, owner) + subtest for method, owner, subtest in failures],
        passing=passing,
        names_each_failure=names_each_failure(summaries, failures),
        is_aborted=bool(failures and _UNITTEST_FAIL_FAST.search(output)),
    )


def _list_unittest_summaries(output: str, failures_without_test: int) -> Iterator[RunCounts]:
    for total, details in _UNITTEST_SUMMARY.findall(output):
        numbers = Counter({name: int(number) for name, number in re.findall(r"(\w[a-z ]+)=(\d{1,9})", details)})
        failed = numbers["failures"] + numbers["errors"] + numbers["unexpected successes"]
        skipped = numbers["skipped"] + numbers["expected failures"]
        passed = int(total) - skipped - max(0, failed - failures_without_test)
        yield RunCounts(passed=max(0, passed), failed=failed, skipped=skipped)


def _name_unittest_case(method: str, owner: str) -> str:
    """Return ``module.Class.method``, or the name of a module that cannot load."""
    if not owner or owner.startswith("unittest.loader."):
        return method
    # Since Python 3.11, the owner includes the method.
    return f"{owner.removesuffix(f'.{method}')}.{method}"


def _ask_unittest_for_names(arguments: Command, _report_path: str) -> Command:
    # Code that parses `sys.argv` passes its tests only as long as there is no argument.
    if not arguments:
        return arguments
    return add_options(tuple(word for word in arguments if word not in ("-f", "--failfast")), "-v")


READERS = {
    "pytest": OutputReader(
        _read_pytest_output,
        end_pattern=_PYTEST_SUMMARY,
        ask_for_names=_ask_pytest_for_names,
        shorten_output=lambda output: _PYTEST_ADDED_LINE.sub("", output),
        report=ReportFormat(
            ".xml", _read_pytest_report, (*PYTEST_SETTINGS_FILES, ".pytest.ini"), r"junit-?xml", path_end="::"
        ),
        options_variable="PYTEST_ADDOPTS",
    ),
    "unittest": OutputReader(
        _read_unittest_output,
        end_pattern=_UNITTEST_SUMMARY.pattern,
        ask_for_names=_ask_unittest_for_names,
        shorten_output=lambda output: _UNITTEST_ADDED_LINE.sub("", output),
    ),
}
