"""Reads what failed on a commit, and why: checks, statuses, and the jobs of GitHub Actions with their logs.

Jobs are found through the workflow runs too, since a fine-grained token cannot read check runs.
"""

import asyncio
from collections.abc import Collection, Sequence
from copy import replace
from datetime import datetime
from typing import Any

from bot.basics.record import Record
from bot.github import ci
from bot.github.changes import ListEndpoint
from bot.github.evidence.job_log import extract_failed_step_lines
from bot.github.feedback import FeedbackReader
from bot.record.snapshots import RunKind

MAX_WORKFLOW_RUNS = 10
"""The greatest number of failed workflow runs of one commit whose jobs are listed."""
MAX_ANNOTATED_FAILURES = 20
"""The greatest number of checks and jobs of one commit whose annotations are read."""
MAX_JOB_LOGS = 5


# The shapes in ``ci.py`` have the fields that decide a result. These add the texts that explain it.


class DetailedAnnotation(ci.CheckAnnotation):
    path: str | None = None
    start_line: int | None = None
    annotation_level: str | None = None
    title: str | None = None
    raw_details: str | None = None


class _DetailedCheckOutput(ci.CheckOutput):
    text: str | None = None


class _DetailedCheck(ci.Check):
    output: _DetailedCheckOutput | None = None


class _WorkflowRun(ci.WorkflowRun):
    name: str | None = None
    html_url: str | None = None


class _DetailedStep(ci.WorkflowStep):
    started_at: datetime | None = None


class _DetailedJob(ci.WorkflowJob):
    steps: tuple[_DetailedStep, ...] | None = None
    html_url: str | None = None


class CiFailure(Record):
    """A check, job, workflow or commit status that failed.

    Its texts cannot be trusted: whoever can change a test chooses all of them.
    """

    kind: RunKind
    name: str | None
    url: str | None = None
    summary: str = ""
    """The description of the failure, in Markdown."""
    details_url: str | None = None
    check: int | None = None
    """The id of its check run, if it has one."""
    job: _DetailedJob | None = None
    cancelled: bool = False
    """Whether it was cancelled. In that case it counts as failed only if it ran out of time."""
    annotations: Sequence[DetailedAnnotation] = ()
    log: Sequence[str] = ()
    """The log lines of the step that failed."""

    @property
    def ran_out_of_time(self) -> bool:
        return any(ci.JOB_TIMEOUT_MESSAGE in (note.message or "") for note in self.annotations)


async def fetch_failures(github: FeedbackReader, commit: str, failed_runs: Collection[int]) -> list[CiFailure]:
    """Fetch the CI failures of ``commit``. ``failed_runs`` has the ids of workflow runs that are known to
    have failed.
    """
    checks, runs, statuses = await asyncio.gather(
        _fetch_list_as_shape(github, ci.build_check_runs_endpoint(commit), _DetailedCheck),
        _fetch_list_as_shape(github, ci.build_commit_workflow_runs_endpoint(commit), _WorkflowRun),
        github.fetch_list(ci.build_statuses_endpoint(commit)),
    )
    failures_by_run = await asyncio.gather(
        *(_fetch_failed_jobs(github, run, run.id in failed_runs) for run in _select_failed_workflow_runs(runs))
    )
    failures = _merge_checks_with_jobs(
        checks, [failure for run_failures in failures_by_run for failure in run_failures]
    )
    failures.sort(key=lambda failure: failure.cancelled)
    failures[:MAX_ANNOTATED_FAILURES] = await asyncio.gather(
        *(_add_annotations(github, failure) for failure in failures[:MAX_ANNOTATED_FAILURES])
    )
    failures = [failure for failure in failures if not failure.cancelled or failure.ran_out_of_time]
    failures = await _add_logs(github, failures)
    for status in statuses:
        if ci.IS_FAILURE_BY_CONCLUSION.get(status.state) and not ci.is_own_check(status.context):
            summary = status.description or ""
            failures.append(CiFailure(RunKind.STATUS, status.context, status.target_url, summary))
    return failures


async def _fetch_list_as_shape[T](github: FeedbackReader, listing: ListEndpoint[Any], shape: type[T]) -> list[T]:
    return await github.fetch_list(replace(listing, shape=shape))


def _may_have_failed(conclusion: str | None) -> bool:
    return conclusion == ci.CANCELLED or ci.IS_FAILURE_BY_CONCLUSION.get(conclusion or "", False)


def _select_failed_workflow_runs(runs: Sequence[_WorkflowRun]) -> list[_WorkflowRun]:
    """Choose the newest run of each workflow and event, if it may have failed."""
    oldest_first = sorted(runs, key=lambda run: run.id)
    newest = {(run.workflow_id, run.event): run for run in oldest_first}
    chosen = [run for run in newest.values() if _may_have_failed(run.conclusion)]
    return sorted(chosen, key=lambda run: run.conclusion == ci.CANCELLED)[:MAX_WORKFLOW_RUNS]


