"""Sums up the judged checks of a pull request for the review page and ``ecos plan``."""

from copy import replace

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.checks.check_reports import PullChecks, fetch_pull_checks
from bot.features.pulls.merging.guards.check_guard import judge_blocked, list_final_failures
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.request.arguments import CheckSummary, FailedCheckRow
from bot.github.pulls import Send
from bot.orchestrator.say.audience import Audience
from bot.state.check_judge import CheckOutcome, CheckReport, clean_check_name, list_check_names
from bot.state.feature_tables.ci_runs import (
    CheckFailureCause,
    blame_failure,
    convert_stored_run,
    judge_stored_checks,
    list_failed_head_runs,
)
from bot.state.feature_tables.shared_runs import find_last_dependency_merge_time


def summarize_stored_checks(pull: IssueId, audience: Audience) -> CheckSummary:
    """Sum up the checks of ``pull`` whose end ecos has heard of, without asking GitHub."""
    report = judge_stored_checks(pull, audience.state, read_text=audience.words)
    return _summarize(report, pull, audience)


async def fetch_check_summary(pull: IssueId, audience: Audience, send: Send) -> CheckSummary | None:
    """Sum up the checks of ``pull`` as a merge would judge them now, if GitHub shows it. Raises Outage."""
    remote = find_remote_repository(pull.repo, audience.state, send)
    remote_pull = await remote.fetch_pull(pull.number) if remote else None
    if remote is None or remote_pull is None:
        return None
    checks = await fetch_pull_checks(remote_pull, remote)
    return replace(
        _summarize(checks.report, pull, audience),
        is_unstable=checks.is_contradicted_by(remote_pull.mergeable_state),
        retired=checks.retired,
        judged_head=remote_pull.head_commit,
        is_blocked=remote_pull.mergeable_state == "blocked" and _is_block_final(checks),
    )


def _is_block_final(checks: PullChecks) -> bool:
    """Tell whether a merge would stop at GitHub's block. It first waits for expected checks, and for reruns."""
    halt = judge_blocked(checks, is_overdue=True)
    report = checks.report
    is_due_to_checks = halt.note is not None and bool(report.failed or report.missing)
    return not (halt.is_wait or is_due_to_checks)


def _summarize(report: CheckReport, pull: IssueId, audience: Audience) -> CheckSummary:
    repository = audience.state.repositories[pull.repo].snapshot.name
    excused = {
        (run.page_path, convert_stored_run(run, audience.words).name)
        for run in list_failed_head_runs(pull, audience.state)
        if blame_failure(run) not in (CheckFailureCause.WORK, CheckFailureCause.DOUBTED)
    }
    failed = [
        FailedCheckRow(
            name=clean_check_name(check.name),
            url=f"{audience.pages}/{repository}/{check.page_path}",
            caused_by_change=check.outcome is CheckOutcome.FAILED
            and check.why_unstarted is None
            and (check.page_path, check.name) not in excused,
            why_unstarted=check.why_unstarted,
        )
        for check in report.failed
    ]
    return CheckSummary(
        passed=len(report.passed),
        failed=tuple(failed),
        awaits_rerun=any(check.why_unstarted is None for check in report.failed)
        and not list_final_failures(report, find_last_dependency_merge_time(pull, audience.state)),
        running=list_check_names(report.running),
        skipped=list_check_names(report.skipped),
        missing=list_check_names(report.missing),
    )
