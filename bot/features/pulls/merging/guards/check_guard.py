"""Decides what the judged checks of a pull request, and GitHub's ``mergeable_state``, mean for its merge. Pure."""

from collections.abc import Iterable, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.pulls.merging.checks.check_reports import STATES_THAT_MEET_RULES, PullChecks
from bot.features.pulls.merging.guards.pull_facts import MergeFacts, PullFacts
from bot.features.pulls.merging.request.candidate import WAIT, WAIT_FOR_GITHUB, Halt
from bot.state.check_judge import (
    CheckOutcome,
    CheckReport,
    CheckResult,
    find_unstarted_checks,
    list_check_names,
    list_required_checks,
    make_check_key,
)
from bot.state.feature_tables.landings import BranchHealth
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage, UnawaitedChecks

CHECKS_GRACE_PERIOD = Duration(15_000)
"""The time that checks get to appear, after a change of a pull request or the end of its draft."""
MAX_WAIT_FOR_SKIPPED_CHECK = Duration(120_000)
"""The time that a check which was skipped on a draft gets to start, once the pull request is ready."""
CHECK_OVERDUE_AFTER = Duration(60_000)
"""After this time, a check that has not come is named even while others run."""
CHECK_CAUSES = (
    MergeCause.CHECKS_FAILED,
    MergeCause.CHECKS_UNFINISHED,
    MergeCause.CHECKS_RUNNING,
    MergeCause.CHECKS_MISSING,
    MergeCause.CHECKS_SKIPPED,
    MergeCause.CHECKS_TO_RERUN,
    MergeCause.CHECKS_UNREADABLE,
    MergeCause.REQUIRED_CHECKS_OPEN,
    MergeCause.REQUIRED_CHECKS_FAILED,
    MergeCause.WORKFLOW_INVALID,
    MergeCause.UNSTABLE,
)


def find_check_halt(facts: PullFacts, merge: MergeFacts) -> Halt | None:
    """Return for which checks the merge waits or stops, or ``None`` if they allow it."""
    if merge.request.waives_ci(facts.requested):
        return None
    checks = facts.checks
    report = checks.report
    if report.failed:
        return _judge_failures(facts)
    if report.skipped and not report.running:
        return _wait_for(MergeCause.CHECKS_SKIPPED, report.skipped)
    if report.missing and (_is_overdue(facts, merge) or not report.running):
        if required := _select_required(report.missing, checks):
            return _wait_for(MergeCause.REQUIRED_CHECKS_OPEN, required, report.running)
        return _wait_for(MergeCause.CHECKS_MISSING, report.missing, report.running)
    if awaited := report.running or _list_checks_that_may_start(facts, merge.now):
        return _wait_for(MergeCause.CHECKS_RUNNING, awaited)
    return WAIT if not report.passed and may_checks_appear(facts, facts.shown.updated_at, merge.now) else None


def may_checks_appear(facts: PullFacts, changed_at: Instant, now: Instant) -> bool:
    """Return whether checks may still appear on a pull request that has changed at ``changed_at``.

    Without a sign of CI, only the push counts, since that would show a service that was just set up.
    """
    since = min(changed_at, facts.pushed_at) if facts.lacks_ci else changed_at
    return now < since + CHECKS_GRACE_PERIOD


def is_push_settled(facts: PullFacts, now: Instant) -> bool:
    """Return whether the checks that the push of a pull request's head could start have had their time to appear."""
    return not may_checks_appear(facts, facts.pushed_at, now)


def judge_merge_state(facts: PullFacts, merge: MergeFacts) -> Halt | None:
    """Decide from GitHub's ``mergeable_state`` whether to wait or to stop. ``None`` allows the merge.

    ecos obeys the branch's rules itself, since GitHub would let an administrator's token bypass them.
    """
    shown = facts.shown
    checks = facts.checks
    if shown.mergeable_state == "behind":
        return WAIT if facts.requested.may_update else Halt(MergeStage.BEHIND)
    if shown.mergeable_state == "blocked":
        halt = judge_blocked(checks, is_overdue=_is_overdue(facts, merge))
        # A failed check that is run again may still lift the block.
        failure = find_check_halt(facts, merge) if halt.note and checks.report.failed else None
        return failure if failure and failure.is_wait else halt
    if checks.is_contradicted_by(shown.mergeable_state) and not merge.request.waives_ci(facts.requested):
        return _wait_for(MergeCause.UNSTABLE if checks.results.is_whole else MergeCause.CHECKS_UNREADABLE, ())
    if shown.mergeable is None or shown.mergeable_state == "unknown":
        return WAIT_FOR_GITHUB
    return None if shown.mergeable and shown.mergeable_state in STATES_THAT_MEET_RULES else WAIT


