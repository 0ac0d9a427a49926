"""What passed must still pass: the pure rules that compare two runs, and that combine two tries."""

from copy import replace

import pytest

from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.testing.comparison import compare_runs
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import combine_tries
from bot.toolchains.new_projects import is_for_new_project, may_need_work
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.conventions import RunCounts, RunReport
from bot.toolchains.toolchain import ProjectFiles
from tests.runner.testing.harness import build_command_run, build_run

FAILED_SET_UP = SuiteRun(set_up_failure=SetUpFailure(ProjectCommand(("npm", "ci")), "npm ci", "it failed"))


def describe(comparison):
    """Return the names of the new failures, "command" for one without names, or else whether anything was checked."""
    names = [" ".join(failure.tests) or "command" for failure in comparison.new_failures]
    return ", ".join(names) or ("unchecked" if comparison.unchecked else "fine")


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("+a -b", "+a -b", "fine"),
        ("+a -b", "+a +b", "fine"),
        ("+a +c -b", "+a -b", "fine"),  # A test that is gone is the matter of the earlier tests.
        ("+a -b", "-a -b", "a"),
        ("+a -b", "-a +b", "a"),  # Equal counts prove nothing.
        ("+a -b text", "-a +b text", "a"),
        ("+a -b", "+a -b -new", "new"),
        ("+a -b", "-file -b", "file"),
        ("+a -b +b", "+a -b -b", "b"),
        ("+a", "-a", "a"),
        ("", "!", "command"),
        ("+a", "+a !", "command"),
        ("+a -b", "!", "command"),
        ("+a -b text", "!", "command"),
        ("+a -b", "+a -b cut", "command"),
        ("+a +c -b", "+a !", "command"),  # A step before the tests `c` and `b` has failed.
        ("+a +c -b text", "+a ! text", "command"),
        ("+a -b ; +c", "+a -b ; +c", "fine"),
        ("+a -b ; +c", "+a -b", "command"),  # The second suite has crashed without a word.
        ("+a !", "-a", "a"),
        ("+a -b cut", "-a cut", "a"),
        ("+a -b cut", "!", "command"),
        ("+a -b cut", "+a -b cut", "unchecked"),
        ("!", "!", "unchecked"),
        ("!", "+a -b", "unchecked"),
        ("+a -b cut", "+a -b", "unchecked"),
        ("+a !", "+a !", "unchecked"),
        ("+a -b", "+a +b !", "unchecked"),  # The mended test lets a later step run for the first time.
        ("-a", "-a", "unchecked"),
        ("-a", "-a +new", "fine"),
        ("!", "", "fine"),
        ("-a", "!", "unchecked"),
        ("+a +c -b", "+a +new !", "command"),
        ("+a -b text", "+a ! text", "unchecked"),
    ],
)
def test_failure_is_new_unless_the_earlier_run_shows_the_same_tests_failing(before, after, expected):
    assert describe(compare_runs(build_run(test=before), build_run(test=after))) == expected


def test_old_failure_of_one_command_excuses_nothing_in_another():
    comparison = compare_runs(build_run(lint="!", unit="+a -b", web="+b"), build_run(lint="!", unit="+a -b", web="-b"))

    assert [(failure.run.label, failure.tests) for failure in comparison.new_failures] == [("web", ("b",))]
    assert ([run.label for run in comparison.unchecked], comparison.old_failures) == (["lint"], ("b",))


def test_command_that_the_earlier_run_lacks_must_pass():
    assert describe(compare_runs(build_run(), build_run(test="!"))) == "command"


@pytest.mark.parametrize(
    ("before", "after", "is_possible"),
    [
        (build_run(lint="!", test="!"), build_run(lint="!", test="!"), False),
        (build_run(lint="", test="!"), build_run(lint="", test="!"), True),
        (build_run(lint="!", test="!"), build_run(lint="", test="!"), True),
        (build_run(lint="!", test="-a"), build_run(lint="!", test="-a"), True),
        (build_run(test="+a !"), build_run(test="+a !"), True),  # It misses only its threshold of coverage.
        (build_run(test="+a -b cut"), build_run(test="+a -b cut"), True),
        (build_run(test="+a -b cut text"), build_run(test="+a -b cut text"), False),
        (FAILED_SET_UP, build_run(lint="", test="+a -b"), False),
    ],
)
def test_comparison_is_impossible_only_if_no_command_can_be_compared(before, after, is_possible):
    comparison = compare_runs(before, after)
    assert (comparison.is_possible, comparison.is_acceptable) == (is_possible, is_possible)


