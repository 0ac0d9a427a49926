"""What the runs of the earlier tests say about a commit. The results of those runs are given."""

from copy import replace

import pytest

from bot.record.proof import EarlierTestsCheck, EarlierTestsOutcome, SuiteCounts
from bot.runner.testing.earlier_tests import check as check_module
from bot.runner.testing.earlier_tests.check import EarlierTestsChecker
from bot.runner.testing.earlier_tests.work_check import _excuse_weakened_tests
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import combine_tries
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from bot.toolchains.earlier_suite.selection import FileRole
from bot.toolchains.suites.conventions import RunCounts, RunReport
from tests.runner.testing.harness import CHANGED_TEST, build_command_run

pytestmark = pytest.mark.anyio
CHANGED_SETTINGS = {"coverage_files": ("setup.cfg",)}
WITHOUT_KNOWN_TESTS = {"changed_files": (), "roles": {"a.js": FileRole.UNTOLD}, "presumed_files": ("a.js",)}
REPORT_NAMES = {"report_names": {"test_a.py": ["test_a.py"]}}


def read_run(words):
    """Return the run of ``words``. With `slow` its time was up, and with `uncovered` it has missed its coverage."""
    if words is None:
        return None
    run = build_command_run(words)
    report = replace(run.report, misses_coverage="uncovered" in words)
    return SuiteRun((replace(run, report=report, is_timed_out="slow" in words),))


async def check_commit(monkeypatch, runs, suite=None, own_report=None, **settings):
    """Check a commit. ``runs`` has the results of its earlier tests, and those that differ from the usual ones."""
    runs = {"again": runs.get("earlier"), "own": "+a +b", "base": "+a +b", "parent": "+a +b"} | runs

    async def read_suite(*_):
        return replace(CHANGED_TEST, **suite or {})

    async def build_commit(git, before, commit, undone):
        return "earlier" if undone.restored else "earlier settings"

    async def run_suite(commit="base"):
        return read_run(runs[commit])

    async def try_again(commit, first):
        return runs["again"] and combine_tries(first, read_run(runs["again"]))

    monkeypatch.setattr(check_module, "read_earlier_suite", read_suite)
    monkeypatch.setattr(check_module, "build_earlier_commit", build_commit)
    own_run = read_run(runs["own"])
    checker = replace(EarlierTestsChecker(None, (), run_suite, try_again, run_suite, own_run), **settings)
    check = await checker.check("parent", "commit", own_report or own_run.report_without_failed)
    return await checker.doubt_unloaded_files(check, "parent", "commit")


