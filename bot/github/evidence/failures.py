"""Reads what failed on a commit, and why: checks, statuses, and the jobs of GitHub Actions with their logs.

Jobs are found through the workflow runs too, since a fine-grained token cannot read check runs.
"""

import asyncio
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any, TypeVar

from bot.github import ci
from bot.github.changes import ChangeList
from bot.github.evidence.job_log import find_failed_step
from bot.github.feedback import FeedbackReader
from bot.record.snapshots import RunKind

T = TypeVar("T")
MOST_RUNS = 10
"""Failed workflow runs of one commit whose jobs are listed."""
MOST_ANNOTATED = 20
"""Checks and jobs of one commit whose annotations are read."""
MOST_LOGS = 5


# The shapes in ``ci.py`` have the fields that decide a result. These add the texts that explain it.


class Annotation(ci.Annotation):
    path: str | None = None
    start_line: int | None = None
    annotation_level: str | None = None
    title: str | None = None
    raw_details: str | None = None


class _Output(ci.Output):
    text: str | None = None


class _Check(ci.Check):
    output: _Output | None = None
    details_url: str | None = None


class _Run(ci.WorkflowRun):
    name: str | None = None
    html_url: str | None = None


class _Step(ci.Step):
    started_at: datetime | None = None


class _Job(ci.Job):
    steps: tuple[_Step, ...] = ()
    html_url: str | None = None


@dataclass(frozen=True, slots=True)
class Failure:
    """A check, job, workflow or status that failed. Whoever can change a test chooses all these words.

    ``check``: the id of its check run. ``summary`` is Markdown. ``log``: the lines of the step that failed.
    ``cancelled``: it has failed only if it ran out of time.
    """

    kind: RunKind
    name: str | None
    url: str | None = None
    summary: str = ""
    details_url: str | None = None
    check: int | None = None
    job: _Job | None = None
    cancelled: bool = False
    annotations: Sequence[Annotation] = ()
    log: Sequence[str] = ()

    @property
    def ran_out_of_time(self) -> bool:
        return any(ci.OUT_OF_TIME in (note.message or "") for note in self.annotations)


async def fetch_failures(
    github: FeedbackReader, commit: str, failed_runs: Collection[int]
) -> list[Failure]:
    """Fetch the failures of ``commit``. ``failed_runs``: workflow runs that are known to have failed."""
    checks, runs, statuses = await asyncio.gather(
        _fetch_as(github, ci.checks_of(commit), _Check),
        _fetch_as(github, ci.runs_of(commit), _Run),
        github.fetch_list(ci.statuses_of(commit)),
    )
    of_runs = await asyncio.gather(
        *(_fetch_jobs(github, run, run.id in failed_runs) for run in _choose_runs(runs))
    )
    failures = _merge(checks, [failure for of_run in of_runs for failure in of_run])
    failures.sort(key=lambda failure: failure.cancelled)
    failures[:MOST_ANNOTATED] = await asyncio.gather(
        *(_add_annotations(github, failure) for failure in failures[:MOST_ANNOTATED])
    )
    failures = [failure for failure in failures if not failure.cancelled or failure.ran_out_of_time]
    failures = await _add_logs(github, failures)
    for status in statuses:
        if ci.FAILED.get(status.state) and not ci.is_gate(status.context):
            summary = status.description or ""
            failures.append(Failure(RunKind.STATUS, status.context, status.target_url, summary))
    return failures


async def _fetch_as(github: FeedbackReader, listing: ChangeList[Any], shape: type[T]) -> list[T]:
    return await github.fetch_list(replace(listing, shape=shape))


def _may_have_failed(conclusion: str | None) -> bool:
    return conclusion == ci.CANCELLED or ci.FAILED.get(conclusion or "", False)


def _choose_runs(runs: Sequence[_Run]) -> list[_Run]:
    """Choose the newest run of each workflow and event, if it may have failed."""
    oldest_first = sorted(runs, key=lambda run: run.id)
    newest = {(run.workflow_id, run.event): run for run in oldest_first}
    chosen = [
        run
        for run in newest.values()
        if _may_have_failed(run.conclusion) and not ci.is_gate(run.name or "")
    ]
    return sorted(chosen, key=lambda run: run.conclusion == ci.CANCELLED)[:MOST_RUNS]


