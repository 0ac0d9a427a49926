"""The table of the newest CI results, with the rule for what a failure is blamed on.

``features/pulls/ci`` writes it.
"""

from collections.abc import Callable, Iterable
from enum import Enum, auto

from bot.basics.vocabulary import FOREVER, Duration, Instant, IssueId, RepoId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import RunKind, RunSnapshot
from bot.state.base_branches import is_side_branch
from bot.state.check_judge import RECENT_PULLS_TO_SAMPLE, CheckOutcome, CheckReport, CheckResult, judge_checks
from bot.state.model import State
from bot.state.tables import FeatureTable

MAX_WAIT_FOR_CHECKS = Duration(30 * 60_000)
"""A check that has not ended this long after a commit is assumed not to run for it."""
CI_RUNS = FeatureTable("runs", IssueId, tuple[RunSnapshot, ...])
"""For each pull request, the newest run of each workflow, check and status on its newest commit, sorted.

The number 0, which no item has, stands for the repository. Its row holds the newest runs on the base and the
default branch, and recent runs on other commits, since the webhook about their pull request may come later.
"""


class CheckFailureCause(Enum):
    """The possible causes of a failed check of a pull request."""

    WORK = auto()
    """As far as ecos knows, the check failed because of the pull request's own change."""
    NOT_STARTED = auto()
    BASE_FAILS = auto()
    BASE_FIXED = auto()
    """The check failed on the base branch too, and the base has a newer commit on which it does not fail."""
    BASE_PASSED = auto()
    """The check failed on the base branch too, and has passed there since on the same commit."""
    DEPENDENCY_UNMERGED = auto()
    """The pull request was built on another one, which CI cannot see yet: it is unmerged, or not yet pinned."""
    DEPENDENCY_MERGED = auto()
    """The check began before a pull request that this one was built on was merged."""
    DOUBTED = auto()
    """An agent found nothing to fix, and the check runs once more."""


@kind("run-observed")
class RunObserved(Fact):
    """The fact that ``run`` is the newest CI run of its workflow at ``item``."""

    item: IssueId
    """A pull request or, with the number 0, a repository."""
    run: RunSnapshot

    def describe(self, log: LogFormatter) -> str:
        run = self.run
        location = log.format_item(self.item) if self.item.number else log.format_repository(self.item.repo)
        name = f" {log.quote_text(run.name)}" if run.name else ""
        outcome = _FAILURE_PHRASES[blame_failure(run)] if run.failed else "passed"
        reason = f"; GitHub says {log.quote_text(run.why_unstarted)}" if run.why_unstarted else ""
        return f"{run.kind}{name} {outcome} on {run.commit[:7]}, its newest run for {location}{reason}"


@kind("workflow-stopped")
class WorkflowStopped(FeatureInbound):
    """The inbound that says that the workflow of a failed run no longer runs on the default branch."""

    item: IssueId
    """The repository, with the number 0, or a pull request whose failure is blamed on that run."""
    run: int
    """GitHub's id of the failed run on the default branch."""

    def describe(self, log: LogFormatter) -> str:
        return f"the workflow of the run {self.run} no longer runs on the default branch"


@kind("workflow-skips-pulls")
class WorkflowSkipsPulls(FeatureInbound):
    """The inbound that says that no pull request starts the workflow of a stored run."""

    item: IssueId
    """The repository, with the number 0."""
    run: int

    def describe(self, log: LogFormatter) -> str:
        return f"no pull request starts the workflow of the run {self.run}"


def make_repository_item_id(repo: RepoId) -> IssueId:
    """Return the made-up item, with the number 0, under which the CI runs of ``repo`` itself are stored."""
    return IssueId(repo, 0)


def may_be_on_default_branch(run: RunSnapshot, repo: RepoId, state: State) -> bool:
    """Return whether a new ``run`` may count for the base or default branch. A status says so only on its tip."""
    if run.on_default or run.kind is not RunKind.STATUS:
        return run.on_default
    return not any(head == run.commit and pull.repo == repo for pull, head in state.head_commits.items())


def list_latest_failed_runs(state: State, item: IssueId) -> tuple[RunSnapshot, ...]:
    """Return the newest CI runs at ``item`` that failed.

    ``item`` is a pull request or, with the number 0, a repository. For a repository, only runs on the base
    and the default branch count.
    """
    ci_runs = CI_RUNS.of(state).get(item, ())
    if not item.number:  # A former base keeps its last runs.
        ci_runs = tuple(run for run in ci_runs if run.on_default and not is_side_branch(run.branch, item.repo, state))
    return tuple(run for run in ci_runs if run.failed)


def list_branch_runs(repo: RepoId, digest: str, state: State) -> list[RunSnapshot]:
    """List the newest CI runs on the base or the default branch. ``digest`` is as ``Branches.base`` has it."""
    ci_runs = CI_RUNS.of(state).get(make_repository_item_id(repo), ())
    return [run for run in ci_runs if run.on_default and run.branch == digest]


def list_head_runs(pull: IssueId, state: State) -> list[RunSnapshot]:
    """List the CI results on the newest commit of ``pull``, without ecos's own check."""
    head = state.head_commits.get(pull)
    runs = CI_RUNS.of(state).get(pull, ())
    return [run for run in runs if run.commit == head and run.kind is not RunKind.GATE]


def list_failed_head_runs(pull: IssueId, state: State) -> list[RunSnapshot]:
    """List the failed CI runs on the newest commit of ``pull``, whatever caused them to fail."""
    return [run for run in list_head_runs(pull, state) if run.failed]


