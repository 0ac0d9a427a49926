"""Which tests and files are an issue's own, so that a repair may remove or rewrite them."""

import pytest

from bot.runner.testing.earlier_tests.own_tests import OwnCommit, OwnTests, collect_own_tests
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from tests.runner.testing.harness import FAILED_SET_UP, build_run

OLD = WrittenTest("a.js", "kB", "kilo(1)\n})")
FEE = WrittenTest("a.js", "fee", "fee(7)")
TIP = WrittenTest("a.js", "tip", "tip(4)")
OWN = OwnTests(frozenset([FEE.without_layout, TIP.without_layout]), {"a.js": None})
ADDS_FEE = OwnCommit([OLD], [WrittenTest("a.js", "kB", "kilo(1)"), FEE], files={"a.js": ("base", "first")})


def list_names(own):
    return sorted(test.name for test in own.tests)


def test_test_stays_the_issues_own_when_a_repair_replaces_it():
    replaces = OwnCommit([OLD, FEE], [OLD, TIP], files={"a.js": ("first", "second")})

    own = collect_own_tests([ADDS_FEE, replaces], {"a.js": "second"})

    assert (list_names(own), own.earlier_files) == (["tip"], {"a.js": "base"})


def test_what_somebody_else_has_changed_is_no_longer_the_issues_own():
    own = collect_own_tests([ADDS_FEE], {"a.js": "by hand"})

    assert (own.has(FEE), own.has(WrittenTest("a.js", "fee", "fee(7); fee(8)")), own.earlier_files) == (True, False, {})


def test_file_goes_back_only_to_what_somebody_else_has_left():
    adds_tip = OwnCommit([OLD, FEE], [OLD, FEE, TIP], files={"a.js": ("by hand", "second")})

    assert collect_own_tests([ADDS_FEE, adds_tip], {"a.js": "second"}).earlier_files == {"a.js": "by hand"}


def test_moved_test_of_somebody_else_does_not_become_the_issues_own():
    moved = WrittenTest("b.js", "kilobytes", OLD.body)
    moves = OwnCommit([OLD], [moved, FEE], new_tests=[FEE], files={"a.js": ("base", "a"), "b.js": (None, "b")})

    own = collect_own_tests([moves], {"a.js": "a", "b.js": "b"})

    assert (list_names(own), own.earlier_files) == (["fee"], {})


@pytest.mark.parametrize(
    ("start", "names"),
    [
        ("+kB -fee +tip", ["tip"]),
        ("+kB -fee +tip text", ["tip"]),
        ("+kB -a.js", []),
        ("-kB +fee +tip", ["fee", "tip"]),
        ("!", []),
    ],
)
def test_test_that_did_not_pass_before_the_repair_is_not_its_to_change(start, names):
    own = OWN.keep_passing(build_run(test=start), build_run(test="+kB"))

    assert (list_names(own), own.earlier_files) == (names, {})


def test_old_failure_takes_no_test_from_a_repair_and_a_failed_set_up_takes_all():
    assert OWN.keep_passing(build_run(test="-kB +fee +tip"), build_run(test="-kB +tip")) == OWN
    assert OWN.keep_passing(FAILED_SET_UP, build_run(test="+kB")) == OwnTests()


@pytest.mark.parametrize(
    ("words", "failing"),
    [("+kB -fee", ()), ("-kB -fee", ("kB",)), ("-fee cut", ("fee",)), ("+kB -tip", ("tip",)), ("-a.js", ("a.js",))],
)
def test_only_a_failure_that_is_surely_of_an_own_test_is_excused(words, failing):
    namesake = WrittenTest("b.js", "tip", "tip(0)")

    (run,) = OWN.excuse_failures(build_run(test=words), [OLD, FEE, TIP, namesake]).commands

    assert (run.report.failing, run.has_passed) == (failing, not failing)