async def _fetch_jobs(github: FeedbackReader, run: _Run, known_as_failed: bool) -> list[Failure]:
    """Fetch the jobs of ``run`` that may have failed. A failed run without any stands for itself."""
    jobs = await _fetch_as(github, ci.jobs_of(run.id), _Job)
    jobs = [job for job in jobs if _may_have_failed(job.conclusion)]
    run_failed = known_as_failed or run.conclusion != ci.CANCELLED
    if run_failed and not jobs:
        return [Failure(RunKind.WORKFLOW, run.name, run.html_url)]
    # A failed job cancels the rest of its matrix. Those jobs count only if no job failed.
    all_count = run_failed and all(job.conclusion == ci.CANCELLED for job in jobs)
    return [
        Failure(
            RunKind.WORKFLOW,
            job.name,
            job.html_url,
            check=job.id,
            job=job,
            cancelled=job.conclusion == ci.CANCELLED and not all_count,
        )
        for job in jobs
        if not ci.is_gate(job.name)
    ]


def _merge(checks: Sequence[_Check], of_runs: Sequence[Failure]) -> list[Failure]:
    """Return the checks that may have failed, each with its job, and then the rest of ``of_runs``."""
    jobs = {failure.check: failure for failure in of_runs if failure.check}
    failures = []
    for check in checks:
        if not _may_have_failed(check.conclusion) or ci.is_gate(check.name):
            continue
        failure = _describe_check(check)
        if known := jobs.pop(check.id, None):
            failure = replace(failure, job=known.job, cancelled=known.cancelled)
        failures.append(failure)
    names = {failure.name for failure in failures}
    workflows = [run for run in of_runs if run.check is None and run.name not in names]
    return [*failures, *jobs.values(), *workflows]


def _describe_check(check: _Check) -> Failure:
    output = check.output or _Output()
    parts = (output.title, output.summary, output.text)
    return Failure(
        RunKind.WORKFLOW if check.app and check.app.is_actions else RunKind.CHECK,
        check.name,
        check.html_url,
        summary="\n\n".join(part for part in parts if part and part != check.name),
        details_url=None if check.details_url == check.html_url else check.details_url,
        check=check.id,
        cancelled=check.conclusion == ci.CANCELLED,
    )


async def _add_annotations(github: FeedbackReader, failure: Failure) -> Failure:
    if failure.check is None:
        return failure
    annotations = await _fetch_as(github, ci.annotations_of(failure.check), Annotation)
    return replace(failure, annotations=annotations)


async def _add_logs(github: FeedbackReader, failures: Sequence[Failure]) -> list[Failure]:
    """Add the logs of the first jobs that ran. A matrix often fails alike, so each failed step comes first once."""
    first_jobs = dict[str | None, _Job]()
    other_jobs = list[_Job]()
    started_jobs = (failure.job for failure in failures if failure.job and failure.job.steps)
    for job in started_jobs:
        if first_jobs.setdefault(job.failed_step, job) is not job:
            other_jobs.append(job)
    jobs = [*first_jobs.values(), *other_jobs]
    if len(jobs) > MOST_LOGS:
        github.missing["job_logs"] = len(jobs) - MOST_LOGS
    logs = await asyncio.gather(*(_fetch_step_log(github, job) for job in jobs[:MOST_LOGS]))
    log_of = {job.id: log for job, log in zip(jobs, logs, strict=False)}
    return [
        replace(failure, log=log_of.get(failure.job.id, ())) if failure.job else failure
        for failure in failures
    ]


async def _fetch_step_log(github: FeedbackReader, job: _Job) -> list[str]:
    """Fetch the lines of the step in which ``job`` failed."""
    log = await github.fetch_log(job.id)
    starts = (step.started_at for step in job.steps if _may_have_failed(step.conclusion))
    return find_failed_step(log, next(starts, None))
