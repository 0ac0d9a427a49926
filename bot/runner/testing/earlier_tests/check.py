"""Runs the earlier tests on the code of a commit, and decides what their result says about that commit."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from pathlib import PurePosixPath

from bot.basics.record import replace
from bot.record.proof import EarlierTestsCheck, EarlierTestsOutcome, SuiteCounts
from bot.runner.git.program import Git
from bot.runner.testing.comparison import NewFailure, compare_runs
from bot.runner.testing.earlier_tests.losses import find_losses
from bot.runner.testing.earlier_tests.own_tests import OwnTests
from bot.runner.testing.earlier_tests.tree import build_earlier_commit, read_earlier_suite
from bot.runner.testing.results import SuiteRun
from bot.toolchains.earlier_suite.selection import EarlierSuite
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.conventions import RunCounts, RunReport


def get_counts(report: RunReport) -> SuiteCounts | None:
    counts = report.counts
    if counts is None:
        return None
    return SuiteCounts(passed=counts.passed, skipped=counts.skipped, failed=counts.failed)


@dataclass(frozen=True, slots=True)
class EarlierTestsChecker:
    """Checks commits of the repository to which ``git`` is bound."""

    git: Git
    commands: Sequence[ProjectCommand]
    run_suite: Callable[[str], Awaitable[SuiteRun | None]]
    """Runs ``commands`` on a commit. It returns ``None`` if that is not possible."""
    try_again: Callable[[str, SuiteRun], Awaitable[SuiteRun | None]]
    """Repeats a failed run of a commit, and returns what has failed twice."""
    run_base: Callable[[], Awaitable[SuiteRun | None]] | None
    """Runs them on the base branch. Without it, a failure there excuses nothing."""
    own_run: SuiteRun = SuiteRun()
    """The run of the work's own tests. What fails there too does not come from a change of the tests."""
    is_turned_off: bool = False
    confirms_failures: bool = True
    """Whether a failure is tried again, and on the base. That is needed only before a new warning."""
    removable_tests: OwnTests = field(default_factory=OwnTests)
    """The tests whose removal is no loss."""
    rewritable_tests: OwnTests = field(default_factory=OwnTests)
    """The tests that may fail in their earlier form."""
    suites: dict[tuple[str, str], EarlierSuite] = field(default_factory=dict)
    """What :meth:`read_suite` has read so far."""

    async def read_suite(self, before: str, commit: str) -> EarlierSuite:
        """Read what ``commit`` has changed about the tests of ``before``. Raises Outage."""
        if (before, commit) not in self.suites:
            self.suites[before, commit] = await read_earlier_suite(self.git, before, commit, self.commands)
        return self.suites[before, commit]

    async def check(self, before: str, commit: str, own_report: RunReport) -> EarlierTestsCheck:
        """Run the tests of ``before`` on the code of ``commit``, if that has changed them.

        ``own_report`` is that of the commit's own tests. Raises Outage and OSError.
        """
        check, _ = await self.check_with_run(before, commit, own_report)
        return check

    async def check_with_run(
        self, before: str, commit: str, own_report: RunReport
    ) -> tuple[EarlierTestsCheck, SuiteRun]:
        """Return the result of :meth:`check`, and the first run of the earlier tests. That is empty if none ran."""
        suite = await self.read_suite(before, commit)
        run = None
        if not suite.changed_files:
            check = EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED)
        elif self.is_turned_off:
            check = EarlierTestsCheck(EarlierTestsOutcome.TURNED_OFF)
        else:
            earlier_commit = await build_earlier_commit(self.git, before, commit, suite)
            run = self._excuse_rewritten_tests(await self.run_suite(earlier_commit), suite)
            check = self._excuse_failure(run, suite, own_report) or self._describe_run(run)
            if run and self._misses_only_coverage(run) and suite.coverage_files:
                check = await self._check_earlier_threshold(before, commit, suite) or check
            if run and check.outcome is EarlierTestsOutcome.FAIL and self.confirms_failures:
                check = await self._confirm_failure(run, suite, before, earlier_commit)
        changed_files = suite.changed_files
        has_tests = _shows_tests(self.own_run)
        untold_files = tuple(path for path in suite.untold_files if has_tests or path not in suite.presumed_files)
        if untold_files and has_passed(check):
            check = replace(check, outcome=EarlierTestsOutcome.CANNOT_TELL)
            changed_files = untold_files
        check = replace(
            check,
            changed_files=tuple(changed_files),
            after=get_counts(own_report),
            ignored_failures=own_report.failing,
            had_no_test=own_report.had_no_test,
            adds_no_test=suite.changes_code and not suite.adds_test,
        )
        if run:
            losses = find_losses(suite, run, self.own_run).excuse(self.removable_tests)
            check = replace(check, lost_tests=losses.list_names(), own_removed_count=losses.excused_count)
        return check, run or SuiteRun()

    async def count_without_new_tests(self, before: str, commit: str, own_report: RunReport) -> SuiteCounts | None:
        """Return the counts of ``commit`` without the test files that it adds. Raises Outage and OSError."""
        suite = await self.read_suite(before, commit)
        if not suite.removed:
            return get_counts(own_report)
        run = await self.run_suite(await build_earlier_commit(self.git, before, commit, suite))
        return get_counts(run.report_without_failed) if run and run.is_complete else None

    async def doubt_unloaded_files(self, check: EarlierTestsCheck, before: str, commit: str) -> EarlierTestsCheck:
        """Take the pass from ``check`` if ``commit`` changes a file of tests that still cannot load."""
        if not has_passed(check):
            return check
        suite = await self.read_suite(before, commit)
        unloaded = [
            (path, run.name_test(name))
            for run in self.own_run.failed_commands
            for path, names in suite.report_names.items()
            for name in names
            if name in run.report.failing and PurePosixPath(path).is_relative_to(run.command.folder)
        ]
        if not unloaded:
            return check
        return replace(
            check,
            outcome=EarlierTestsOutcome.FAILED_BEFORE,
            failed_tests=tuple(dict.fromkeys(name for _, name in unloaded)),
            changed_files=tuple(dict.fromkeys(path for path, _ in unloaded)),
        )

    async def _check_earlier_threshold(self, before: str, commit: str, suite: EarlierSuite) -> EarlierTestsCheck | None:
        """Run the new tests under the earlier settings of coverage. Return the result, unless they pass."""
        settings = suite.limit_to(suite.coverage_files)
        run = await self.run_suite(await build_earlier_commit(self.git, before, commit, settings))
        if run and self._misses_only_coverage(run):
            return EarlierTestsCheck(EarlierTestsOutcome.FAIL)
        # The new tests may need another of the new settings.
        return None if has_passed(self._describe_run(run)) else EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)

    def _excuse_rewritten_tests(self, run: SuiteRun | None, suite: EarlierSuite) -> SuiteRun | None:
        # A changed helper or setting may also break a test of the same name in a file that was not read.
        is_all_read = {*suite.changed_files} <= {test.path for test in suite.written_tests}
        return self.rewritable_tests.excuse_failures(run, suite.written_tests) if run and is_all_read else run

    def _excuse_failure(
        self, run: SuiteRun | None, suite: EarlierSuite, own_report: RunReport
    ) -> EarlierTestsCheck | None:
        """Return the result of a ``run`` in which no test failed, but the coverage or the build of new code."""
        failures = self._list_failures(run)
        if run is None or not failures or any(map(_has_failed_test, failures)):
            return None
        counts = get_counts(run.report_without_failed)
        if self._misses_only_coverage(run):
            # The failure ends the command, so tests of a later step in it have not been tried.
            may_have_later_tests = own_report.counts is None or suite.changes_started_file
            if counts is None or may_have_later_tests:
                return EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)
            return EarlierTestsCheck(EarlierTestsOutcome.PASS, before=counts)
        if suite.only_extends_build:
            return EarlierTestsCheck(EarlierTestsOutcome.CANNOT_TELL)
        return None

    async def _confirm_failure(
        self, first: SuiteRun, suite: EarlierSuite, before: str, earlier_commit: str
    ) -> EarlierTestsCheck:
        """Run the tests of ``earlier_commit`` again. Only a failure that is new and that happens twice counts."""
        run = self._excuse_rewritten_tests(await self.try_again(earlier_commit, first), suite)
        if run is None or not run.is_complete:
            run = first
        check = self._describe_run(run)
        if check.outcome is not EarlierTestsOutcome.FAIL:
            return check
        # The parent alone would excuse too much: a repair often begins with tests that the issue's own code fails.
        on_base = await self.run_base() if self.run_base else None
        if on_base is None or not on_base.is_complete:
            return check
        failures = compare_runs(on_base, run).new_failures
        commands_of_base = {row.command for row in on_base.commands}
        # Earlier commits of the branch may have fixed the base, or have added a project that it lacks.
        if not any(row.run.command in commands_of_base for row in failures) and (
            on_parent := await self.run_suite(before)
        ):
            failures = compare_runs(on_parent, run).new_failures
        return describe_failures(failures) if failures else replace(check, outcome=EarlierTestsOutcome.FAILED_BEFORE)

    def _list_failures(self, run: SuiteRun | None) -> Sequence[NewFailure]:
        """List what fails in ``run``, and does not fail with the work's own tests."""
        return compare_runs(self.own_run, run).new_failures if run and run.is_complete else ()

    def _describe_run(self, run: SuiteRun | None) -> EarlierTestsCheck:
        if run is None or not run.is_complete:
            return EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)
        if failures := self._list_failures(run):
            return describe_failures(failures)
        report = run.report_without_failed
        outcome = EarlierTestsOutcome.NOT_NEEDED if report.had_no_test else EarlierTestsOutcome.PASS
        return EarlierTestsCheck(outcome, before=get_counts(report))

    def _misses_only_coverage(self, run: SuiteRun) -> bool:
        failures = self._list_failures(run)
        return bool(failures) and all(row.run.report.misses_coverage and not _has_failed_test(row) for row in failures)


def has_passed(check: EarlierTestsCheck) -> bool:
    """Return whether the earlier tests are known to pass, be it because they are unchanged."""
    return check.outcome in (EarlierTestsOutcome.PASS, EarlierTestsOutcome.NOT_NEEDED)


def describe_failures(failures: Sequence[NewFailure]) -> EarlierTestsCheck:
    names = (failure.run.name_test(name) for failure in failures for name in failure.tests)
    return EarlierTestsCheck(EarlierTestsOutcome.FAIL, tuple(dict.fromkeys(names)))


def _shows_tests(run: SuiteRun) -> bool:
    """Return whether ``run`` has counted or named any test."""
    reports = (command.report for command in run.commands)
    return any(report.passed_count or report.counts not in (None, RunCounts()) for report in reports)


def _has_failed_test(failure: NewFailure) -> bool:
    report = failure.run.report
    return bool(report.failing or (report.counts and report.counts.failed))
