"""Checks the commit of an attempt: against which tests, with which counts, and what a repair has restored."""

from collections.abc import Sequence
from contextlib import suppress
from copy import replace

from bot.basics.errors import Outage
from bot.record.proof import EarlierTestsCheck, EarlierTestsOutcome, SuiteCounts
from bot.record.reverts import MergedChange
from bot.runner.git.diff import read_diff
from bot.runner.git.program import GitFailed
from bot.runner.testing.comparison import compare_runs
from bot.runner.testing.earlier_tests.check import EarlierTestsChecker, describe_failures, get_counts, has_passed
from bot.runner.testing.earlier_tests.own_history import OwnHistory
from bot.runner.testing.earlier_tests.own_tests import OwnTests
from bot.runner.testing.earlier_tests.places import read_changed_places
from bot.runner.testing.earlier_tests.runs import CommitRuns
from bot.runner.testing.earlier_tests.starts import StartFinder
from bot.runner.testing.earlier_tests.tree import replace_entries
from bot.runner.testing.results import SuiteRun
from bot.runner_api.runs import AttemptSpec
from bot.toolchains.earlier_suite.lost_tests import WrittenTest
from bot.toolchains.suites.conventions import RunReport


class WorkChecker:
    """Runs the earlier tests for one commit of an attempt, or without one for the commits of a person.

    ``own_run`` is the run of the work, and ``own_report`` what is known about the tests of ``commit`` itself.
    """

    def __init__(
        self, spec: AttemptSpec | None, runs: CommitRuns, commit: str, own_run: SuiteRun, own_report: RunReport
    ) -> None:
        parts = runs.tester.parts
        self._spec = spec
        self._runs = runs
        self._commit = commit
        self._own_report = own_report
        self._starts = StartFinder(parts.workspaces, runs.target)
        self._checker = EarlierTestsChecker(
            git=parts.workspaces.get_clone(runs.target.base.remote).git,
            commands=parts.profile.test_commands_for(runs.target.base.repository),
            run_suite=runs.run_earlier_tests,
            try_again=runs.try_again,
            own_run=own_run,
            # Tests that were written first fail on the base on purpose, and are the ones that must pass now.
            run_base=None if parts.profile.tests_first else runs.run_base,
            is_turned_off=not parts.profile.earlier_tests,
        )
        # It is not known which test has failed in a check on GitHub, so any change of one might hide that failure.
        may_change_own_tests = spec and spec.repair_number and "checks-failed" not in spec.needs_repair
        self._history = OwnHistory(spec, self._checker, self._starts) if spec and may_change_own_tests else None
        self._single_run_checker = replace(self._checker, confirms_failures=False)

    async def check(self) -> EarlierTestsCheck:
        """Return what the earlier tests say. A fault of the machine is an outcome, and is not raised."""
        try:
            check = await self._check_own_change()
        except (Outage, OSError) as error:
            self._runs.log_error(error)
            return EarlierTestsCheck(
                EarlierTestsOutcome.COULD_NOT_RUN,
                after=get_counts(self._own_report),
                ignored_failures=self._own_report.failing,
                had_no_test=self._own_report.had_no_test,
                failure_count=self._checker.own_run.failure_count,
            )
        for weakening in self._spec.weakening_commits if self._spec else ():
            # After a forced push the clone may lack that commit. Its warning then stays.
            with suppress(GitFailed, OSError):
                check = await self._credit_restoration(check, weakening)
        return check

    async def _check_own_change(self) -> EarlierTestsCheck:
        starts = await self._starts.find_starts(self._commit)
        if self._spec and (dropped_issue := self._spec.issue_to_revert):
            starts = [await self._starts.remove_issue(start, dropped_issue) for start in starts]
        unreverted_starts = starts
        if self._spec and self._spec.revert and not self._spec.repair_number:
            starts = [await self._starts.remove_merges(start, self._spec.revert.changes) for start in starts]
            # A file with a conflict still has the tests of that work.
            added = await self._read_added_tests(self._spec.revert.changes)
            self._checker = replace(self._checker, removable_tests=added, rewritable_tests=added)
        checks = [await self._check_from(start, has_conflict=len(starts) > 1) for start in starts]
        check = max(checks, key=_rank_doubt)
        start = starts[checks.index(check)]
        unreverted_start = unreverted_starts[checks.index(check)]
        lost_tests = tuple(dict.fromkeys(name for row in checks for name in row.lost_tests))
        if self._spec and (self._spec.repair_number or self._spec.joint) and has_passed(check):
            check = await self._add_tests_of_base(check, start)
        on_new_code = check.before
        on_old_code = await self._count_tests_before(start, check)
        # A skipped test may be a new one, and new tests that pass may hide the loss of an earlier one.
        may_hide_skip = on_new_code is None and has_passed(check) and _skips_more(check.after, on_old_code)
        if may_hide_skip and not self._checker.is_turned_off:
            on_new_code = await self._checker.count_without_new_tests(start, self._commit, self._own_report)
            if on_new_code is None:
                check = replace(check, outcome=EarlierTestsOutcome.COULD_NOT_RUN)
        check = await self._checker.doubt_unloaded_files(check, start, self._commit)
        check = replace(
            check,
            lost_tests=lost_tests,
            before=on_old_code,
            failure_count=self._checker.own_run.failure_count,
            skips_earlier_tests=_skips_more(on_new_code, on_old_code),
            changed_places=await read_changed_places(self._checker.git, start, self._commit, check.changed_files),
        )
        return check if start == unreverted_start else await self._count_reverted_tests(check, unreverted_start)

    async def _count_reverted_tests(self, check: EarlierTestsCheck, start: str) -> EarlierTestsCheck:
        """Give a revert's ``check`` the counts of ``start``, which has the work, and excuse the tests of that work."""
        removes_written_tests = bool(self._checker.removable_tests.tests)
        # If the counts differ without a cause in the texts of tests, the revert may have lost some, so they are kept.
        if not check.before or not (removes_written_tests or check.before == check.after):
            return check
        run = await self._find_run(start) if removes_written_tests else await self._runs.recall_run(start)
        counts = get_counts(run.report) if run and run.is_complete else None
        if counts is None:
            return check if removes_written_tests else replace(check, before=None)
        reverted_count = max(0, counts.passed - check.before.passed)
        return replace(check, before=counts, own_removed_count=check.own_removed_count + reverted_count)

    async def _read_added_tests(self, changes: Sequence[MergedChange]) -> OwnTests:
        """Return the tests that the merged ``changes`` have added, which are those that taking them back loses."""
        suites = [await self._checker.read_suite(change.after, change.before) for change in changes]
        return OwnTests(frozenset(test.without_layout for suite in suites for test in suite.lost_tests))

    async def _check_from(self, start: str, *, has_conflict: bool) -> EarlierTestsCheck:
        """Check the commit against the tests of ``start``, but for the passing ones that its own issue has added."""
        checker = self._checker
        changed_files = {*(await checker.read_suite(start, self._commit)).changed_files}
        if self._history and changed_files:
            removable = await self._history.read_removable_tests(start)
            if has_conflict:  # A resolution must keep what both sides do.
                checker = replace(checker, removable_tests=removable)
            elif changed_files & {*removable.earlier_files, *(test.path for test in removable.tests)}:
                return await self._check_changed_own_tests(self._history, start, removable, changed_files)
        return await checker.check(start, self._commit, self._own_report)

    async def _check_changed_own_tests(
        self, history: OwnHistory, start: str, removable: OwnTests, changed_files: set[str]
    ) -> EarlierTestsCheck:
        """Check a repair as if the issue had never added tests to its ``changed_files``, as far as that is possible."""
        start_run = await self._find_run(start)
        if start_run is None:
            return await self._checker.check(start, self._commit, self._own_report)
        own_run = self._checker.own_run
        rewritable = (await history.read_rewritable_tests(start)).keep_passing(start_run, own_run)
        checker = replace(
            self._checker, removable_tests=removable.keep_passing(start_run, own_run), rewritable_tests=rewritable
        )
        earlier_files = {path: entry for path, entry in rewritable.earlier_files.items() if path in changed_files}
        if not earlier_files:
            return await checker.check(start, self._commit, self._own_report)
        without_own = await replace_entries(checker.git, start, earlier_files)
        check = await checker.check(without_own, self._commit, self._own_report)
        if not (start_run.report.counts and check.after):
            return check
        missing_count = start_run.report.counts.passed - check.after.passed - check.own_removed_count
        own_count = sum(test.path in earlier_files for test in rewritable.tests)
        # One written test may have many cases.
        run = await self._find_run(without_own) if missing_count > own_count else None
        if run and run.report.counts:
            own_count = start_run.report.counts.passed - run.report.counts.passed
        return replace(check, own_removed_count=check.own_removed_count + max(0, min(missing_count, own_count)))

    async def _find_run(self, commit: str) -> SuiteRun | None:
        """Return the remembered run of ``commit``, or else a new one if the profile allows that."""
        run = await self._runs.recall_run(commit)
        return run if run or self._checker.is_turned_off else await self._runs.run_start(commit)

    async def _add_tests_of_base(self, check: EarlierTestsCheck, start: str) -> EarlierTestsCheck:
        """Let ``check`` fail if the commit breaks a test that the branch had weakened while it still passed."""
        base = self._runs.target.base.commit
        if start == base or not await read_diff(self._checker.git, start, self._commit):
            return check
        now, on_commit = await self._single_run_checker.check_with_run(base, self._commit, self._own_report)
        if now.outcome is EarlierTestsOutcome.COULD_NOT_RUN:
            return replace(check, outcome=now.outcome)
        if now.outcome is not EarlierTestsOutcome.FAIL:
            return check
        then, on_start = await self._single_run_checker.check_with_run(base, start, self._own_report)
        if then.outcome is EarlierTestsOutcome.COULD_NOT_RUN:
            return replace(check, outcome=then.outcome)
        failures = compare_runs(on_start, on_commit).new_failures
        if not failures:
            return check
        confirmed = await self._checker.check(base, self._commit, self._own_report)
        names = tuple(name for name in describe_failures(failures).failed_tests if name in confirmed.failed_tests)
        is_confirmed = confirmed.outcome is EarlierTestsOutcome.FAIL and (
            names or not all(row.tests for row in failures)
        )
        if not is_confirmed:
            return check
        # The files that differ from the base are the change of an earlier commit.
        return replace(confirmed, failed_tests=names, changed_files=(), adds_no_test=check.adds_no_test)

    async def _count_tests_before(self, start: str, check: EarlierTestsCheck) -> SuiteCounts | None:
        """Return the counts of ``start``. Its tests are run for that only if some may have been lost."""
        run = await self._runs.recall_run(start)
        # Code alone can make a test skip itself, which it then does among the earlier tests too.
        may_have_lost_tests = check.after is not None and (
            check.after.skipped > 0 or check.outcome is EarlierTestsOutcome.FAIL
        )
        if run is None and may_have_lost_tests and not self._checker.is_turned_off:
            run = await self._runs.run_start(start)
        counts = get_counts(run.report) if run and run.is_complete else None
        return counts or check.before

    async def _credit_restoration(self, check: EarlierTestsCheck, weakening: str) -> EarlierTestsCheck:
        """Add the commit ``weakening`` to those that ``check`` has restored, if the tests from before it pass again."""
        starts = await self._starts.find_starts(weakening)
        still_lost: list[str] = []
        for start in starts:
            before = await self._starts.add_base(start)
            removed = (await self._checker.read_suite(start, weakening)).lost_tests
            still_gone = await self._list_tests_still_gone(removed, before)
            if still_gone and not await self._has_broken_tests(start, weakening):
                names = self._name_restored_tests(weakening, removed, still_gone)
                return replace(check, restored_tests=(*check.restored_tests, *names))
            removable = (
                await self._history.read_removable_tests(start, until=weakening) if self._history else OwnTests()
            )
            checker = replace(self._single_run_checker, removable_tests=removable)
            restoration = await checker.check(before, self._commit, self._own_report)
            if not has_passed(restoration):
                return check
            still_lost += [name for name in restoration.lost_tests if any(test.has_name(name) for test in still_gone)]
        check = replace(
            check,
            restored_commits=(*check.restored_commits, weakening),
            # The code passes them again, so the warning about ``weakening`` ends. That they are gone must not.
            lost_tests=tuple(dict.fromkeys((*check.lost_tests, *still_lost))),
        )
        for start in starts:
            if check.outcome is EarlierTestsOutcome.FAIL:
                undone = await self._checker.check(start, weakening, RunReport())
                check = _excuse_weakened_tests(check, undone)
        return check

    async def _list_tests_still_gone(self, removed: Sequence[WrittenTest], before: str) -> list[WrittenTest]:
        """Return those of the ``removed`` tests of ``before`` that the commit has not brought back."""
        now = await self._checker.read_suite(before, self._commit)
        still_lost = {(test.path, test.name) for test in now.lost_tests}
        return [test for test in removed if (test.path, test.name) in still_lost]

    def _name_restored_tests(
        self, weakening: str, removed: Sequence[WrittenTest], still_gone: Sequence[WrittenTest]
    ) -> list[str]:
        """Return the names under which the proof of ``weakening`` lists the ``removed`` tests that are back."""
        commits = self._spec.judged_commits if self._spec else ()
        names = (name for row in commits if row.commit == weakening and row.check for name in row.check.lost_tests)
        return [
            name
            for name in names
            if any(test.has_name(name) for test in removed) and not any(test.has_name(name) for test in still_gone)
        ]

    async def _has_broken_tests(self, start: str, weakening: str) -> bool:
        check = await self._single_run_checker.check(start, weakening, RunReport())
        return check.outcome is EarlierTestsOutcome.FAIL


def _skips_more(now: SuiteCounts | None, then: SuiteCounts | None) -> bool:
    return bool(now and then and now.skipped > then.skipped)


def _rank_doubt(check: EarlierTestsCheck) -> tuple[bool, bool, bool]:
    has_failed = check.outcome is EarlierTestsOutcome.FAIL
    return has_failed, not has_passed(check), bool(check.changed_files)


def _excuse_weakened_tests(check: EarlierTestsCheck, undone: EarlierTestsCheck) -> EarlierTestsCheck:
    """Remove from a repair's ``check`` the failures of those tests whose weakening it has ``undone``.

    Their weakened versions expect the wrong behaviour. If the output names no tests, the files decide.
    """
    remaining = tuple(name for name in check.failed_tests if name not in undone.failed_tests)
    has_other_files = not check.changed_files or not {*check.changed_files} <= {*undone.changed_files}
    if remaining or (not check.failed_tests and has_other_files):
        return replace(check, failed_tests=remaining)
    return replace(check, outcome=EarlierTestsOutcome.PASS, failed_tests=())