@pytest.mark.parametrize(
    ("runs", "suite", "settings", "outcome"),
    [
        ({}, {"changed_files": ()}, {}, "not-needed"),
        ({}, {}, {"is_turned_off": True}, "turned-off"),
        ({"earlier": "+a +b"}, {}, {}, "pass"),
        ({"earlier": "+a +b"}, {"roles": {"lib.rs": FileRole.UNTOLD}}, {}, "cannot-tell"),
        ({"earlier": "+a -b"}, {"roles": {"lib.rs": FileRole.UNTOLD}}, {}, "fail"),
        ({"own": ""}, WITHOUT_KNOWN_TESTS, {}, "not-needed"),
        ({"own": "+a text"}, WITHOUT_KNOWN_TESTS, {}, "cannot-tell"),
        # A changed file that cannot load has checked nothing.
        ({"earlier": "+b -test_a.py", "own": "+b -test_a.py"}, REPORT_NAMES, {}, "failed-before"),
        ({"earlier": "+b -test_c.py", "own": "+b -test_c.py"}, REPORT_NAMES, {}, "pass"),
        ({"earlier": "+b -test_a.py::a", "own": "+b -test_a.py::a"}, REPORT_NAMES, {}, "pass"),
        ({"earlier": None}, {}, {}, "could-not-run"),
        ({"earlier": "+a ! slow"}, {}, {}, "could-not-run"),
        # A failure counts unless it is unsteady, or the commit's own tests or both the base and the parent have it.
        ({"earlier": "+a -b", "again": "+a +b"}, {}, {}, "pass"),
        ({"earlier": "+a -b", "again": "+a +b"}, {}, {"confirms_failures": False}, "fail"),
        ({"earlier": "+a -b", "again": None}, {}, {}, "fail"),
        ({"earlier": "!", "again": "! slow"}, {}, {}, "fail"),
        ({"earlier": "+a -b", "own": "+a -b"}, {}, {}, "pass"),
        ({"earlier": "+a -b", "base": "+a -b", "parent": "+a -b"}, {}, {}, "failed-before"),
        ({"earlier": "+a -b", "base": "+a -b", "parent": "+a -b"}, {}, {"run_base": None}, "fail"),
        ({"earlier": "+a -b", "base": "+a -b slow", "parent": "+a -b"}, {}, {}, "fail"),
        ({"earlier": "+a -b", "base": "+a -b"}, {}, {}, "fail"),
        ({"earlier": "+a -b", "parent": "+a -b"}, {}, {}, "fail"),
        # New code may escape the earlier build, and the coverage of the earlier tests.
        ({"earlier": "!"}, {}, {}, "fail"),
        ({"earlier": "!"}, {"only_extends_build": True}, {}, "cannot-tell"),
        ({"earlier": "+a -b"}, {"only_extends_build": True}, {}, "fail"),
        ({"earlier": "+a -b cut"}, {"only_extends_build": True}, {}, "fail"),
        ({"earlier": "+a +b"}, {"only_extends_build": True} | CHANGED_SETTINGS, {}, "pass"),
        ({"earlier": "+a ! uncovered"}, {}, {}, "pass"),
        ({"earlier": "+a -b uncovered"}, {}, {}, "fail"),
        ({"earlier": "! uncovered"}, {}, {}, "could-not-run"),
        ({"earlier": "+a ! uncovered", "own": ""}, {}, {}, "could-not-run"),
        ({"earlier": "+a ! uncovered"}, {"changes_started_file": True}, {}, "could-not-run"),
        ({"earlier": "+a ! uncovered", "earlier settings": "+a +b"}, CHANGED_SETTINGS, {}, "pass"),
        ({"earlier": "+a ! uncovered", "earlier settings": "+a +b ! uncovered"}, CHANGED_SETTINGS, {}, "fail"),
        ({"earlier": "+a ! uncovered", "earlier settings": "!"}, CHANGED_SETTINGS, {}, "could-not-run"),
    ],
)
async def test_commit_has_weakened_the_tests_if_an_earlier_one_newly_fails(monkeypatch, runs, suite, settings, outcome):
    assert (await check_commit(monkeypatch, runs, suite, **settings)).outcome == outcome


@pytest.mark.parametrize(
    ("suite", "adds_no_test"), [({}, True), ({"adds_test": True}, False), ({"changes_code": False}, False)]
)
async def test_check_has_the_counts_of_both_runs_and_says_whether_new_code_has_no_new_test(
    monkeypatch, suite, adds_no_test
):
    check = await check_commit(monkeypatch, {"earlier": "+a +b +c"}, suite)
    assert check.ignored_failures == ()
    assert (check.before, check.after, check.adds_no_test) == (SuiteCounts(3), SuiteCounts(2), adds_no_test)


@pytest.mark.parametrize("report", [RunReport(failing=("a",)), RunReport(RunCounts())])
async def test_check_says_that_the_command_has_ignored_a_failure_or_found_no_test(monkeypatch, report):
    check = await check_commit(monkeypatch, {"earlier": "+a"}, own_report=report)
    assert (check.ignored_failures, check.had_no_test) == (report.failing, report.had_no_test)


@pytest.mark.parametrize(
    ("kind", "earlier", "own", "is_lost"),
    [
        ("lost_tests", "+a +b[1]", "+a +c", True),
        ("lost_tests", "+a +b text", "+a +c text", True),
        ("lost_tests", "+a +bb", "+a +c", False),
        ("lost_tests", "+a -b text", "+a +c text", False),
        ("kept_tests", "+a +Old::b", "+a +c", True),
        ("kept_tests", "+a +Old::b", "+a +New::b", False),
        ("kept_tests", "+a +b text", "+a +c text", False),
    ],
)
async def test_test_is_lost_if_it_passed_and_no_longer_runs(monkeypatch, kind, earlier, own, is_lost):
    suite = {kind: (WrittenTest("test_a.py", "b", ""),)}
    check = await check_commit(monkeypatch, {"earlier": earlier, "own": own}, suite)
    assert check.lost_tests == ("test_a.py::b",) * is_lost


def fail(tests, files):
    return EarlierTestsCheck(EarlierTestsOutcome.FAIL, tuple(tests), tuple(files))


@pytest.mark.parametrize(
    ("repair", "outcome"),
    [(fail("a", "xy"), "pass"), (fail("ab", "x"), "fail"), (fail("", "x"), "pass"), (fail("", "xy"), "fail")],
)
def test_repair_is_excused_only_the_failures_of_those_tests_whose_weakening_it_undoes(repair, outcome):
    assert _excuse_weakened_tests(repair, undone=fail("a", "x")).outcome == outcome
