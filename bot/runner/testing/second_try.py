"""Chooses the commands that get a second try on the same commit, and combines both tries. Pure."""

from collections import Counter
from copy import replace

from bot.runner.testing.results import CommandRun, SuiteRun
from bot.toolchains.project_command import ProjectCommand


def select_commands_to_repeat(first: SuiteRun) -> list[ProjectCommand]:
    """Return the commands of ``first`` that may fail only once, and those before them whose products they may need."""
    failed = [run for run in first.commands if not run.is_settled]
    runs = [run for run in first.commands[: first.commands.index(failed[-1]) + 1] if not run.is_set_up]
    if all(run.is_lint for run in failed):  # A linter may need a build, but no tests and no other linter.
        return [run.command for run in runs if not (run.has_passed and (run.is_lint or run.report.counts))]
    return [run.command for run in runs]


def fails_as_before(earlier: SuiteRun, run: SuiteRun) -> bool:
    """Return whether each failure of ``run`` is one of the ``earlier`` run of the same files, and so no news."""
    known = {(row.command, *row.report.failing, row.report.passed_count) for row in earlier.failed_commands}
    unsettled = (row for row in run.commands if not row.is_settled)
    is_known = all((row.command, *row.report.failing, row.report.passed_count) in known for row in unsettled)
    return is_known and run.is_complete


def combine_tries(first: SuiteRun, second: SuiteRun) -> SuiteRun:
    """Return a run in which only that fails which has failed twice. The rest is named as flaky.

    ``second`` may lack commands that passed in ``first``.
    """
    if not first.is_set_up_settled:
        return second
    if not second.is_set_up_settled:
        return first
    repeated = {run.command: run for run in second.commands}
    commands = []
    flaky: list[str] = []
    for run in first.commands:
        combined, names = _combine_command(run, repeated[run.command]) if run.command in repeated else (run, [])
        commands.append(combined)
        flaky += names
    return SuiteRun(tuple(commands), unsteady=tuple(flaky))


def _combine_command(first: CommandRun, second: CommandRun) -> tuple[CommandRun, list[str]]:
    """Return the result that counts for one command, and the names of what was flaky in it."""
    if first.has_passed and second.has_passed:
        return first, []
    if first.has_passed or second.has_passed:
        passed, failed = (first, second) if first.has_passed else (second, first)
        return passed, [*map(failed.name_test, dict.fromkeys(failed.report.failing))] or [failed.label]
    if not (first.names_its_failures and second.names_its_failures):
        return (first if first.names_its_failures else second), []
    in_first = Counter(first.report.failing)
    in_second = Counter(second.report.failing)
    # A name that changes from run to run is missing from the other try, and that is no pass.
    passed_first = set(first.report.passing)
    passed_second = set(second.report.passing)
    if not (passed_first or passed_second) and (in_first <= in_second or in_second <= in_first):
        passed_first = passed_second = {*in_first, *in_second}
    only_in_first = [name for name in in_first - in_second if name in passed_second]
    only_in_second = [name for name in in_second - in_first if name in passed_first]
    return count_as_passed(second, only_in_second), [*map(second.name_test, (*only_in_first, *only_in_second))]


def count_as_passed(run: CommandRun, names: list[str]) -> CommandRun:
    """Return ``run`` as if the failed tests ``names`` had passed."""
    if not names:
        return run
    report = run.report
    failing = tuple((Counter(report.failing) - Counter(names)).elements())
    counts = report.counts and replace(report.counts, passed=report.counts.passed + len(names), failed=len(failing))
    report = replace(report, counts=counts, failing=failing, passing=(*report.passing, *names))
    return replace(run, report=report, has_passed=not failing)
