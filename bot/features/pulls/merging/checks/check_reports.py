"""Asks GitHub which checks a commit has and which it should have, and has them judged. Its coroutines raise Outage.

The client sends ETags, so reading an unchanged answer again does not count against the hourly rate limit.
"""

from collections.abc import Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import FOREVER, Instant
from bot.features.pulls.merging.checks.ci_results import CiResults, fetch_ci_results
from bot.features.pulls.merging.checks.due_workflows import fetch_workflows_due_on_pull
from bot.features.pulls.merging.checks.retired_checks import fetch_retired_keys
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github import ci
from bot.github.objects import to_instant
from bot.state.check_judge import (
    RECENT_PULLS_TO_SAMPLE,
    CheckOutcome,
    CheckReport,
    CheckResult,
    judge_checks,
    list_check_names,
    list_required_checks,
    list_usual_checks,
    make_check_key,
    may_lack_usual_check,
)

STATES_THAT_MEET_RULES = ("clean", "has_hooks", "unstable")
"""The values of GitHub's ``mergeable_state`` with which no rule of the base forbids a merge."""
RECENT_PULLS_TO_LIST = 20
"""The number of pull requests from which the samples are chosen."""
_EVENTS_WITHOUT_PUSH = ("dynamic", "schedule", "workflow_dispatch", "issues", "issue_comment")
"""The usual events whose runs are on the newest commit of the default branch, although it did not cause them."""


class PullChecks(Record):
    """The checks of a pull request's head, with their judgment."""

    report: CheckReport
    results: CiResults = CiResults((), (), is_whole=True)
    required: tuple[str, ...] = ()
    """The names of the checks that the rules of its base require."""
    ready_at: Instant = Instant(0)
    """When the pull request left its draft, or ``FOREVER`` if it has not. It is read only if a check was skipped."""
    retired: tuple[str, ...] = ()
    """The names of the usual checks that are not awaited, since its workflows no longer run them for it."""

    def is_contradicted_by(self, mergeable_state: str) -> bool:
        """Return whether GitHub says that a check has not passed, while ecos sees only passes."""
        is_unexplained = mergeable_state == "unstable" and not self.results.explains_unstable
        return is_unexplained and self.report.outcome is CheckOutcome.PASSED


async def fetch_pull_checks(pull: MergeablePull, remote: RemoteRepository, *, with_history: bool = True) -> PullChecks:
    """Judge the head of ``pull``. It must have the required checks, and ``with_history`` also the usual ones.

    If no workflow is usual, their files say which to expect.
    """
    results = await fetch_ci_results(pull.head_commit, remote)
    has_skipped = any(check.outcome is CheckOutcome.SKIPPED for check in results.checks)
    ready_at = await _fetch_ready_time(pull, remote) if has_skipped else Instant(0)
    checks = _mark_results_of_draft(results.checks, ready_at)
    required = await remote.fetch_required_checks(pull.base_name)
    expected = list_required_checks((name for name in required if not ci.is_own_check(name)), checks)
    if pull.mergeable_state in STATES_THAT_MEET_RULES:
        # GitHub has seen the others pass: ecos may not read them, or they are on the test merge.
        present = {check.key for check in checks}
        expected = [check for check in expected if check.key in present]
    if not with_history or judge_checks(checks).failed:
        return PullChecks(judge_checks(checks, expected), results, required, ready_at)
    usual = await _fetch_usual_checks(pull, checks, remote, minds_drafts=has_skipped)
    missing_keys = {check.key for check in judge_checks(checks, usual).missing} - {*map(make_check_key, required)}
    absent = [check for check in usual if check.key in missing_keys]
    retired_keys = await fetch_retired_keys(pull, absent, checks, remote)
    expected += (check for check in usual if check.key not in retired_keys)
    if not any(check.workflow_path for check in usual):
        expected += await fetch_workflows_due_on_pull(pull, checks, remote)
    retired = list_check_names(check for check in absent if check.key in retired_keys)
    return PullChecks(judge_checks(checks, expected), results, required, ready_at, retired)


async def fetch_branch_commit_report(
    commit: str, remote: RemoteRepository, earlier_commits: Sequence[str] = ()
) -> CheckReport:
    """Judge a commit of a base branch. It must have the checks that all ``earlier_commits`` of that branch had."""
    results, *history = [await fetch_branch_commit_checks(sha, remote) for sha in (commit, *earlier_commits)]
    return judge_checks(results, list_usual_checks(history, results))


async def fetch_branch_commit_checks(commit: str, remote: RemoteRepository) -> Sequence[CheckResult]:
    """Fetch the results that the push of ``commit`` to its branch has brought."""
    return (await fetch_ci_results(commit, remote, ignored_events=_EVENTS_WITHOUT_PUSH)).checks


async def _fetch_usual_checks(
    pull: MergeablePull, results: Sequence[CheckResult], remote: RemoteRepository, *, minds_drafts: bool
) -> list[CheckResult]:
    """Fetch the checks that recent pull requests had."""
    others = [
        other
        for other in await remote.fetch_recent_pulls(RECENT_PULLS_TO_LIST)
        if other.number != pull.number and other.head and other.base_name == pull.base_name
    ]
    # A night leaves many drafts, and some checks do not run on those.
    samples = ([other for other in others if not other.draft] or others)[:RECENT_PULLS_TO_SAMPLE]
    usual = await _fetch_common_checks(samples, results, remote, minds_drafts=minds_drafts)
    if samples and not any(other.merged_at for other in samples):
        # They may all be from one night in which the tests did not run, and so cannot vouch for each other.
        closed = await remote.fetch_recent_pulls(RECENT_PULLS_TO_LIST, "closed")
        merged = [other for other in closed if other.merged_at and other.head and other.base_name == pull.base_name]
        usual += await _fetch_common_checks(merged[:RECENT_PULLS_TO_SAMPLE], results, remote, minds_drafts=minds_drafts)
    return usual


async def _fetch_common_checks(
    samples: Sequence[MergeablePull], results: Sequence[CheckResult], remote: RemoteRepository, *, minds_drafts: bool
) -> list[CheckResult]:
    """Fetch the checks that all ``samples`` had. Stop as soon as ``results`` can lack none of them."""
    history: list[Sequence[CheckResult]] = []
    for other in samples:
        checks = (await fetch_ci_results(other.head_commit, remote)).checks
        # What runs when a pull request is closed cannot come before a merge.
        closed_at = to_instant(other.closed_at) if other.closed_at else FOREVER
        earlier = [check for check in checks if check.began <= closed_at]
        if minds_drafts:
            earlier = _mark_results_of_draft(earlier, await _fetch_ready_time(other, remote))
        history.append(earlier)
        if not may_lack_usual_check(history, results):
            break
    return list_usual_checks(history, results)


async def _fetch_ready_time(pull: MergeablePull, remote: RemoteRepository) -> Instant:
    return FOREVER if pull.draft else await remote.fetch_ready_time(pull.number)


def _mark_results_of_draft(results: Sequence[CheckResult], ready_at: Instant) -> list[CheckResult]:
    return [replace(check, on_draft=check.began <= ready_at) for check in results]
