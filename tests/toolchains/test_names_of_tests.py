"""The names of tests, from the output and the reports of real programs, and the options that ask for them."""

import io
import json
import re
import shlex
from pathlib import Path

import pytest

from bot.toolchains.run_reports import read_test_output, tidy_names
from bot.toolchains.suite_calls import READERS, find_suite_call
from bot.toolchains.suites.conventions import RunReport

RECORDINGS = Path(__file__).parents[1] / "data" / "test-output" / "broken"
IN_JAVASCRIPT = ["a.test.js > cart > sum > total", "a.test.js > till > total", "b.test.js", "c.test.js > top"]
IN_NODE = [f"test/{name}".replace(".js", ".mjs") for name in (*IN_JAVASCRIPT, "c.test.js > outer > inner #1")]
IN_PESTER = [*(f"a.Tests.ps1 > {name}" for name in ("cart.sum.total 2", "door", "till")), "b.Tests.ps1", "d.Tests.ps1"]
FAILING = {
    "pytest": [
        "tests/test_a.py::Sizes::test_each",
        "tests/test_a.py::Sizes::test_each (n=2)",
        "tests/test_a.py::TestCart::test_total[a - b.c::d]",
        "tests/test_a.py::test_pay",
        "tests/test_b.py",
    ],
    "unittest": ["test_a.Cart.test_each (n=2)", "test_a.Cart.test_total", "test_a.Till.setUpClass", "test_b"],
    "node-tap": IN_NODE,
    "node-spec": IN_NODE,
    "jest": [name.replace(">", "›") for name in (*IN_JAVASCRIPT, "d.test.js", "d.test.js > h > twice")],
    "vitest": [*IN_JAVASCRIPT, "d.test.js > h > twice", "d.test.js > k"],
    "bun": [*IN_JAVASCRIPT, "d.test.js > h > twice", "d.test.js > k > (unnamed)"],
    "go": ["shop/broken", "shop/cart.TestTotal", "shop/cart.TestTotal/two"],
    "cargo": ["src/lib.rs (shop) > total", "src/lib.rs - add"],
    "pester": IN_PESTER,
    "pester-short": IN_PESTER,
}
PASSING = {
    "pytest": ["tests/test_a.py::TestCart::test_empty", "tests/test_a.py::TestCart::test_total[1]"],
    "unittest": ["test_a.Cart.test_empty", "test_a.Cart.test_one"],
    "jest": ["a.test.js › cart › empty", "a.test.js › top", "d.test.js › k › fine"],
    "vitest": ["a.test.js > cart > empty", "a.test.js > top", "d.test.js > k > fine"],
    "bun": ["a.test.js > cart > empty", "a.test.js > top", "d.test.js > k > fine"],
    "go": ["shop/cart.TestEmpty", "shop/cart.TestTotal/one", "shop/tax.TestTotal"],
    "cargo": ["src/lib.rs (shop) > empty", "tests/till.rs (till) > total"],
    "pester": [
        *(f"a.Tests.ps1 > {name}" for name in ("cart.empty", "cart.sum.total 1", "door.open")),
        "c.Tests.ps1 > cart.empty",
    ],
}
PYTEST_OPTIONS = "--continue-on-collection-errors --maxfail=0 --junitxml=R --override-ini=junit_family=xunit1"


def read_output(program: str) -> str:
    return (RECORDINGS / f"{program}.txt").read_text("utf-8")


def read_file(program: str, content: bytes | None = None) -> RunReport:
    report = READERS[program].report
    return report.read(
        io.BytesIO((RECORDINGS / f"{program}{report.suffix}").read_bytes() if content is None else content)
    )


def read_names(output: str, *command: str, **options) -> RunReport:
    return tidy_names(read_test_output(output, command, **options), "", str)


@pytest.mark.parametrize("program", FAILING)
def test_output_names_each_test_that_fails_or_cannot_load(program):
    report = read_names(read_output(program), "make", "test")
    assert (report.has_names, sorted(report.failing)) == (True, sorted(FAILING[program]))


@pytest.mark.parametrize("program", ["pytest", "unittest", "bun", "go", "cargo", "pester"])
def test_output_names_the_tests_that_pass(program):
    assert sorted(read_names(read_output(program)).passing) == PASSING[program]