def judge_merge_state_in_advance(facts: PullFacts, merge: MergeFacts) -> Halt | None:
    """Return what GitHub has against a pull request, as far as its unmerged dependencies cannot be the cause."""
    halt = judge_merge_state(facts, merge)
    if not (facts.checks.results.open_gates or facts.is_built_on_unseen_code):
        return None if halt in (WAIT, WAIT_FOR_GITHUB) else halt
    # ecos's own gate, or a check that lacks the dependency, may be all that GitHub objects to.
    is_rule_unmet = halt == Halt(MergeStage.PROTECTED) and facts.checks.report.outcome is CheckOutcome.PASSED
    return halt if is_rule_unmet or halt == Halt(MergeStage.BEHIND) else None


def list_final_failures(report: CheckReport, dependency_merged_at: Instant) -> list[CheckResult]:
    """List the failed checks that stop a merge. One that began before a dependency was merged is run again."""
    return [check for check in report.failed if not dependency_merged_at or check.began > dependency_merged_at]


def build_check_note(cause: MergeCause, checks: Sequence[CheckResult], *items: IssueId) -> MergeNote:
    """Build the note that names ``checks``, and says which of them never started."""
    return MergeNote(cause, list_check_names(checks), items, unstarted=find_unstarted_checks(checks))


def find_unawaited_checks(facts: PullFacts, merge: MergeFacts) -> UnawaitedChecks | None:
    """Name each check that has not passed, and that the merge of a pull request does without."""
    checks = facts.checks
    if merge.request.skips_tests(facts.requested):
        return None
    if not merge.request.without_ci:
        return UnawaitedChecks(retired=checks.retired) if checks.retired else None
    report = checks.report
    pending = (*report.running, *report.skipped, *report.missing)
    required = _select_required(pending, checks)
    unsettled = (BranchHealth.RED, BranchHealth.PENDING)
    branches = [landing.observation for _, landing in facts.landings if landing.observation.health in unsettled]
    return UnawaitedChecks(
        without_ci=True,
        failed=list_check_names(check for check in report.failed if check.why_unstarted is None),
        unstarted=find_unstarted_checks(report.failed),
        without_result=list_check_names(check for check in pending if check not in required),
        of_dependencies=tuple(sorted({name for branch in branches for name in branch.checks})),
        has_unseen=checks.is_contradicted_by(facts.shown.mergeable_state),
        retired=checks.retired,
    )


def _list_checks_that_may_start(facts: PullFacts, now: Instant) -> list[CheckResult]:
    """List the checks that were skipped on the draft, for as long as its end may still start them."""
    ready_at = max(facts.checks.ready_at, facts.requested.ready_at)
    if now >= ready_at + MAX_WAIT_FOR_SKIPPED_CHECK:
        return []
    results = facts.checks.results.checks
    later = [check for check in results if check.began > ready_at]
    if all(check.is_job for check in later):  # A run of the draft may come to skip a job only afterwards.
        later = []
    started = {check.key for check in results if check.outcome is not CheckOutcome.SKIPPED or check in later}
    return [check for check in results if check.key not in started]


def _judge_failures(facts: PullFacts) -> Halt:
    """Stop for the failed checks, unless all of them are run again."""
    checks = facts.checks
    failed = list_final_failures(checks.report, facts.dependency_merged_at)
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
    return Halt(MergeStage.CHECKS_FAILED, build_check_note(cause, failed))


def judge_blocked(checks: PullChecks, *, is_overdue: bool) -> Halt:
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
    unmet = [*_list_failed_required(checks), *absent]
    note = build_check_note(MergeCause.REQUIRED_CHECKS_FAILED, unmet) if unmet else None
    return Halt(MergeStage.PROTECTED, note)


def _is_overdue(facts: PullFacts, merge: MergeFacts) -> bool:
    waits_since = max(merge.request.at, facts.requested.ready_at)
    return merge.now >= waits_since + CHECK_OVERDUE_AFTER


def _list_failed_required(checks: PullChecks) -> list[CheckResult]:
    required = _select_required(checks.results.checks, checks)
    newest = {check.key: check for check in sorted(required, key=lambda check: check.began)}
    bad_outcomes = (CheckOutcome.FAILED, CheckOutcome.UNFINISHED)
    return [check for check in newest.values() if check.outcome in bad_outcomes]


def _select_required(results: Iterable[CheckResult], checks: PullChecks) -> list[CheckResult]:
    required = set(map(make_check_key, checks.required))
    return [check for check in results if check.key in required]


def _wait_for(cause: MergeCause, awaited: Sequence[CheckResult], running: Sequence[CheckResult] = ()) -> Halt:
    note = replace(build_check_note(cause, awaited), running_checks=list_check_names(running))
    return Halt(MergeStage.WAITING, note)
