"""Describes the requests for the check runs and commit statuses of any CI, and for the workflow runs and jobs
of GitHub Actions.

Like :mod:`bot.github.reader`, this module sends nothing.

https://docs.github.com/rest/checks/runs and https://docs.github.com/rest/commits/statuses
"""

import re
from collections.abc import Collection, Sequence
from datetime import datetime
from hashlib import sha256

from bot.basics.vocabulary import InstallationId, RepoName
from bot.github.changes import ListEndpoint
from bot.github.objects import GitHubShape, Id
from bot.github.port import Call
from bot.github.reader import build_repository_path
from bot.state.check_judge import OUTCOME_BY_CONCLUSION, CheckOutcome

IS_FAILURE_BY_CONCLUSION = {
    conclusion: outcome is CheckOutcome.FAILED
    for conclusion, outcome in OUTCOME_BY_CONCLUSION.items()
    if outcome in (CheckOutcome.PASSED, CheckOutcome.FAILED)
}
"""Maps a conclusion or a status's state to whether it means that the code failed.

Other values, such as ``cancelled`` or ``pending``, say nothing about the code, so the result before them
still counts.
"""
SUCCESS = "success"
SKIPPED = "skipped"
CANCELLED = "cancelled"
"""The conclusion of a cancelled run. A job of GitHub Actions that ran out of time has it too, and so has its
workflow run.
"""
JOB_TIMEOUT_MESSAGE = "exceeded the maximum execution time"
"""The words in the annotation of a job of GitHub Actions that ran out of time."""
_JOB_PAGE_PATTERN = re.compile(r"/actions/runs/([0-9]{1,19})/jobs?/([0-9]{1,19})$")


class CheckOutput(GitHubShape):
    title: str | None = None
    summary: str | None = None


class CiApp(GitHubShape):
    slug: str | None = None

    @property
    def is_actions(self) -> bool:
        return self.slug == "github-actions"


class Check(GitHubShape):
    """A check run of any CI in a REST answer."""

    id: Id
    name: str
    head_sha: str = ""
    conclusion: str | None = None
    started_at: datetime | None = None
    completed_at: datetime | None = None
    html_url: str | None = None
    output: CheckOutput | None = None
    app: CiApp | None = None
    details_url: str | None = None

    @property
    def run_id(self) -> int | None:
        """The id of the workflow run whose job this is, if it is one."""
        return find_run_of_job(self.id, self.app, self.details_url)


class RestCommitStatus(GitHubShape):
    """A commit status in a REST answer."""

    id: Id
    context: str
    state: str
    updated_at: datetime
    description: str | None = None
    target_url: str | None = None


class CombinedStatus(GitHubShape):
    sha: str
    statuses: tuple[RestCommitStatus, ...] = ()


class WorkflowRun(GitHubShape):
    """A run of a workflow of GitHub Actions."""

    id: Id
    workflow_id: Id
    run_number: Id
    head_sha: str
    updated_at: datetime
    run_attempt: Id = 1
    event: str = ""
    conclusion: str | None = None
    """How the run ended, or None until it has ended."""
    name: str | None = None
    run_started_at: datetime | None = None
    path: str = ""
    """The path of the workflow's file."""


class Workflow(GitHubShape):
    """A workflow of GitHub Actions."""

    state: str
    """``active``, ``deleted``, or a word that begins with ``disabled``."""
    path: str = ""
    """The path of its file."""

    @property
    def is_disabled(self) -> bool:
        """Whether no event starts it."""
        return self.state.startswith(("deleted", "disabled"))


class ActionsPermissions(GitHubShape):
    """Whether a repository runs GitHub Actions at all."""

    enabled: bool


class WorkflowStep(GitHubShape):
    name: str = ""
    conclusion: str | None = None


class WorkflowJob(GitHubShape):
    """A job of a workflow run.

    Its ``id`` is also that of its check run. A job that never started has no steps.
    """

    id: Id
    name: str = ""
    run_attempt: Id = 1
    conclusion: str | None = None
    steps: tuple[WorkflowStep, ...] | None = None

    @property
    def failed_step(self) -> str | None:
        """The name of the first step that failed or was cancelled."""
        for step in self.steps or ():
            if step.conclusion == CANCELLED or IS_FAILURE_BY_CONCLUSION.get(step.conclusion or ""):
                return step.name
        return None


class CheckAnnotation(GitHubShape):
    message: str | None = None
    annotation_level: str | None = None


COMPLETED_WORKFLOW_RUNS = ListEndpoint(
    "workflow runs", "actions/runs", WorkflowRun, (("status", "completed"),), "workflow_runs"
)
"""The list of a repository's workflow runs that have ended.

GitHub sorts it by the start of each run, so a slow or repeated run may be far down the list when it ends.
"""
WORKFLOWS = ListEndpoint("workflows", "actions/workflows", Workflow, within="workflows", size=100)


def is_own_check(name: str) -> bool:
    """Return whether a check run or status that is no job of a workflow is one that ecos writes."""
    return name.startswith("ecos / ")