def test_pester_6_with_one_duration_gives_the_names_of_pester_5():
    report = read_names(re.sub(r" \(\S+\|\S+\)", "", read_output("pester")))
    assert (report.has_names, sorted(report.failing)) == (True, sorted(IN_PESTER))
    assert sorted(report.passing) == PASSING["pester"]


@pytest.mark.parametrize("program", ["pytest", "jest", "vitest"])
def test_report_gives_the_same_names_as_the_output(program):
    report = read_names(read_output(program), program, written=read_file(program))
    assert (report.has_names, sorted(report.failing)) == (True, sorted(FAILING[program]))
    assert sorted(report.passing) == PASSING[program]
    assert set(read_names("", program, written=read_file(program)).failing) <= set(FAILING[program])


@pytest.mark.parametrize("program", FAILING)
def test_output_that_is_cut_has_no_names(program):
    output = read_output(program)
    assert not read_names(output[:50]).has_names
    assert not read_names(output, is_complete=False).has_names


@pytest.mark.parametrize(
    ("program", "complete", "aborted"),
    [
        ("pytest", "\n3 failed,", "\n!!!!!! stopping after 1 failures !!!!!!\n3 failed,"),
        ("pytest", "\n3 failed,", "\n!!!!!! KeyboardInterrupt !!!!!!\n3 failed,"),
        ("jest", "4 failed, 4 total", "4 failed, 4 of 9 total"),
        ("vitest", "4 failed (4)", "4 failed (9)"),
        ("go", "FAIL\nFAIL\tshop/cart", "panic: boom\nFAIL\tshop/cart"),
        ("cargo", "failed, to rerun pass `--doc`\nerror: 2 targets", "went on"),
        ("bun", " 3 pass\n", ""),
    ],
)
def test_aborted_run_has_no_names_but_keeps_the_known_failures(program, complete, aborted):
    assert complete in read_output(program)
    output = read_output(program).replace(complete, aborted).replace("doctest went on", "")
    report = read_names(output)
    assert (report.has_names, sorted(report.failing)) == (False, sorted(FAILING[program]))


def test_report_behind_a_script_counts_only_if_pytest_ran_once():
    quiet_run = "..F   [100%]\n=== short test summary info ===\nFAILED test_b.py::test_one\n"
    green = read_file("pytest", b'<testsuite><testcase classname="test_a" name="test_two"/></testsuite>')
    assert read_names(quiet_run, "make", written=read_file("pytest")).has_names
    assert not read_names(quiet_run * 2, "make", written=read_file("pytest")).has_names
    assert not read_names(quiet_run, "make", written=green).has_names
    assert not read_names(read_output("unittest"), "make", written=read_file("pytest")).has_names


def test_faulty_report_takes_the_names_from_a_complete_output():
    report = read_names(read_output("pytest"), "pytest", written=RunReport())
    assert (report.has_names, sorted(report.failing)) == (False, FAILING["pytest"])


@pytest.mark.parametrize(
    "content",
    [
        b"",
        b"all passed",
        b"<html/>",
        b'{"testResults": [{"assertionResults": [{"status": "Failed"}]}]}',
        b'<testsuite><testcase name="a"/>',
        b'<testsuite failures="1"><testcase name="a"/></testsuite>',
        b'<!DOCTYPE t [<!ENTITY a "b">]><testsuite><testcase name="&a;"/></testsuite>',
        b'<?xml version="1.0" encoding="none"?><testsuite/>',
        pytest.param(b"<testsuite>" * 200 + b"</testsuite>" * 200, id="deep"),
    ],
)
@pytest.mark.parametrize("program", ["pytest", "jest"])
def test_malformed_report_is_refused(program, content):
    with pytest.raises(ValueError):  # noqa: PT011 each fault has its own message
        read_file(program, content)


@pytest.mark.parametrize(
    ("output", "has_names", "failing"),
    [
        ("1..3\nok 1 - a\nnot ok 2 - b\nnot ok 3 - c # TODO\n", True, ("b",)),
        ("not ok 1 b\nnot ok 2 b\n1..2\n", True, ("b", "b")),
        ("TAP version 13\nnot ok 1 - b\nok 2 - a\n", False, ("b",)),
        ("1..3\nnot ok 1 - b\n", False, ("b",)),
        ("1..1\nnot ok 1 - b\nBail out!\n", False, ("b",)),
        ("1..1\nnot ok 1\n", False, ()),
    ],
)
def test_tap_has_names_only_if_it_keeps_its_plan(output, has_names, failing):
    report = read_names(output)
    assert (report.has_names, report.failing) == (has_names, failing)


