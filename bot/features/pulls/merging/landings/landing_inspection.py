"""Finds out what a merge has done to the checks of its base branch. Its coroutines raise Outage."""

from collections.abc import Collection

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Duration, Instant, IssueId
from bot.features.pulls.merging.checks.check_reports import fetch_branch_commit_checks, fetch_branch_commit_report
from bot.features.pulls.merging.checks.due_workflows import fetch_workflows_due_after_merge
from bot.features.pulls.merging.landings.landing_location import locate_landing
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository, find_remote_repository
from bot.features.pulls.merging.request.facts import REQUEST_LIFETIME, RESULT_RETENTION
from bot.github.pulls import Send
from bot.state.check_judge import CheckKey, CheckOutcome, CheckResult, find_unstarted_checks, list_check_names
from bot.state.feature_tables.ci_runs import CI_RUNS, list_latest_failed_runs, make_repository_item_id
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, BranchObservation, Landing
from bot.state.model import State

MAX_WAIT_FOR_START = Duration(120_000)
"""How long an expected check gets to appear. It may run on a schedule, or only for other paths."""
MAX_EARLIER_COMMITS = 5
"""How far ecos looks back for the last result of a check."""

ChecksByKey = dict[CheckKey, CheckResult]


async def inspect_landing(pull: IssueId, landing: Landing, state: State, send: Send, now: Instant) -> BranchObservation:
    """Return how the base branch is now that ``pull`` is merged into it."""
    remote = find_remote_repository(pull.repo, state, send)
    observation: BranchObservation | None = landing.observation
    if remote and not landing.observation.landed_on:
        observation = await locate_landing(pull, landing, remote, state)
    if remote is None or observation is None:
        # GitHub may need a moment to show a new commit.
        may_appear = remote and landing.judged_base and now < landing.at + MAX_WAIT_FOR_START
        return landing.observation if may_appear else replace(landing.observation, health=BranchHealth.FINE, checks=())
    health, checks = await _judge_branch(pull, replace(landing, observation=observation), state, remote, now)
    unstarted = find_unstarted_checks(checks) if health is BranchHealth.RED else None
    return replace(observation, health=health, checks=list_check_names(checks), unstarted=unstarted)


async def _judge_branch(
    pull: IssueId, landing: Landing, state: State, remote: RemoteRepository, now: Instant
) -> tuple[BranchHealth, Collection[CheckResult]]:
    """Return the health of the branch, and the checks that cause it."""
    observation = landing.observation
    age = now - landing.at
    repository = make_repository_item_id(pull.repo)
    checks = await _fetch_checks(observation.commit, remote)
    tip = await remote.fetch_branch_tip(observation.branch) or observation.commit
    newest = checks if tip == observation.commit else await _fetch_checks(tip, remote)
    if tip != observation.commit:
        checks = {key: _update_result(check, newest.get(key)) for key, check in checks.items()}
    if landing.without_ci:
        checks = {key: check for key, check in checks.items() if check.why_unstarted is None}
    failed = _select_keys(checks, CheckOutcome.FAILED, CheckOutcome.UNFINISHED)
    if age > HOUR and not list_latest_failed_runs(state, repository):
        failed &= newest.keys()  # The others were removed, or have passed on a commit in between.
    has_ci = bool(checks) or any(run.on_default for run in CI_RUNS.of(state).get(repository, ()))
    depth = MAX_EARLIER_COMMITS if has_ci else 1
    before = await _fetch_earlier_checks(observation.landed_on, failed, depth, remote)
    # A failure also counts as new if GitHub has deleted the earlier result.
    if turned_red := failed - _select_keys(before, CheckOutcome.FAILED):
        return BranchHealth.RED, [checks[key] for key in turned_red]
    pending = [checks[key] for key in _select_keys(checks, CheckOutcome.RUNNING)]
    if age < MAX_WAIT_FOR_START and not landing.without_ci:
        pending += await _fetch_checks_that_may_start(pull, observation, before, checks, remote)
    if pending and age < REQUEST_LIFETIME:
        return BranchHealth.PENDING, pending
    has_passed = bool(checks) and checks.keys() == _select_keys(checks, CheckOutcome.PASSED)
    own_merges = {other.observation.commit for other in LANDINGS.of(state).values()}
    if landing.was_overtaken and not has_passed and tip in own_merges and age < RESULT_RETENTION:
        return BranchHealth.UNTESTED, ()
    return BranchHealth.FINE, [check for check in checks.values() if check.outcome is not CheckOutcome.RUNNING]


async def _fetch_checks_that_may_start(
    pull: IssueId, observation: BranchObservation, before: ChecksByKey, checks: ChecksByKey, remote: RemoteRepository
) -> list[CheckResult]:
    """Fetch what a merge's ``checks`` lack: those from ``before`` it, and without a run there, its workflows."""
    commit = observation.commit
    awaited: list[CheckResult] = []
    if absent := before.keys() - checks.keys():
        report = await fetch_branch_commit_report(commit, remote, [observation.landed_on])
        awaited += (before[key] for key in absent - {check.key for check in report.skipped})
    if not any(check.workflow_path for check in before.values()):
        results = await fetch_branch_commit_checks(commit, remote)
        awaited += await fetch_workflows_due_after_merge(pull.number, observation.branch, commit, results, remote)
    return awaited


def _update_result(check: CheckResult, later: CheckResult | None) -> CheckResult:
    """Return what counts for ``check`` once the branch has a newer commit, on which its result is ``later``."""
    if check.outcome is CheckOutcome.UNFINISHED:  # A new run often cancels the earlier one.
        return later or replace(check, outcome=CheckOutcome.RUNNING)
    return later if later and later.outcome is CheckOutcome.PASSED else check


async def _fetch_earlier_checks(
    commit: str, wanted: set[CheckKey], depth: int, remote: RemoteRepository
) -> ChecksByKey:
    """Fetch the checks of ``commit``. While it has none, or lacks a ``wanted`` one, add those of its ancestors."""
    checks = await _fetch_checks(commit, remote)
    for _ in range(depth - 1):
        if checks and wanted <= checks.keys():
            break
        parents = await remote.fetch_parents(commit)
        if not parents:
            break
        commit = parents[0]
        checks = await _fetch_checks(commit, remote) | checks
    return checks


async def _fetch_checks(commit: str, remote: RemoteRepository) -> ChecksByKey:
    """Fetch the worst result of each check on ``commit``."""
    report = await fetch_branch_commit_report(commit, remote)
    return {check.key: check for check in (*report.passed, *report.running, *report.failed)}


def _select_keys(checks: ChecksByKey, *outcomes: CheckOutcome) -> set[CheckKey]:
    return {key for key, check in checks.items() if check.outcome in outcomes}