async def _fetch_failed_jobs(github: FeedbackReader, run: _WorkflowRun, known_as_failed: bool) -> list[CiFailure]:
    """Fetch the jobs of ``run`` that may have failed. If a failed run has no such job, the run itself is
    returned as the failure.
    """
    jobs = await _fetch_list_as_shape(github, ci.build_jobs_endpoint(run.id), _DetailedJob)
    jobs = [job for job in jobs if _may_have_failed(job.conclusion)]
    run_failed = known_as_failed or run.conclusion != ci.CANCELLED
    if run_failed and not jobs:
        return [CiFailure(RunKind.WORKFLOW, run.name, run.html_url)]
    # A failed job cancels the rest of its matrix. Those jobs count only if no job failed.
    cancelled_jobs_count_as_failed = run_failed and all(job.conclusion == ci.CANCELLED for job in jobs)
    return [
        CiFailure(
            RunKind.WORKFLOW,
            job.name,
            job.html_url,
            check=job.id,
            job=job,
            cancelled=job.conclusion == ci.CANCELLED and not cancelled_jobs_count_as_failed,
        )
        for job in jobs
        if not ci.is_own_job(job.name)
    ]


def _merge_checks_with_jobs(checks: Sequence[_DetailedCheck], run_failures: Sequence[CiFailure]) -> list[CiFailure]:
    """Return the checks that may have failed, each with its job, and then the rest of ``run_failures``."""
    jobs = {failure.check: failure for failure in run_failures if failure.check}
    failures = []
    for check in checks:
        is_own = ci.is_own_job(check.name) if check.run_id else ci.is_own_check(check.name)
        if is_own or not _may_have_failed(check.conclusion):
            continue
        failure = _convert_check_to_failure(check)
        if job_failure := jobs.pop(check.id, None):
            failure = replace(failure, job=job_failure.job, cancelled=job_failure.cancelled)
        failures.append(failure)
    names = {failure.name for failure in failures}
    workflows = [run for run in run_failures if run.check is None and run.name not in names]
    return [*failures, *jobs.values(), *workflows]


def _convert_check_to_failure(check: _DetailedCheck) -> CiFailure:
    output = check.output or _DetailedCheckOutput()
    parts = (output.title, output.summary, output.text)
    return CiFailure(
        RunKind.WORKFLOW if check.app and check.app.is_actions else RunKind.CHECK,
        check.name,
        check.html_url,
        summary="\n\n".join(part for part in parts if part and part != check.name),
        details_url=None if check.details_url == check.html_url else check.details_url,
        check=check.id,
        cancelled=check.conclusion == ci.CANCELLED,
    )


async def _add_annotations(github: FeedbackReader, failure: CiFailure) -> CiFailure:
    if failure.check is None:
        return failure
    annotations = await _fetch_list_as_shape(github, ci.build_annotations_endpoint(failure.check), DetailedAnnotation)
    return replace(failure, annotations=annotations)


async def _add_logs(github: FeedbackReader, failures: Sequence[CiFailure]) -> list[CiFailure]:
    """Add their logs to the failures of up to ``MAX_JOB_LOGS`` jobs that ran.

    The jobs of a matrix often fail alike, so one job for each different failed step is taken first.
    """
    first_jobs = dict[str | None, _DetailedJob]()
    other_jobs = list[_DetailedJob]()
    started_jobs = (failure.job for failure in failures if failure.job and failure.job.steps)
    for job in started_jobs:
        if first_jobs.setdefault(job.failed_step, job) is not job:
            other_jobs.append(job)
    jobs = [*first_jobs.values(), *other_jobs]
    if len(jobs) > MAX_JOB_LOGS:
        github.missing["job_logs"] = len(jobs) - MAX_JOB_LOGS
    logs = await asyncio.gather(*(_fetch_step_log(github, job) for job in jobs[:MAX_JOB_LOGS]))
    log_by_job_id = {job.id: log for job, log in zip(jobs, logs, strict=False)}
    return [
        replace(failure, log=log_by_job_id.get(failure.job.id, ())) if failure.job else failure for failure in failures
    ]


async def _fetch_step_log(github: FeedbackReader, job: _DetailedJob) -> list[str]:
    """Fetch the lines of the step in which ``job`` failed."""
    log = await github.fetch_log(job.id)
    starts = (step.started_at for step in job.steps or () if _may_have_failed(step.conclusion))
    return extract_failed_step_lines(log, next(starts, None))