def is_own_job(name: str) -> bool:
    """Return whether a job in somebody's workflow is that of ecos's Action. A job called ``ecos`` may be their test."""
    return name == "ecos / dependencies"


def are_only_own_jobs(names: Collection[str]) -> bool:
    """Return whether a workflow whose jobs have ``names`` runs ecos's Action and nothing else."""
    return bool(names) and all(map(is_own_job, names))


def find_run_of_job(check_id: int, app: CiApp | None, details_url: str | None) -> int | None:
    """Return the id of the workflow run that has a check run as its job, or ``None`` if that is no job.

    A check that a step publishes belongs to GitHub Actions too, but does not link to a job with its own id.
    """
    page = _JOB_PAGE_PATTERN.search(details_url or "") if app and app.is_actions else None
    return int(page[1]) if page and int(page[2]) == check_id else None


def conclude_run(conclusion: str | None, jobs: Sequence[WorkflowJob]) -> str | None:
    """Return the conclusion that counts for a workflow run with ``jobs``, to which GitHub gives ``conclusion``."""
    if conclusion is None or (conclusion != SUCCESS and _may_be_untested(jobs)):
        return conclusion
    return conclude_without_own_jobs(jobs) or conclusion


def _may_be_untested(jobs: Sequence[WorkflowJob]) -> bool:
    """Return whether a failed run skipped a job. GitHub skips a test that needs the Action's job when that fails."""
    return any(job.conclusion == SKIPPED for job in jobs)


def conclude_without_own_jobs(jobs: Sequence[WorkflowJob]) -> str | None:
    """Return the conclusion that a workflow run with ``jobs`` has if the jobs of ecos's Action do not count.

    Such a job fails for an open dependency, which says nothing about the code. The result is ``success`` if
    another job passed, and ``skipped`` if no other job ran. It is ``None`` if the run's own conclusion holds,
    because no job is ecos's, or because another job failed or was cancelled.
    """
    conclusions = [job.conclusion or "" for job in jobs if not is_own_job(job.name)]
    if len(conclusions) == len(jobs):
        return None
    if CANCELLED in conclusions or any(map(IS_FAILURE_BY_CONCLUSION.get, conclusions)):
        return None
    return SUCCESS if SUCCESS in conclusions else SKIPPED


def hash_name(group: str, name: str) -> int:
    """Make the number that stands for a name in the log, such as that of a check or of a job's step."""
    digest = sha256(f"{group}/{name.casefold()}".encode("utf-8", "replace")).digest()
    return int.from_bytes(digest[:6], "big")


def build_check_runs_endpoint(commit: str) -> ListEndpoint[Check]:
    """Describe the list that has the newest run of each check on ``commit``, which may also be the quoted
    name of a branch.
    """
    return ListEndpoint(
        name="check runs", path=f"commits/{commit}/check-runs", shape=Check, query=(), within="check_runs", size=100
    )


def build_statuses_endpoint(commit: str) -> ListEndpoint[RestCommitStatus]:
    """Describe the list that has the newest commit status of each context on ``commit``."""
    return ListEndpoint(
        name="commit statuses",
        path=f"commits/{commit}/status",
        shape=RestCommitStatus,
        query=(),
        within="statuses",
        size=100,
    )


def build_commit_workflow_runs_endpoint(commit: str) -> ListEndpoint[WorkflowRun]:
    """Describe the list of the workflow runs on ``commit``, including those that have not ended."""
    query = (("head_sha", commit),)
    return ListEndpoint(
        name="workflow runs", path="actions/runs", shape=WorkflowRun, query=query, within="workflow_runs", size=100
    )


def build_branch_workflow_runs_endpoint(branch: str) -> ListEndpoint[WorkflowRun]:
    """Describe the list of the workflow runs of ``branch`` that have ended. It is sorted by their start,
    newest first.
    """
    query = (("branch", branch), ("status", "completed"))
    return ListEndpoint(
        name="workflow runs", path="actions/runs", shape=WorkflowRun, query=query, within="workflow_runs", size=100
    )


def build_actions_permissions_call(installation: InstallationId, repo: RepoName) -> Call:
    """Build the request for whether ``repo`` runs GitHub Actions."""
    return Call(installation, "GET", f"{build_repository_path(repo)}/actions/permissions")


def build_jobs_endpoint(workflow_run_id: int) -> ListEndpoint[WorkflowJob]:
    """Describe the list of the jobs in the newest attempt of a workflow run."""
    return ListEndpoint(
        name="jobs", path=f"actions/runs/{workflow_run_id}/jobs", shape=WorkflowJob, query=(), within="jobs", size=100
    )


def build_annotations_endpoint(check_run_id: int) -> ListEndpoint[CheckAnnotation]:
    """Describe the list of the annotations of a check run."""
    return ListEndpoint("annotations", f"check-runs/{check_run_id}/annotations", CheckAnnotation, size=100)