def has_passed_all_checks(pull: IssueId, state: State) -> bool:
    """Return whether the newest commit of ``pull`` has CI results, and all of them passed.

    Checks that are still running are not known, and so are not considered.
    """
    report = judge_stored_checks(pull, state)
    return bool(report.passed) and report.outcome is CheckOutcome.PASSED


def judge_stored_checks(
    pull: IssueId,
    state: State,
    expected: Iterable[RunSnapshot] = (),
    read_text: Callable[[TextId], str | None] = lambda _: None,
) -> CheckReport:
    """Judge the stored results of the newest commit of ``pull``. An ``expected`` check that still runs is missing."""
    return judge_checks(
        [convert_stored_run(run, read_text) for run in list_head_runs(pull, state)],
        [convert_stored_run(run, read_text) for run in expected],
    )


def convert_stored_run(run: RunSnapshot, read_text: Callable[[TextId], str | None]) -> CheckResult:
    """Return ``run`` as the judge of checks takes it. Only a failed run has a name."""
    name = read_text(run.name) if run.name else None
    outcome = CheckOutcome.FAILED if run.failed else CheckOutcome.PASSED
    why_unstarted = explain_unstarted_run(run, read_text)
    return CheckResult(run.workflow, name or "", outcome, run.began, run.page_path, why_unstarted=why_unstarted)


def explain_unstarted_run(run: RunSnapshot, read_text: Callable[[TextId], str | None]) -> str | None:
    """Return GitHub's reason for not starting ``run``, which may be empty, or None if it has started."""
    if blame_failure(run) is not CheckFailureCause.NOT_STARTED:
        return None
    return (read_text(run.why_unstarted) if run.why_unstarted else None) or ""


def has_only_unstarted_failures(item: IssueId, state: State) -> bool:
    """Return whether CI is red at ``item`` only since GitHub did not start its jobs."""
    return {blame_failure(run) for run in list_latest_failed_runs(state, item)} == {CheckFailureCause.NOT_STARTED}


def list_awaited_runs(pull: IssueId, state: State, now: Instant) -> list[RunSnapshot]:
    """List the recent runs of its repository whose checks the recent head of ``pull`` lacks.

    The state has only the checks that have ended. So each recent check counts here, even if not all pull requests
    had it: it may be running.
    """
    if now - state.head_reported_at.get(pull, 0) >= MAX_WAIT_FOR_CHECKS:
        return []
    expected = select_recent_runs(CI_RUNS.of(state).get(make_repository_item_id(pull.repo), ()))
    missing = {check.key for check in judge_stored_checks(pull, state, expected).missing}
    return [run for run in expected if run.workflow in missing]


def select_recent_runs(stored: Iterable[RunSnapshot]) -> list[RunSnapshot]:
    """Select a repository's runs on the last commits of pull requests, or else those of its default branch.

    The newest comes first. A workflow that skips pull requests is left out until it runs again.
    """
    runs = sorted((run for run in stored if run.kind is not RunKind.GATE), key=lambda run: -run.at)
    skipping_until = {run.workflow: run.at for run in reversed(runs) if run.skips_pulls}
    runs = [run for run in runs if run.at > skipping_until.get(run.workflow, -1)]
    off_default = [run for run in runs if not run.on_default]
    # A run for a push may be that of a tag or of gh-pages, but some repositories have no others.
    of_pulls = [run for run in off_default if run.of_pull] or off_default
    commits = [*dict.fromkeys(run.commit for run in of_pulls)][:RECENT_PULLS_TO_SAMPLE]
    return [run for run in off_default if run.commit in commits] or runs


def blame_failure(run: RunSnapshot) -> CheckFailureCause:
    """Return what caused the failed CI ``run`` of a pull request to fail. No other code decides that."""
    cause = _find_cause_outside_work(run)
    is_doubted = cause is CheckFailureCause.WORK and run.doubted_at and not run.rerun_refused
    return CheckFailureCause.DOUBTED if is_doubted else cause


def _find_cause_outside_work(run: RunSnapshot) -> CheckFailureCause:
    """Return the cause that CI, a dependency or the base explains, or else ``WORK``."""
    if not run.started:
        return CheckFailureCause.NOT_STARTED
    if run.basis == FOREVER:
        return CheckFailureCause.DEPENDENCY_UNMERGED
    if run.basis and (run.began or run.at) <= run.basis:
        return CheckFailureCause.DEPENDENCY_MERGED
    failure = run.base_failure
    fix = run.base_fix
    if failure is None:
        return CheckFailureCause.WORK
    if fix is None:
        return CheckFailureCause.BASE_FAILS
    ended_before_fix = run.at <= fix.at
    if fix.commit == failure.commit:
        return CheckFailureCause.BASE_PASSED if ended_before_fix else CheckFailureCause.WORK
    # Ids grow with the start of a run. Each attempt of a run tests the base as it was at that start.
    began_before_fix = run.id < fix.id
    return CheckFailureCause.BASE_FIXED if began_before_fix or run.at < fix.at else CheckFailureCause.WORK


_FAILURE_PHRASES = {
    CheckFailureCause.WORK: "failed",
    CheckFailureCause.NOT_STARTED: "never started",
    CheckFailureCause.BASE_FAILS: "failed as on the base",
    CheckFailureCause.BASE_FIXED: "failed as on the base, which was fixed since,",
    CheckFailureCause.BASE_PASSED: "failed as on the base, where it has passed since,",
    CheckFailureCause.DEPENDENCY_UNMERGED: "failed while a dependency was unmerged",
    CheckFailureCause.DEPENDENCY_MERGED: "failed before a dependency was merged",
    CheckFailureCause.DOUBTED: "failed, but an agent found nothing to fix,",
}
