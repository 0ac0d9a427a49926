"""Which commands that fail on both sides leave a gap, and which tests are the same on both."""

from copy import replace

import pytest

from bot.runner.testing.comparison import compare_runs, makes_work_wait
from bot.runner.testing.judging import Judgement
from bot.runner.testing.results import SuiteRun
from bot.toolchains.numbered_tests import identify_numbered_tests
from bot.toolchains.suites.change import CommitFiles
from tests.runner.testing.harness import build_command_run, build_run

WITHOUT_LINKS = replace(build_run(pip="! set-up unproven"), lacks_links=True)


def list_labels(runs):
    return [run.label for run in runs]


@pytest.mark.parametrize(
    ("commands", "unchecked", "idle", "is_acceptable"),
    [
        ({"test": "+a", "ruff": "! lint"}, [], ["ruff"], True),
        ({"test": "+a -b", "ruff": "! lint"}, [], ["ruff"], True),
        ({"build": "", "ruff": "! lint"}, [], ["ruff"], True),
        ({"test": "+a", "mypy": "-a.py lint"}, [], [], True),
        ({"test": "+a", "build": "!"}, ["build"], [], True),
        ({"test": "+a", "e2e": "! unproven"}, ["e2e"], [], True),
        ({"black": "lint", "ruff": "! lint"}, ["ruff"], [], True),
        ({"test": "-file", "ruff": "! lint"}, ["test", "ruff"], [], True),
        ({"pip": "! set-up unproven", "test": "+a"}, [], ["pip"], True),
        ({"pip": "! set-up unproven", "test": "! unproven"}, ["pip", "test"], [], True),
        ({"test": "! unproven", "own": "!"}, ["test", "own"], [], False),
        ({"ruff": "! lint"}, ["ruff"], [], False),
    ],
)
def test_command_that_fails_on_both_sides_is_a_gap_or_a_note(commands, unchecked, idle, is_acceptable):
    run = build_run(**commands)

    comparison = compare_runs(run, run)

    assert (list_labels(comparison.unchecked), list_labels(comparison.idle)) == (unchecked, idle)
    assert (comparison.is_acceptable, makes_work_wait(run)) == (is_acceptable, not is_acceptable)


@pytest.mark.parametrize(
    ("before", "after"),
    [("lint", "! lint"), ("-a.py lint", "-a.py -b.py lint"), ("unproven", "! unproven"), (None, "! set-up unproven")],
)
def test_new_failure_of_a_linter_or_proposal_stops_the_work(before, after):
    earlier = build_run(test="+a") if before is None else build_run(test="+a", other=before)

    assert not compare_runs(earlier, build_run(test="+a", other=after)).is_acceptable


@pytest.mark.parametrize(("tests", "is_excused"), [("+a", True), ("! unproven", False)])
def test_type_checker_without_the_stand_ins_stops_no_work_whose_tests_are_compared(tests, is_excused):
    comparison = compare_runs(build_run(test=tests, mypy="lint"), build_run(test=tests, mypy="-a.py lint unlinked"))

    assert (comparison.is_acceptable, list_labels(comparison.idle)) == (is_excused, ["mypy"] * is_excused)


def test_work_cannot_turn_failing_tests_into_a_linter():
    comparison = compare_runs(build_run(build="", check="!"), build_run(build="", check="! lint"))

    assert list_labels(comparison.unchecked) == ["check"]


def run_examples(text, name):
    """Return a run in which each example of ``text`` fails that has a question mark."""
    lines = enumerate(text.splitlines(), 1)
    failing = tuple(name.format(number) for number, line in lines if "?" in line)
    files = CommitFiles({"docs/usage.rst"}, {"docs/usage.rst": text.encode()})
    run = build_command_run("+a -b")
    run = replace(run, report=replace(run.report, failing=failing))
    return SuiteRun((replace(run, identities=identify_numbered_tests(failing, "", files)),))


@pytest.mark.parametrize(
    "name",
    [
        "docs/usage.rst::line:{},column:1",
        "docs/usage.rst - oven::heat (line {})",
        "./docs/usage.rst:{}",
        "tests/test_docs.py::test_examples[docs/usage.rst:{0}-{0}]",
    ],
)
@pytest.mark.parametrize(
    ("after", "new_lines"),
    [
        ("Rye\n\n>>> heat?\n>>> cool\n", []),
        (">>> new\n>>> heat?\n>>> other\n", []),
        (">>> heat\n>>> cool?\n", [2]),  # Equal counts prove nothing.
        (">>> rest?\n>>> heat?\n>>> cool\n", [1]),
        ("\n>>> heat?\n\n>>> heat?\n", [4]),
    ],
)
def test_example_keeps_its_identity_if_only_its_line_changes(name, after, new_lines):
    comparison = compare_runs(run_examples(">>> heat?\n>>> cool\n", name), run_examples(after, name))

    new_failures = [test for failure in comparison.new_failures for test in failure.tests]
    assert new_failures == [name.format(line) for line in new_lines]


def test_moved_pins_are_not_blamed_for_tests_that_never_ran_with_the_stand_ins():
    with_moved_pins = build_run(pip="! set-up unproven", test="! unproven")

    assert compare_runs(WITHOUT_LINKS, with_moved_pins).new_failures == ()


def test_tests_that_did_not_run_for_lack_of_links_are_a_gap_for_documents_too():
    base = build_run(pip="! set-up unproven", own="+a")

    assert not Judgement(WITHOUT_LINKS, compare_runs(base, WITHOUT_LINKS)).has_only_unproven_gaps