@pytest.mark.parametrize(
    ("before", "after", "mended"),
    [
        ("+a -b -c", "+a +b -c", ("b",)),
        ("+a -b text", "+a +b text", ("b",)),
        ("+a -b", "+a +new", ()),
        ("+a -b text", "+a text", ()),
        ("!", "", ("test",)),
        ("-a", "", ("test",)),
        ("!", "!", ()),
        ("!", "+a -b", ()),
        ("", "", ()),
        ("+a -b", "", ()),
        ("-a", "+a", ("a",)),
    ],
)
def test_only_a_test_that_now_passes_is_mended_and_not_one_that_was_removed(before, after, mended):
    assert compare_runs(build_run(test=before), build_run(test=after)).mended == mended


@pytest.mark.parametrize(
    ("first", "second", "failing", "unsteady"),
    [
        ("+a -b", "+a +b", None, ("b",)),
        ("!", "", None, ("test",)),
        ("+a -b", "-a +b", None, ("b", "a")),
        ("+a -b -c", "+a +b -c", ("c",), ("b",)),
        ("+a -b -c text", "+a +b -c text", ("c",), ("b",)),
        ("+a +b -c text", "+a -b -c text", ("c",), ("b",)),
        ("+a -b", "+a -b", ("b",), ()),
        ("+a -b[17]", "+a -b[42]", ("b[42]",), ()),  # A name that changes has not passed.
        ("+a -b[17] text", "+a -b[42] text", ("b[42]",), ()),
        ("+a -b", "!", ("b",), ()),
        ("!", "!", (), ()),
        ("+a", "+a", None, ()),
        ("+a", "-a", None, ("a",)),
        ("!", "+a -b", ("b",), ()),
        ("+a -b -c", "+a -c", ("c",), ()),
        ("+a -c", "+a -b -c", ("b", "c"), ()),
    ],
)
def test_only_what_fails_in_both_tries_counts_as_failed(first, second, failing, unsteady):
    run = combine_tries(build_run(test=first), build_run(test=second))

    assert (None if run.has_passed else run.commands[0].report.failing, run.unsteady) == (failing, unsteady)


def test_failed_set_up_of_the_second_try_excuses_no_failure_of_the_first():
    first = build_run(test="+a -b")
    assert combine_tries(first, FAILED_SET_UP) == first == combine_tries(FAILED_SET_UP, first)


@pytest.mark.parametrize(
    ("command", "folder", "before", "added", "is_new"),
    [
        ("npm test", "", "README.md", "package.json", True),
        ("npm ci", "", "pyproject.toml", "package.json", True),
        ("npm test", "web", "package.json", "web/package.json", True),
        ("node --test", "web", "package.json", "web/a.test.js", True),
        ("make test", "", "package.json", "Makefile", True),
        ("sh ci/test.sh", "", "package.json", "ci/test.sh", True),
        ("npm run lint", "", "package.json", "web/package.json", False),
        ("make lint", "", "Makefile pyproject.toml", "package.json", False),
        ("python -m pytest", "", "pyproject.toml", "conftest.py", False),
    ],
)
def test_command_is_for_a_new_project_only_if_the_work_adds_what_it_starts_from(command, folder, before, added, is_new):
    def build_files(paths):
        return ProjectFiles({path.partition("/")[0] for path in paths}, dict.fromkeys(paths, "{}"), paths=paths)

    base = build_files(before.split())
    work = build_files([*before.split(), added])
    assert is_for_new_project(ProjectCommand(tuple(command.split()), folder), base, work) == is_new


@pytest.mark.parametrize(
    ("command", "folder", "changed", "may_need"),
    [
        (".venv/bin/python -m pip install -e .", "", "pyproject.toml", True),
        ("npm run build", "", "package.json", True),
        ("npm --prefix web ci", "", "web/package.json", True),
        ("make install", "", "Makefile", True),
        ("sh ci/install.sh", "", "ci/install.sh", True),
        ("node --test", "web", "web/a.test.js", True),
        ("npm ci", "", "index.js", False),
        ("npm ci", "", "Makefile", False),
    ],
)
def test_command_may_need_the_work_that_changes_what_it_starts_from(command, folder, changed, may_need):
    base = ProjectFiles(paths={"package.json", "Makefile"})
    work = ProjectFiles(paths={*base.paths, changed})
    assert may_need_work(ProjectCommand(tuple(command.split()), folder), base, work, [changed]) == may_need


def test_steps_after_an_old_failure_are_not_checked():
    run = SuiteRun((replace(build_command_run("+a -b"), hides_later_steps=True),))
    assert describe(compare_runs(run, run)) == "unchecked"


def test_command_that_finds_no_test_or_runs_out_of_time_makes_no_comparison_possible():
    without_tests = replace(build_command_run("", "unit"), report=RunReport(RunCounts(0, 0)))
    timed_out = replace(build_command_run("+a !"), is_timed_out=True)
    run = SuiteRun((without_tests, timed_out))

    assert not compare_runs(run, run).is_possible
    assert (run.is_complete, FAILED_SET_UP.is_complete) == (False, False)
