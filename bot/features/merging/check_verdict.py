"""Decides what the judged checks of a pull request, and GitHub's ``mergeable_state``, mean for its merge. Pure."""

from collections.abc import Iterable, Sequence

from bot.features.merging.candidate import WAIT, Hold, MergeCandidate
from bot.features.merging.check_reports import PullChecks
from bot.features.merging.remote_repository import MergeablePull
from bot.github.objects import to_instant
from bot.state.check_judge import (
    CheckOutcome,
    CheckReport,
    CheckResult,
    list_check_names,
    list_required_checks,
    make_check_key,
)
from bot.state.feature_tables.joint_runs import find_last_dependency_merge_time
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.model import State
from bot.vocabulary import Duration, IssueId

CHECKS_GRACE_PERIOD = Duration(15_000)
"""The time that checks get to appear, after a change of a pull request or the end of its draft."""
CHECK_OVERDUE_AFTER = Duration(60_000)
"""After this time, a check that has not come is named even while others run."""


def find_check_hold(candidate: MergeCandidate, remote_pull: MergeablePull, checks: PullChecks) -> Hold | None:
    """Return for which checks the merge waits or stops, or ``None`` if they allow it."""
    if candidate.ignores_checks:
        return None
    report = checks.report
    if report.failed:
        return _judge_failures(candidate, checks)
    if report.skipped and not report.running:
        return _wait_for(MergeCause.CHECKS_SKIPPED, report.skipped)
    if report.missing and (_is_overdue(candidate) or not report.running):
        if required := _select_required(report.missing, checks):
            return _wait_for(MergeCause.REQUIRED_CHECKS_OPEN, required, report.running)
        return _wait_for(MergeCause.CHECKS_MISSING, report.missing, report.running)
    if report.running:
        return _wait_for(MergeCause.CHECKS_RUNNING, report.running)
    may_be_too_early = candidate.now < to_instant(remote_pull.updated_at) + CHECKS_GRACE_PERIOD
    return WAIT if may_be_too_early and not report.passed else None


def judge_merge_state(candidate: MergeCandidate, remote_pull: MergeablePull, checks: PullChecks) -> Hold | None:
    """Decide from GitHub's ``mergeable_state`` whether to wait or to stop. ``None`` allows the merge.

    ecos obeys the branch's rules itself, since GitHub would let an administrator's token bypass them.
    """
    if remote_pull.mergeable_state == "behind":
        return Hold(MergeStage.BEHIND)
    if remote_pull.mergeable_state == "blocked":
        return judge_blocked(checks, is_overdue=_is_overdue(candidate))
    if checks.is_contradicted_by(remote_pull) and not candidate.ignores_checks:
        is_whole = checks.results.is_whole
        return _wait_for(MergeCause.UNSTABLE if is_whole else MergeCause.CHECKS_UNREADABLE, ())
    can_merge = remote_pull.mergeable and remote_pull.meets_branch_rules and not remote_pull.draft
    return None if can_merge else WAIT


def list_final_failures(pull: IssueId, report: CheckReport, state: State) -> list[CheckResult]:
    """List the failed checks that stop a merge. One that began before a dependency was merged is run again."""
    merged_at = find_last_dependency_merge_time(pull, state)
    return [check for check in report.failed if not merged_at or check.began > merged_at]


def _judge_failures(candidate: MergeCandidate, checks: PullChecks) -> Hold:
    """Stop for the failed checks, unless all of them are run again."""
    failed = list_final_failures(candidate.pinned.pull, checks.report, candidate.audience.state)
    if not failed:
        return _wait_for(MergeCause.CHECKS_TO_RERUN, checks.report.failed)
    if required := _list_failed_required(checks):
        cause = MergeCause.REQUIRED_CHECKS_FAILED
        failed = required
    elif all(check.lacks_jobs for check in failed):
        cause = MergeCause.WORKFLOW_INVALID
    elif all(check.outcome is CheckOutcome.UNFINISHED for check in failed):
        cause = MergeCause.CHECKS_UNFINISHED
    else:
        cause = MergeCause.CHECKS_FAILED
    return Hold(MergeStage.CHECKS_FAILED, MergeNote(cause, list_check_names(failed)))


def judge_blocked(checks: PullChecks, *, is_overdue: bool) -> Hold:
    """Wait while a required check may still lift GitHub's block, and otherwise stop."""
    report = checks.report
    running = [check for check in checks.results.checks if check.outcome is CheckOutcome.RUNNING]
    # ecos's own check may be required, and passes only a moment after the last merge.
    if awaited := _select_required([*running, *checks.results.open_gates], checks):
        return _wait_for(MergeCause.REQUIRED_CHECKS_OPEN, awaited)
    present = {check.key for check in (*checks.results.checks, *checks.results.gates)}
    absent = [check for check in list_required_checks(checks.required, ()) if check.key not in present]
    may_still_come = report.running or checks.results.open_gates or not is_overdue
    if absent and may_still_come:
        return _wait_for(MergeCause.REQUIRED_CHECKS_OPEN, absent, report.running)
    unmet = list_check_names([*_list_failed_required(checks), *absent])
    note = MergeNote(MergeCause.REQUIRED_CHECKS_FAILED, unmet) if unmet else None
    return Hold(MergeStage.PROTECTED, note)


def _is_overdue(candidate: MergeCandidate) -> bool:
    waits_since = max(candidate.request.at, candidate.pinned.ready_at)
    return candidate.now >= waits_since + CHECK_OVERDUE_AFTER


def _list_failed_required(checks: PullChecks) -> list[CheckResult]:
    required = _select_required(checks.results.checks, checks)
    newest = {check.key: check for check in sorted(required, key=lambda check: check.began)}
    bad_outcomes = (CheckOutcome.FAILED, CheckOutcome.UNFINISHED)
    return [check for check in newest.values() if check.outcome in bad_outcomes]


def _select_required(results: Iterable[CheckResult], checks: PullChecks) -> list[CheckResult]:
    required = set(map(make_check_key, checks.required))
    return [check for check in results if check.key in required]


def _wait_for(cause: MergeCause, awaited: Sequence[CheckResult], running: Sequence[CheckResult] = ()) -> Hold:
    note = MergeNote(cause, list_check_names(awaited), running_checks=list_check_names(running))
    return Hold(MergeStage.WAITING, note)
