"""Builds results of test commands from a few words."""

from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.earlier_suite.selection import EarlierSuite
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.conventions import RunCounts, RunReport

FAILED_SET_UP = SuiteRun(set_up_failure=SetUpFailure(ProjectCommand(("npm", "ci")), "npm ci", "it failed"))
CHANGED_TEST = EarlierSuite(
    roles={},
    changed_files=("test_a.py",),
    restored=("test_a.py",),
    removed=(),
    edits={},
    changes_code=True,
    adds_test=False,
    only_extends_build=False,
    coverage_files=(),
    changes_started_file=False,
)


def build_command_run(words, program="test"):
    """Return the run that ``words`` describe.

    `+a` is a test that passed, and `-a` one that failed. `!` lets the command fail although no test did. With `text`
    the program counts its passed tests, and does not name them. With `cut`, or without any test, it has no names.
    `;` stands between two suites. `lint`, `unlinked`, `unproven` and `set-up` say what kind of command it is.
    With `missing` it lacks a program.
    """
    words = words.split()
    passing = tuple(word[1:] for word in words if word.startswith("+"))
    failing = tuple(word[1:] for word in words if word.startswith("-"))
    has_names = bool(passing or failing) and "cut" not in words
    report = RunReport(
        RunCounts(len(passing), len(failing)) if has_names else None,
        failing,
        passing=() if "text" in words else passing,
        has_names=has_names,
        counts_by_suite=(None,) * (words.count(";") + 1) if ";" in words else (),
    )
    return CommandRun(
        ProjectCommand((program,)),
        program,
        has_passed=not failing and "!" not in words,
        report=report,
        is_unproven="unproven" in words,
        is_set_up="set-up" in words,
        is_lint="lint" in words,
        missing_program="hugo" if "missing" in words else "",
        misses_stand_ins="unlinked" in words,
    )


def build_run(**words_by_program):
    return SuiteRun(tuple(build_command_run(words, program) for program, words in words_by_program.items()))
