"""The numbers and names that ecos reads from the output of test programs."""

from pathlib import Path

import pytest

from bot.toolchains.run_reports import add_reports, read_test_output, tidy_names
from bot.toolchains.suites.conventions import RunCounts, RunReport

FAILING = {
    "pytest": ("test_a.py::Cart::test_total",),
    "unittest": ("test_a.Cart.test_total",),
    "node-tap": ("/cart/a.test.js > cart > total",),
    "node-spec": ("a.test.js > cart > total",),
    "jest": ("a.test.js \u203a cart \u203a total",),
    "vitest": ("a.test.js > cart > total",),
    "mocha": ("cart total",),
    "ava": ("cart total",),
    "go": ("cart.TestTotal",),
    "cargo": ("total",),
}
COUNTS = RunCounts(passed=2, failed=1, skipped=1)


def read_recording(program: str) -> str:
    return (Path(__file__).parents[1] / "data" / "test-output" / f"{program}.txt").read_text("utf-8")


@pytest.mark.parametrize("program", FAILING)
def test_recorded_output_gives_counts_and_names_with_either_line_end(program: str) -> None:
    output = read_recording(program)
    for text in (output, output.replace("\n", "\r\n")):
        report = tidy_names(read_test_output(text), "", str)
        assert (report.counts, report.failing, report.has_names) == (COUNTS, FAILING[program], True)


def test_ava_names_a_test_alike_once_there_is_a_second_file_and_names_a_file_that_cannot_load() -> None:
    output = read_recording("ava").replace("cart total", "a \u203a cart total")
    output = f"  \u2718 b.test.js exited with a non-zero exit code: 1\n{output}  1 uncaught exception\n"

    report = read_test_output(output)

    assert (report.failing, report.has_names) == (("b.test.js", "cart total"), True)


@pytest.mark.parametrize(
    ("program", "line", "counts"),
    [
        ("pytest", "==== 99 passed in 0.01s ====", None),
        ("unittest", "Ran 99 tests in 0.001s\n\nOK", COUNTS),
        ("unittest", "99 passed in 0.01s", COUNTS),
        ("node-tap", "# pass 99", COUNTS),
        ("jest", "Tests:       99 passed, 99 total", COUNTS),
        ("vitest", "      Tests  99 passed (99)", COUNTS),
        ("mocha", "\n\n  99 passing (1ms)", None),
        ("go", "--- PASS: TestInvented (0.00s)", None),
        ("cargo", "test result: ok. 99 passed; 0 failed", None),
    ],
)
def test_imitated_summary_is_not_believed(program: str, line: str, counts: RunCounts | None) -> None:
    output = read_recording(program)
    assert read_test_output(f"{line}\n{output}", [program]).counts == counts
    assert read_test_output(f"{output}{line}\n", [program]).counts == counts


@pytest.mark.parametrize(
    "output",
    [
        "=== no tests ran in 0.01s ===",
        "2 skipped, 1 deselected, 1 warning in 61.20s (0:01:01)",
        "-" * 70 + "\nRan 0 tests in 0.000s\n\nOK",
        "No tests found, exiting with code 0",
        "?   \tcart\t[no test files]\nok  \tcart/tax\t0.002s [no tests to run]",
    ],
)
def test_run_without_a_test_is_known(output: str) -> None:
    assert read_test_output(output).had_no_test


def test_go_has_no_counts_without_its_whole_verbose_output() -> None:
    assert read_test_output("?   \tcart\t[no test files]\nok  \tcart/tax\t0.002s").counts is None
    assert read_test_output(read_recording("go"), is_complete=False).counts is None


def test_commands_add_up_and_a_silent_one_may_have_run_tests() -> None:
    assert add_reports([RunReport(COUNTS), RunReport(), RunReport(COUNTS)]).counts == RunCounts(4, 2, 2)
    assert not add_reports([RunReport(RunCounts()), RunReport()]).had_no_test
