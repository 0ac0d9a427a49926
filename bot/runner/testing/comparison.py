"""Holds a run against the same run on an earlier commit, test by test. Pure.

This is the only place that says whether a failure is new. Pushes, earlier tests, pins and merges all ask here.
"""

from collections import Counter, defaultdict, deque
from copy import replace
from dataclasses import dataclass

from bot.runner.testing.results import CommandRun, SuiteRun


@dataclass(frozen=True, slots=True)
class NewFailure:
    """A test command that fails in a way in which it did not fail before."""

    run: CommandRun
    tests: tuple[str, ...]
    """The tests that newly fail or cannot load. It is empty if the command names none."""


@dataclass(frozen=True, slots=True)
class Comparison:
    """How a run differs from an earlier one."""

    new_failures: tuple[NewFailure, ...] = ()
    old_failures: tuple[str, ...] = ()
    """The tests that fail in both runs."""
    mended: tuple[str, ...] = ()
    """The tests, or the commands that name none, which failed and now pass."""
    unchecked: tuple[CommandRun, ...] = ()
    """The commands that fail in both runs, and do not show that anything still passes."""
    idle: tuple[CommandRun, ...] = ()
    """The linters and unproven set-up commands whose failure says nothing, while tests or a build are compared."""
    is_possible: bool = True
    """False if nothing at all could be compared, unless only unproven proposals have failed."""

    @property
    def is_acceptable(self) -> bool:
        """Whether everything that is known to have passed still passes."""
        return self.is_possible and not self.new_failures


def compare_runs(before: SuiteRun, after: SuiteRun) -> Comparison:
    """Compare the tests of ``after``, whose set-up has worked, with those of ``before``.

    A command that ``before`` lacks must pass. A test that is gone or skipped is no failure.
    """
    if before.set_up_failure:
        return Comparison(unchecked=tuple(after.failed_commands), is_possible=after.has_passed)
    earlier_runs = {run.command: run for run in before.commands}
    new_failures = []
    old_failures: list[str] = []
    fixed: list[str] = []
    unchecked = []
    idle = []
    idle_commands = after.list_idle_commands()
    for run in after.commands:
        earlier = earlier_runs.get(run.command)
        if earlier and not earlier.has_passed:
            earlier = _follow_moved_tests(earlier, run)
            fixed += _list_fixed(earlier, run)
        if run.has_passed:
            continue
        if run.misses_stand_ins and run in idle_commands:
            idle.append(run)  # It counts once the pins have moved, which is tried before a merge.
            continue
        if earlier is None and before.lacks_links:
            unchecked.append(run)
            continue
        if earlier is None or earlier.has_passed:
            new_failures.append(NewFailure(run, tuple(dict.fromkeys(run.report.failing))))
            continue
        if failure := _find_new_failure(earlier, run):
            new_failures.append(failure)
        elif run in idle_commands and earlier.is_lint == run.is_lint:
            if not run.names_its_failures:  # The errors that a type checker names count as old failures instead.
                idle.append(run)
        elif not (earlier.names_its_failures and run.checks_something):
            unchecked.append(run)
        elif run.hides_later_steps:
            unchecked.append(replace(run, label=f"{run.label} (the steps after its failed tests)"))
        old_failures += _list_common_failures(earlier, run)
    return Comparison(
        new_failures=tuple(new_failures),
        old_failures=tuple(old_failures),
        mended=tuple(fixed),
        unchecked=tuple(unchecked),
        idle=tuple(idle),
        is_possible=(
            before.can_be_compared
            or all(run.is_unproven for run in unchecked)
            or any(run.has_passed and run.checks_something for run in after.commands)
        ),
    )


def makes_work_wait(base: SuiteRun) -> bool:
    """Return whether a repository waits for its ``base``: even work that changes nothing could not be compared."""
    return not compare_runs(base, base).is_possible


def _follow_moved_tests(earlier: CommandRun, run: CommandRun) -> CommandRun:
    """Return ``earlier`` with the names that its failed tests have in ``run``, if only their lines have changed."""
    names_by_identity: defaultdict[str, deque[str]] = defaultdict(deque)
    for name, identity in run.identities.items():
        names_by_identity[identity].append(name)
    new_names = {
        name: names_by_identity[identity].popleft()
        for name, identity in earlier.identities.items()
        if names_by_identity[identity]
    }
    failing = tuple(new_names.get(name, name) for name in earlier.report.failing)
    return replace(earlier, report=replace(earlier.report, failing=failing))


def _find_new_failure(earlier: CommandRun, run: CommandRun) -> NewFailure | None:
    """Return what is new about the failure of a command that has failed in both runs."""
    if earlier.report.has_names:
        # Two tests may have one name, so that a second failure under it is new.
        names = tuple(Counter(run.report.failing) - Counter(earlier.report.failing))
    else:
        passed_before = set(earlier.report.passing).difference(earlier.report.failing)
        names = tuple(dict.fromkeys(name for name in run.report.failing if name in passed_before))
    return NewFailure(run, names) if names or _has_broken_off(earlier, run) else None


def _has_broken_off(earlier: CommandRun, run: CommandRun) -> bool:
    """Return whether tests that passed no longer run, as after a crash, a time-out or a failed build."""
    before = earlier.report
    after = run.report
    if not before.has_names:
        return earlier.can_be_compared and not after.passed_count
    if after.suite_count < before.suite_count:
        return True
    if run.names_its_failures:  # A test that is gone is the matter of the earlier tests.
        return False
    if not after.has_names:
        return before.passed_count > 0
    if before.passing and after.passing:
        return not set(after.passing).issuperset(before.passing)
    return after.passed_count < before.passed_count


def _list_common_failures(earlier: CommandRun, run: CommandRun) -> list[str]:
    return [*map(run.name_test, Counter(run.report.failing) & Counter(earlier.report.failing))]


def _list_fixed(earlier: CommandRun, run: CommandRun) -> list[str]:
    """List what failed in ``earlier``, and is known to pass in ``run``. A test that was removed is not fixed."""
    # A type checker names its errors, and prints nothing once they are fixed.
    if not earlier.names_its_failures or not (earlier.checks_something or run.report.has_names):
        return [run.label] if run.has_passed and run.checks_something else []
    if not run.report.has_names:
        return []
    no_longer_failing = [*(Counter(earlier.report.failing) - Counter(run.report.failing))]
    if run.report.passing:
        passing = set(run.report.passing)
        return [run.name_test(name) for name in no_longer_failing if name in passing]
    has_enough_passes = run.report.passed_count - earlier.report.passed_count >= len(no_longer_failing)
    return [*map(run.name_test, no_longer_failing)] if has_enough_passes else []
