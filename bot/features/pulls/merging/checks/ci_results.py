"""Reads all CI results of a commit from GitHub, since the state has only those that passed or failed."""

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant
from bot.features.pulls.ci.job_starts import fetch_why_unstarted
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github import ci
from bot.github.objects import to_instant
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME, TESTS_CHECK_NAME
from bot.state.check_judge import CheckOutcome, CheckResult, classify_conclusion, make_check_key

_CHECKS_JUDGED_AFRESH = (DEPENDENCIES_CHECK_NAME, TESTS_CHECK_NAME)
_GREEN_OUTCOMES = (CheckOutcome.PASSED, CheckOutcome.SKIPPED)
_RED_OUTCOMES = (CheckOutcome.FAILED, CheckOutcome.UNFINISHED)


class CiResults(Record):
    """All CI results of one commit."""

    checks: tuple[CheckResult, ...]
    gates: tuple[CheckResult, ...]
    """The results of ecos's own checks."""
    is_whole: bool
    """Whether ecos may read each kind of result."""

    @property
    def explains_unstable(self) -> bool:
        """Whether ecos sees why GitHub may call the commit unstable, such as a red job with ``continue-on-error``."""
        has_red_check = any(check.outcome in _RED_OUTCOMES for check in self.checks)
        return self.is_whole and (has_red_check or bool(self.open_gates))

    @property
    def open_gates(self) -> list[CheckResult]:
        return [gate for gate in self.gates if gate.outcome not in _GREEN_OUTCOMES]


async def fetch_ci_results(commit: str, remote: RemoteRepository, *, ignored_events: Collection[str] = ()) -> CiResults:
    """Fetch the workflow runs, jobs, check runs and statuses of ``commit``. Raises Outage.

    The workflow runs of ``ignored_events`` are left out, with their jobs.
    """
    runs = await remote.fetch_list(ci.build_commit_workflow_runs_endpoint(commit)) or []
    checks = await remote.fetch_list(ci.build_check_runs_endpoint(commit))
    statuses = await remote.fetch_list(ci.build_statuses_endpoint(commit))
    ignored_runs = {run.id for run in runs if run.event in ignored_events}
    results: list[CheckResult] = []
    gates: list[CheckResult] = []
    listed_jobs = set[int]()
    for run in _list_newest_runs([run for run in runs if run.id not in ignored_runs]):
        needs_jobs = checks is None or _must_read_jobs(run, checks)
        jobs = await remote.fetch_list(ci.build_jobs_endpoint(run.id)) if needs_jobs else None
        is_red = classify_conclusion(run.conclusion) in _RED_OUTCOMES
        why_unstarted = await fetch_why_unstarted(jobs, remote.fetch_list) if jobs and is_red else None
        run_result, *job_results = _list_run_results(run, jobs, why_unstarted)
        is_only_action = ci.are_only_own_jobs([job.name for job in job_results])
        (gates if is_only_action else results).append(run_result)
        for job_result in job_results:
            (gates if ci.is_own_job(job_result.name) else results).append(job_result)
        listed_jobs.update(job.id for job in jobs or ())
    paths = {run.id: run.path for run in runs}
    for check in _list_newest_checks(checks or []):
        if check.id not in listed_jobs and check.run_id not in ignored_runs:
            result = _convert_check(check, paths.get(check.run_id or 0))
            is_gate = ci.is_own_job(check.name) if check.run_id else _is_gate(result)
            (gates if is_gate else results).append(result)
    for status in statuses or ():
        result = _convert_status(status, commit)
        (gates if _is_gate(result) else results).append(result)
    return CiResults(checks=tuple(results), gates=tuple(gates), is_whole=checks is not None and statuses is not None)


def _is_gate(result: CheckResult) -> bool:
    """Return whether a check run or status is one of ecos's own gates, and need not pass before a merge.

    A merge judges its dependencies and its own test afresh. But a check that refused a configuration counts.
    """
    if not ci.is_own_check(result.name):
        return False
    return result.outcome in _GREEN_OUTCOMES or result.name in _CHECKS_JUDGED_AFRESH


