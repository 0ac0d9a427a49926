"""The table of the jobs that hold up a pull request, and that no runner takes. ``features/agents/runs`` writes it."""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeCause, MergeRequest, find_merge_request
from bot.state.model import State
from bot.state.tables import FeatureTable

WAITS_FOR_OTHER_PULLS = (MergeCause.TURN, MergeCause.DEPENDENT_PENDING, MergeCause.QUEUED)


class JobObstacle(StrEnum):
    """Why a runner may not take a job. A later value means that less is missing."""

    NO_RUNNER = "no-runner"
    """The runner is not there for such a job."""
    NOT_GRANTED = "not-granted"
    REPOSITORIES = "repositories"
    WRAPPER = "wrapper"
    COMMANDS = "commands"
    NOT_ALLOWED = "not-allowed"
    """The runner does not work for somebody whose request or commits are behind the job."""
    FAULTS = "faults"
    """The runner may take the job, but each of its tries ends with a fault."""


class JobWait(Record):
    """Says that a job of ``profile`` has found no runner."""

    kind: str
    profile: str
    since: Instant
    """When the job was asked for, which tells it from an earlier one."""
    obstacle: JobObstacle | None
    """What the closest runner lacks, or None if one has come since."""
    closest: str = ""
    """The agent of that runner, if it works in the pull request's repository, whose readers may know it then."""

    def is_for_same_job(self, other: JobWait) -> bool:
        return (self.kind, self.since) == (other.kind, other.since)


JOB_WAITS = FeatureTable("job-waits", IssueId, JobWait)
"""The wait of each pull request's next job, until that job has ended."""
TOLD_REQUESTS = FeatureTable("job-waits-told", IssueId, Instant)
"""For each thread, the time of its last request to merge or drop that was told of a wait."""


def find_untaken_job(pull: IssueId, state: State) -> JobWait | None:
    """Return the wait of the job on ``pull`` that no runner can take now, if there is one."""
    wait = JOB_WAITS.of(state).get(pull)
    if wait is None or wait.obstacle is None:
        return None
    merge = find_merge_request(pull, state)
    is_asked_again = merge is not None and merge[1] in merge[0].waiting_pulls and merge[0].at != wait.since
    return None if is_asked_again else wait


def add_pulls_held_behind(held: set[IssueId], state: State) -> set[IssueId]:
    """Return ``held`` with the pull requests whose requested merges wait for one of them, directly or not."""
    awaited_by_pull = {
        requested.pull: requested.note.items
        for request in MERGE_REQUESTS.of(state).values()
        for requested in request.waiting_pulls
        if requested.note and requested.note.cause in WAITS_FOR_OTHER_PULLS
    }
    while behind := {pull for pull, awaited in awaited_by_pull.items() if held.intersection(awaited)} - held:
        held = held | behind
    return held


def list_pulls_without_runner(state: State) -> set[IssueId]:
    """List the pull requests that go on only once a runner takes their job, or that of one which they wait for."""
    return add_pulls_held_behind({pull for pull in JOB_WAITS.of(state) if find_untaken_job(pull, state)}, state)


def is_waiting_only_for_runner(request: MergeRequest, state: State) -> bool:
    waiting = {requested.pull for requested in request.waiting_pulls}
    return bool(waiting) and waiting <= list_pulls_without_runner(state)
