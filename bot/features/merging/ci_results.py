"""Reads all CI results of a commit from GitHub, since the state lacks those that are still running."""

from datetime import datetime

from bot.features.merging.remote_repository import RemoteRepository
from bot.frozen import dataclass
from bot.github import ci
from bot.github.objects import to_instant
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.vocabulary import Instant

RECENT_PULLS_TO_SAMPLE = 5
"""The number of other pull requests that ecos looks at to learn whether a repository has checks."""
_PASSED_CONCLUSIONS = ("success", "neutral")
_DEPENDENCY_GATES = ("ecos", DEPENDENCIES_CHECK_NAME)
_RUNNING_CONCLUSIONS = (None, "pending")


@dataclass(frozen=True, slots=True)
class CiResult:
    """The result of one workflow run, check run or commit status."""

    name: str
    end: str | None
    """GitHub's word for how it ended, such as "success"."""
    began: Instant

    @property
    def is_running(self) -> bool:
        return self.end in _RUNNING_CONCLUSIONS

    @property
    def has_passed(self) -> bool:
        return self.end in _PASSED_CONCLUSIONS


@dataclass(frozen=True, slots=True)
class CiResults:
    """All CI results of one commit, except those that were skipped."""

    checks: tuple[CiResult, ...]
    gates: tuple[CiResult, ...]
    """The results of ecos's own checks."""
    is_whole: bool
    """Whether ecos may read each kind of result."""


async def fetch_ci_results(commit: str, remote: RemoteRepository) -> CiResults:
    """Fetch the workflow runs, check runs and statuses of ``commit``. Raises Outage."""
    runs = await remote.fetch_list(ci.build_commit_workflow_runs_endpoint(commit))
    checks = await remote.fetch_list(ci.build_check_runs_endpoint(commit))
    statuses = await remote.fetch_list(ci.build_statuses_endpoint(commit))
    # Each job is also a check run, so most commits need no request for jobs.
    may_have_own_job = checks is None or any(
        check.app and check.app.is_actions and ci.is_own_job(check.name) for check in checks
    )
    results: list[CiResult] = []
    for run in _list_newest_runs(runs or []):
        needs_jobs = may_have_own_job and run.conclusion and not ci.is_own_check(run.name or "")
        jobs = await remote.fetch_list(ci.build_jobs_endpoint(run.id)) if needs_jobs else None
        results += _list_run_results(run, jobs or [])
    for check in checks or ():
        is_job_of_run = bool(runs and check.app and check.app.is_actions)
        if not is_job_of_run:
            results.append(
                CiResult(check.name, check.conclusion, _to_instant_or_zero(check.started_at))
            )
    results += (
        CiResult(status.context, status.state, to_instant(status.updated_at))
        for status in statuses or ()
    )
    results = [result for result in results if result.end != ci.SKIPPED]
    return CiResults(
        checks=tuple(result for result in results if _counts_as_check(result)),
        gates=tuple(result for result in results if not _counts_as_check(result)),
        is_whole=checks is not None and statuses is not None,
    )


def _counts_as_check(result: CiResult) -> bool:
    """Return whether ``result`` is a check that must pass before a merge, and not one of ecos's own gates.

    ecos's own checks test no code, and dependencies are judged afresh. But a check that refused a
    configuration counts.
    """
    if not ci.is_own_check(result.name):
        return True
    return not result.has_passed and result.name not in _DEPENDENCY_GATES


async def do_recent_pulls_have_checks(number: int, remote: RemoteRepository) -> bool:
    """Tell whether a recent pull request other than ``number`` had checks. Raises Outage."""
    for pull in await remote.fetch_recent_pulls(RECENT_PULLS_TO_SAMPLE + 1):
        if pull.number == number or pull.head is None:
            continue
        if (await fetch_ci_results(pull.head.sha, remote)).checks:
            return True
    return False


def _list_newest_runs(runs: list[ci.WorkflowRun]) -> list[ci.WorkflowRun]:
    """List the newest run of each workflow and event, ignoring skipped runs.

    The earlier runs do not count, since the newest one has often cancelled them.
    """
    not_skipped = (run for run in runs if run.conclusion != ci.SKIPPED)
    oldest_first = sorted(not_skipped, key=lambda run: run.run_number)
    newest = {(run.workflow_id, run.event): run for run in oldest_first}
    return list(newest.values())


def _list_run_results(run: ci.WorkflowRun, jobs: list[ci.WorkflowJob]) -> list[CiResult]:
    """List the result of ``run``, and separately those of its ``jobs`` that are ecos's Action."""
    began = _to_instant_or_zero(run.run_started_at or run.updated_at)
    own_results = [
        CiResult(job.name, job.conclusion, began) for job in jobs if ci.is_own_job(job.name)
    ]
    may_be_untested = run.conclusion != ci.SUCCESS and ci.may_be_untested(jobs)
    conclusion = None if may_be_untested else ci.conclude_without_own_jobs(jobs)
    return [CiResult(run.name or "", conclusion or run.conclusion, began), *own_results]


def _to_instant_or_zero(time: datetime | None) -> Instant:
    return to_instant(time) if time else Instant(0)
