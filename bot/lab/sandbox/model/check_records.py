"""Checks, workflows and the merge queue as frozen records; ``store.py`` keeps them."""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, RepoId, UserId

CONCLUSIONS = (
    "success", "failure", "neutral", "cancelled", "skipped", "timed_out", "action_required",
)  # fmt: skip
"""How a check or a workflow can end."""
NEVER_STARTED, OUT_OF_TIME = "never_started", "out_of_time"
INVALID_FILE = "invalid_file"
CONTINUED_ON_ERROR = "continued_on_error"
ACCOUNT_LOCKED, NO_RUNNER = "account_locked", "no_runner"
JOB_ENDINGS = {
    NEVER_STARTED: "failure",
    ACCOUNT_LOCKED: "failure",
    NO_RUNNER: "cancelled",
    OUT_OF_TIME: "cancelled",
    INVALID_FILE: "failure",
    CONTINUED_ON_ERROR: "failure",
}
"""More ways for a workflow to end, each with the conclusion of its job."""
WHY_UNSTARTED = {
    NEVER_STARTED: (
        "The job was not started because recent account payments have failed or your spending limit "
        "needs to be increased. Please check the 'Billing & plans' section in your settings"
    ),
    ACCOUNT_LOCKED: "The job was not started because your account is locked due to a billing issue.",
    NO_RUNNER: "The job was not acquired by Runner of type hosted even after multiple attempts",
}
"""The endings of a job that has no steps and no log, each with its annotation."""
STATES = ("error", "failure", "pending", "success")
"""Those of a commit status."""


class Annotation(Record):
    """A remark of a check on lines of a file. The names are those of GitHub's API, here and below."""

    path: str
    start_line: int
    end_line: int
    annotation_level: str
    message: str
    title: str | None = None
    raw_details: str | None = None
    start_column: int | None = None
    end_column: int | None = None


class Output(Record):
    title: str | None = None
    summary: str | None = None
    text: str | None = None
    annotations: tuple[Annotation, ...] = ()


class Button(Record):
    """One of a check's ``actions``."""

    label: str
    description: str
    identifier: str


class CheckRun(Record):
    """``app``: the id of the App that owns it."""

    id: int
    repo: RepoId
    head_sha: str
    app: int
    name: str
    started_at: Instant
    status: str = "queued"
    conclusion: str | None = None
    completed_at: Instant | None = None
    details_url: str | None = None
    external_id: str = ""
    output: Output = Output()
    actions: tuple[Button, ...] = ()
    run: int | None = None
    """The id of the workflow run whose job it is."""
    continues_on_error: bool = False

    @property
    def run_conclusion(self) -> str | None:
        """The conclusion of the workflow run that this job decides."""
        return "success" if self.continues_on_error else self.conclusion


class CommitStatus(Record):
    id: int
    repo: RepoId
    sha: str
    context: str
    state: str
    description: str | None
    target_url: str | None
    by: UserId
    at: Instant

    def is_of(self, context: str) -> bool:
        return self.context.casefold() == context.casefold()


class Required(Record):
    """A check that must pass before a merge; ``app``: the only App whose check counts, if not any."""

    check: str
    app: int | None = None


class Queued(Record):
    """A pull request in the merge queue: its ``head``, and the ``group`` commit that was made from it on ``base``."""

    pull: IssueId
    head: str
    by: UserId
    base: str = ""
    group: str = ""
    given_up: bool = False


class WorkflowRun(Record):
    """A run of GitHub Actions that one job decides. ``number`` counts the runs of one workflow.

    ``jobs``: the id of the job in each attempt, oldest first. A job has the id and the state of its check run.
    """

    id: int
    repo: RepoId
    name: str
    head_sha: str
    event: str
    by: UserId
    at: Instant
    number: int
    jobs: tuple[int, ...]
    other_jobs: tuple[int, ...] = ()
    """The jobs beside that one, as in a matrix. They are not run again."""
    is_invalid: bool = False
    """Whether its file is invalid. GitHub then shows no job and no check, and names the run after the file."""