def _must_read_jobs(run: ci.WorkflowRun, checks: Sequence[ci.Check]) -> bool:
    """Return whether to ask for the jobs of ``run``. Each is also a check run, which is enough while all is green."""
    if run.conclusion is None:
        return False
    return classify_conclusion(run.conclusion) not in _GREEN_OUTCOMES or any(
        ci.is_own_job(check.name) or classify_conclusion(check.conclusion) not in _GREEN_OUTCOMES
        for check in checks
        if check.app and check.app.is_actions and check.run_id in (None, run.id)
    )


def _list_newest_runs(runs: Sequence[ci.WorkflowRun]) -> list[ci.WorkflowRun]:
    """List the newest run of each workflow and event. A skipped run replaces none that ran.

    The earlier runs do not count, since the newest one has often cancelled them.
    """
    ranked = sorted(runs, key=lambda run: (run.conclusion != ci.SKIPPED, run.run_number))
    return list({(run.workflow_id, run.event): run for run in ranked}.values())


def _list_newest_checks(checks: Sequence[ci.Check]) -> list[ci.Check]:
    """List the newest check run of each name, App and workflow run. GitHub lists one for each check suite."""
    oldest_first = sorted(checks, key=lambda check: check.id)
    newest = {(check.name, check.app and check.app.slug, check.run_id): check for check in oldest_first}
    return list(newest.values())


def _list_run_results(
    run: ci.WorkflowRun, jobs: Sequence[ci.WorkflowJob] | None, why_unstarted: str | None
) -> Iterator[CheckResult]:
    """Yield the result of ``run``, and those of its ``jobs`` if they were read."""
    outcome = classify_conclusion(ci.conclude_run(run.conclusion, jobs or ()))
    result = CheckResult(
        key=run.workflow_id,
        name=run.name or run.path,
        outcome=outcome if why_unstarted is None else CheckOutcome.FAILED,
        began=_to_instant_or_zero(run.run_started_at or run.updated_at),
        page_path=f"actions/runs/{run.id}",
        lacks_jobs=outcome is CheckOutcome.FAILED and jobs == [],
        why_unstarted=why_unstarted,
        workflow_path=run.path,
        commit=run.head_sha,
    )
    yield result
    for job in jobs or ():
        job_outcome = classify_conclusion(job.conclusion)
        # Only a job that ran can continue on an error. A red entry without steps may be a step's own check.
        is_unexcused = outcome in _GREEN_OUTCOMES and job_outcome is CheckOutcome.FAILED and not job.steps
        yield replace(
            result,
            key=make_check_key(job.name),
            name=job.name,
            outcome=job_outcome,
            page_path=f"runs/{job.id}",
            is_job=not is_unexcused,
            why_unstarted=why_unstarted if job_outcome in _RED_OUTCOMES else None,
        )


def _convert_check(check: ci.Check, workflow_path: str | None) -> CheckResult:
    """Convert a check run. It has a ``workflow_path`` if it is a job of a run that is known."""
    return CheckResult(
        key=make_check_key(check.name),
        name=check.name,
        outcome=classify_conclusion(check.conclusion),
        began=_to_instant_or_zero(check.started_at or check.completed_at),
        page_path=f"runs/{check.id}",
        is_job=workflow_path is not None,
        workflow_path=workflow_path or "",
        commit=check.head_sha,
    )


def _convert_status(status: ci.RestCommitStatus, commit: str) -> CheckResult:
    return CheckResult(
        key=make_check_key(status.context),
        name=status.context,
        outcome=classify_conclusion(status.state),
        began=to_instant(status.updated_at),
        page_path=f"commit/{commit}",
    )


def _to_instant_or_zero(time: datetime | None) -> Instant:
    return to_instant(time) if time else Instant(0)
