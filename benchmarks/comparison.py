"""``comparison``: the time and memory for reading two JUnit reports and comparing them, against only parsing them."""

import time
import tracemalloc
from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from xml.etree import ElementTree as ET

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from bot.runner.agents.names_request import NamesRequest
from bot.runner.testing.comparison import compare_runs
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.run_reports import tidy_names
from bot.toolchains.suite_calls import find_suite_call

ECOS, PARSER = "read and compare", "ElementTree"
COMMAND = ProjectCommand(("pytest",))
TESTS_PER_OLD_FAILURE = 10


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    with TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        before, after = Path(name, "before.xml"), Path(name, "after.xml")
        old_failures = set(range(0, size.compared_tests, TESTS_PER_OLD_FAILURE))
        _write_report(before, size.compared_tests, old_failures)
        # One test is mended and another is broken, so that the counts are equal.
        _write_report(after, size.compared_tests, old_failures - {0} | {1})
        for _ in range(size.repetitions):
            rows.add(ECOS, _measure(lambda: _read_and_compare(before, after)))
            rows.add(PARSER, _measure(lambda: [ET.parse(path) for path in (before, after)]))
    return {
        "name": "comparison",
        "ecos": rows.table([ECOS]),
        "floor": rows.table([PARSER]),
        "peers": {},
        "ratios": {f"{ECOS} to {PARSER}": rows.ratio(ECOS, PARSER, "s")},
    }


def _measure(work: Callable[[], object]) -> Measures:
    """Return the CPU time of ``work``, and the peak of its allocations in a second call, since tracing is slow."""
    began = time.process_time()
    work()
    seconds = time.process_time() - began
    tracemalloc.start()
    work()
    _, peak_bytes = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return {"s": seconds, "MB": peak_bytes / 1e6}


def _read_and_compare(before: Path, after: Path) -> None:
    comparison = compare_runs(_read_run(before), _read_run(after))
    if [len(failure.tests) for failure in comparison.new_failures] != [1] or len(comparison.mended) != 1:
        raise SystemExit("The comparison has missed the broken or the mended test.")


def _read_run(path: Path) -> SuiteRun:
    report = NamesRequest(COMMAND.words, find_suite_call(COMMAND.words), report_path=path).read_report()
    assert report is not None
    return SuiteRun((CommandRun(COMMAND, "pytest", has_passed=False, report=tidy_names(report, "", str)),))


def _write_report(path: Path, count: int, failing: set[int]) -> None:
    with path.open("w", encoding="utf-8") as file:
        file.write(f'<testsuites><testsuite name="pytest" failures="{len(failing)}" tests="{count}">')
        for number in range(count):
            module = f"test_module_{number // 100}"
            file.write(
                f'<testcase classname="tests.orders.{module}.TestOrders" file="tests/orders/{module}.py" '
                f'name="test_total_includes_the_tax[case-{number}]" time="0.001">'
            )
            if number in failing:
                file.write('<failure message="assert 3 == 4">E   assert 3 == 4</failure>')
            file.write("</testcase>")
        file.write("</testsuite></testsuites>")