def test_suite_that_node_does_not_count_is_a_failure():
    summary = "# pass 1\n# fail 0\n# cancelled 0\n# skipped 0\n# todo 0\n"
    report = read_names(f"ok 1 - one\nnot ok 2 - cart\n  ---\n  location: './a.js:2:1'\n  ...\n1..2\n{summary}")
    assert (report.has_names, report.failing) == (True, ("a.js > cart",))


def test_names_lose_what_changes_between_runs():
    report = RunReport(failing=("./web/a.js >  b\n c", "test (n=<Cart object at 0x7f31a2b4>)"))
    assert tidy_names(report, "web", str).failing == ("a.js > b c", "test (n=<Cart object at 0x>)")


@pytest.mark.parametrize(
    ("command", "script", "expected"),
    [
        ("uv run --with pytest python -m pytest -x", "", f"uv run --with pytest python -m pytest -x {PYTEST_OPTIONS}"),
        ("poetry run pytest -- tests", "", f"poetry run pytest {PYTEST_OPTIONS} -- tests"),
        ("uv run --extra pytest make", "", None),
        ("make pytest", "", None),
        ("python run.py pytest", "", None),
        ("python -m unittest", "", None),
        ("python -m unittest discover -f", "", "python -m unittest discover -v"),
        ("cargo test -- --nocapture", "", "cargo test --no-fail-fast -- --nocapture"),
        ("cargo clippy", "", None),
        ("go test -failfast ./...", "", "go test -v ./..."),
        ("npx jest --bail 1", "", "npx jest --bail=0 --forceExit --json --outputFile=R"),
        ("npm test", "CI=1 jest", "npm test -- --bail=0 --forceExit --json --outputFile=R"),
        ("yarn test", "mocha", "yarn test --no-bail"),
        ("npm test", "jest && eslint .", None),
        ("npm test", "jest --bail", None),
    ],
)
def test_options_reach_only_the_test_program(command, script, expected):
    call = find_suite_call(tuple(shlex.split(command)), json.dumps({"scripts": {"test": script}}))
    assert " ".join(call.build_words("R")) == (expected or command)


@pytest.mark.parametrize("first", ["pytest", "unittest", "node-tap", "node-spec", "jest", "vitest"])
@pytest.mark.parametrize("second", ["pytest", "node-spec", "jest", "go"])
def test_command_with_several_suites_names_the_failures_of_each(first, second):
    report = read_names(read_output(first) + read_output(second), "make", "test")

    assert (report.has_names, report.suite_count) == (True, 2)
    assert sorted(report.failing) == sorted(FAILING[first] + FAILING[second])
    assert report.passed_count == sum(read_names(read_output(program)).passed_count for program in (first, second))


@pytest.mark.parametrize(
    "output",
    [
        pytest.param("{whole}ImportError while loading conftest 'conftest.py'.\n", id="crash"),
        pytest.param("{whole}!!!!!! stopping after 1 failures !!!!!!\n1 failed in 0.01s\n", id="stop"),
        pytest.param("{whole}1 failed in 0.01s\n", id="unnamed"),
        pytest.param("----- Captured stdout call -----\n.   [100%]\n1 passed in 0.01s\n{whole}", id="inner"),
    ],
)
def test_several_suites_have_no_names_unless_each_is_a_whole_run(output):
    assert not read_names(output.format(whole=read_output("pytest")), "make", "test").has_names


def test_unittest_counts_a_test_once_however_many_of_its_subtests_fail():
    names = ("test_each (a.B.test_each) (n=1)", "test_each (a.B.test_each) (n=2)", "setUpClass (a.C)")
    failures = "".join(f"{'=' * 70}\nFAIL: {name}\n" for name in names)
    report = read_names(f"{failures}{'-' * 70}\nRan 2 tests in 0.001s\n\nFAILED (failures=3)\n")
    assert (report.has_names, report.passed_count) == (True, 1)
