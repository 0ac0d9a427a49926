"""Check runs and commit statuses of any CI, and the runs and jobs of GitHub Actions.

Like :mod:`bot.github.reader`, it never sends.

https://docs.github.com/rest/checks/runs and https://docs.github.com/rest/commits/statuses
"""

from datetime import datetime
from hashlib import sha256

from bot.github.changes import ChangeList
from bot.github.objects import Id, Shape

FAILED = {
    "success": False,
    **dict.fromkeys(("failure", "error", "timed_out", "startup_failure"), True),
}
"""Other ends, such as ``cancelled`` or ``pending``, say nothing about the code: the result before them still counts."""
CANCELLED = "cancelled"
"""Also the end of a job of GitHub Actions that ran out of time, and of its workflow run."""
OUT_OF_TIME = "exceeded the maximum execution time"
"""In the annotation of such a job."""


class Output(Shape):
    title: str | None = None
    summary: str | None = None


class CiApp(Shape):
    slug: str | None = None

    @property
    def is_actions(self) -> bool:
        return self.slug == "github-actions"


class Check(Shape):
    id: Id
    name: str
    head_sha: str = ""
    conclusion: str | None = None
    started_at: datetime | None = None
    completed_at: datetime | None = None
    html_url: str | None = None
    output: Output | None = None
    app: CiApp | None = None


class Status(Shape):
    id: Id
    context: str
    state: str
    updated_at: datetime
    description: str | None = None
    target_url: str | None = None


class CombinedStatus(Shape):
    sha: str
    statuses: tuple[Status, ...] = ()


class WorkflowRun(Shape):
    """``conclusion`` is null until it has ended."""

    id: Id
    workflow_id: Id
    run_number: Id
    head_sha: str
    updated_at: datetime
    run_attempt: Id = 1
    event: str = ""
    conclusion: str | None = None
    name: str | None = None
    run_started_at: datetime | None = None


class Step(Shape):
    name: str = ""
    conclusion: str | None = None


class Job(Shape):
    """A job of a workflow run. Its ``id`` is also that of its check run. One that never started has no steps."""

    id: Id
    name: str = ""
    run_attempt: Id = 1
    conclusion: str | None = None
    steps: tuple[Step, ...] = ()

    @property
    def failed_step(self) -> str | None:
        """The name of the first step that failed or was cancelled."""
        for step in self.steps:
            if step.conclusion == CANCELLED or FAILED.get(step.conclusion or ""):
                return step.name
        return None


class Annotation(Shape):
    message: str | None = None


ENDED_RUNS = ChangeList(
    "workflow runs", "actions/runs", WorkflowRun, (("status", "completed"),), "workflow_runs"
)
"""GitHub sorts it by the start of each run, so a slow or repeated one may be far down when it ends."""


def is_gate(name: str) -> bool:
    """Whether a check, status or workflow is ecos's own, as ``ecos / dependencies`` and the workflow ``ecos`` are."""
    return name.partition(" / ")[0] == "ecos"


def hash_name(group: str, name: str) -> int:
    """Make the number that stands for a name in the log, such as that of a check or of a job's step."""
    digest = sha256(f"{group}/{name.casefold()}".encode("utf-8", "replace")).digest()
    return int.from_bytes(digest[:6], "big")


def checks_of(commit: str) -> ChangeList[Check]:
    """The newest run of each check. ``commit`` may be the quoted name of a branch."""
    return ChangeList(
        name="check runs",
        path=f"commits/{commit}/check-runs",
        shape=Check,
        query=(),
        within="check_runs",
        size=100,
    )


def statuses_of(commit: str) -> ChangeList[Status]:
    """The newest status of each context."""
    return ChangeList(
        name="commit statuses",
        path=f"commits/{commit}/status",
        shape=Status,
        query=(),
        within="statuses",
        size=100,
    )


def runs_of(commit: str) -> ChangeList[WorkflowRun]:
    """The workflow runs on a commit, also those that have not ended."""
    query = (("head_sha", commit),)
    return ChangeList(
        name="workflow runs",
        path="actions/runs",
        shape=WorkflowRun,
        query=query,
        within="workflow_runs",
        size=100,
    )


def runs_on_branch(branch: str) -> ChangeList[WorkflowRun]:
    """The workflow runs of a branch that have ended, by their start, newest first."""
    query = (("branch", branch), ("status", "completed"))
    return ChangeList(
        name="workflow runs",
        path="actions/runs",
        shape=WorkflowRun,
        query=query,
        within="workflow_runs",
        size=100,
    )


def jobs_of(run: int) -> ChangeList[Job]:
    """The jobs of a workflow run's newest attempt."""
    return ChangeList(
        name="jobs", path=f"actions/runs/{run}/jobs", shape=Job, query=(), within="jobs", size=100
    )


def annotations_of(check: int) -> ChangeList[Annotation]:
    return ChangeList("annotations", f"check-runs/{check}/annotations", Annotation, size=100)
