"""Runs the earlier tests on the code of a commit, and decides what their result says about that commit."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass

from bot.frozen import replace
from bot.record.proof import EarlierTestsCheck, EarlierTestsOutcome, SuiteCounts
from bot.runner.commit_tests import SuiteRun
from bot.runner.earlier_tests.tree import build_earlier_commit, read_earlier_suite
from bot.runner.git.program import Git
from bot.toolchains.earlier_suite.plan import EarlierSuite
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.conventions import RunReport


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
    run_base: Callable[[], Awaitable[SuiteRun | None]] | None
    """Runs them on the base branch. Without it, a failure there excuses nothing."""
    is_turned_off: bool = False
    confirms_failures: bool = True
    """Whether a failure is tried again, and on the base. That is needed only before a new warning."""

    async def check(self, before: str, commit: str, own_report: RunReport) -> EarlierTestsCheck:
        """Run the tests of ``before`` on the code of ``commit``, if that has changed them.

        ``own_report`` is that of the commit's own tests. Raises Outage and OSError.
        """
        suite = await read_earlier_suite(self.git, before, commit, self.commands)
        if not suite.changed_files:
            check = EarlierTestsCheck(EarlierTestsOutcome.NOT_NEEDED)
        elif self.is_turned_off:
            check = EarlierTestsCheck(EarlierTestsOutcome.TURNED_OFF)
        else:
            earlier_commit = await build_earlier_commit(self.git, before, commit, suite)
            run = await self.run_suite(earlier_commit)
            check = self._excuse_failure(run, suite, own_report) or _describe_run(run)
            if run and _misses_only_coverage(run) and suite.coverage_files:
                check = await self._check_earlier_threshold(before, commit, suite) or check
            if check.outcome is EarlierTestsOutcome.FAIL and self.confirms_failures:
                check = await self._confirm_failure(check, before, earlier_commit)
        changed_files = suite.changed_files
        if suite.untold_files and has_passed(check):
            check = replace(check, outcome=EarlierTestsOutcome.CANNOT_TELL)
            changed_files = suite.untold_files
        return replace(
            check,
            changed_files=tuple(changed_files),
            after=get_counts(own_report),
            ignored_failures=own_report.failing,
            had_no_test=own_report.had_no_test,
            adds_no_test=suite.changes_code and not suite.adds_test,
        )

    async def count_without_new_tests(self, before: str, commit: str, own_report: RunReport) -> SuiteCounts | None:
        """Return the counts of ``commit`` without the test files that it adds. Raises Outage and OSError."""
        suite = await read_earlier_suite(self.git, before, commit, self.commands)
        if not suite.removed:
            return get_counts(own_report)
        run = await self.run_suite(await build_earlier_commit(self.git, before, commit, suite))
        return get_counts(run.report) if run and run.is_complete else None

    async def _check_earlier_threshold(self, before: str, commit: str, suite: EarlierSuite) -> EarlierTestsCheck | None:
        """Run the new tests under the earlier settings of coverage. Return the result, unless they pass."""
        settings = suite.limit_to(suite.coverage_files)
        run = await self.run_suite(await build_earlier_commit(self.git, before, commit, settings))
        if run and _misses_only_coverage(run):
            return EarlierTestsCheck(EarlierTestsOutcome.FAIL)
        # The new tests may need another of the new settings.
        return None if has_passed(_describe_run(run)) else EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)

    def _excuse_failure(
        self, run: SuiteRun | None, suite: EarlierSuite, own_report: RunReport
    ) -> EarlierTestsCheck | None:
        """Return the result of a ``run`` in which no test failed, but the coverage or the build of new code."""
        if run is None or run.failure is None or not run.is_complete or _has_failed_test(run):
            return None
        counts = get_counts(run.report)
        if run.report.misses_coverage:
            # The failure ends the run, so tests of a later step have not been tried.
            may_have_later_tests = (
                run.failure.ending.command != self.commands[-1]
                or own_report.counts is None
                or suite.changes_started_file
            )
            if counts is None or may_have_later_tests:
                return EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)
            return EarlierTestsCheck(EarlierTestsOutcome.PASS, before=counts)
        if suite.only_extends_build:
            return EarlierTestsCheck(EarlierTestsOutcome.CANNOT_TELL)
        return None

    async def _confirm_failure(self, first: EarlierTestsCheck, before: str, earlier_commit: str) -> EarlierTestsCheck:
        """Run the tests of ``earlier_commit`` again. Only a failure that is new and that happens twice counts."""
        second = _describe_run(await self.run_suite(earlier_commit))
        if has_passed(second):
            return second
        failed_tests = first.failed_tests
        if failed_tests and second.failed_tests:
            failed_tests = tuple(name for name in failed_tests if name in second.failed_tests)
            if not failed_tests:
                return EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)
        # The parent alone would excuse too much: a repair often begins with tests that the issue's own code fails.
        on_base = _describe_run(await self.run_base() if self.run_base else None)
        is_base_red = on_base.outcome is EarlierTestsOutcome.FAIL
        # Earlier commits of the branch may have mended the base.
        if not is_base_red or has_passed(_describe_run(await self.run_suite(before))):
            return EarlierTestsCheck(EarlierTestsOutcome.FAIL, failed_tests)
        new_failures = tuple(name for name in failed_tests if name not in on_base.failed_tests)
        is_failure_new = bool(new_failures and on_base.failed_tests)
        if not is_failure_new:
            return EarlierTestsCheck(EarlierTestsOutcome.FAILED_BEFORE, failed_tests)
        return EarlierTestsCheck(EarlierTestsOutcome.FAIL, new_failures)


def has_passed(check: EarlierTestsCheck) -> bool:
    """Return whether the earlier tests are known to pass, be it because they are unchanged."""
    return check.outcome in (EarlierTestsOutcome.PASS, EarlierTestsOutcome.NOT_NEEDED)


def _describe_run(run: SuiteRun | None) -> EarlierTestsCheck:
    if run is None or not run.is_complete:
        return EarlierTestsCheck(EarlierTestsOutcome.COULD_NOT_RUN)
    if run.failure:
        return EarlierTestsCheck(EarlierTestsOutcome.FAIL, tuple(run.report.failing))
    had_no_test = run.report.had_no_test
    outcome = EarlierTestsOutcome.NOT_NEEDED if had_no_test else EarlierTestsOutcome.PASS
    return EarlierTestsCheck(outcome, before=get_counts(run.report))


def _has_failed_test(run: SuiteRun) -> bool:
    return bool(run.report.failing or (run.report.counts and run.report.counts.failed))


def _misses_only_coverage(run: SuiteRun) -> bool:
    return run.failure is not None and run.is_complete and run.report.misses_coverage and not _has_failed_test(run)
