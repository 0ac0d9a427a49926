"""The newest results of CI, and whose fault a failure is. ``features/ci`` writes the table."""

from enum import Enum, auto

from bot.record.kind import Fact, kind
from bot.record.snapshots import RunKind, RunSnapshot
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import FOREVER, IssueId, RepoId

RUNS = FeatureTable("runs", IssueId, tuple[RunSnapshot, ...])
"""Pull request → the newest run of each workflow, check and status on its newest commit, sorted.

The number 0, which no item has, stands for the repository. It holds the newest runs on the default branch, and recent
ones on other commits, since the webhook about their pull request may come later.
"""


class Blame(Enum):
    """Why a check of a pull request failed."""

    WORK = auto()
    """As far as ecos knows, because of the pull request's own change."""
    NOT_STARTED = auto()
    BASE_FAILS = auto()
    BASE_FIXED = auto()
    """It failed on the base too, which has a newer commit that does not."""
    BASE_PASSED = auto()
    """It failed on the base too, and has passed there since on the same commit."""
    DEPENDENCY_UNMERGED = auto()
    """It was built on a pull request of its joint run that CI cannot see yet."""
    DEPENDENCY_MERGED = auto()
    """It began before that pull request was merged."""


@kind("run-observed")
class RunObserved(Fact):
    """``run`` is the newest of its workflow at ``item``: a pull request or, with the number 0, a repository."""

    item: IssueId
    run: RunSnapshot


def home(repo: RepoId) -> IssueId:
    return IssueId(repo, 0)


def failing(state: State, item: IssueId) -> tuple[RunSnapshot, ...]:
    """The newest runs that failed: of a pull request, or on the default branch of a repository (number 0)."""
    known = RUNS.of(state).get(item, ())
    return tuple(one for one in known if one.failed and (item.number or one.on_default))


def head_runs(pull: IssueId, state: State) -> list[RunSnapshot]:
    """Return the results on the newest commit of ``pull``, without ecos's own."""
    head = state.heads.get(pull)
    runs = RUNS.of(state).get(pull, ())
    return [run for run in runs if run.commit == head and run.kind is not RunKind.GATE]


def failed_runs(pull: IssueId, state: State) -> list[RunSnapshot]:
    """Return the failures on the newest commit of ``pull``, whoever is to blame."""
    return [run for run in head_runs(pull, state) if run.failed]


def is_green(pull: IssueId, state: State) -> bool:
    """Whether the newest commit of ``pull`` has results, and all passed. Checks that still run are not known."""
    return bool(head_runs(pull, state)) and not failed_runs(pull, state)


def needs_person_to_rerun(run: RunSnapshot) -> bool:
    """Whether ecos cannot start ``run`` again: it lacks the right, or it is no workflow of GitHub Actions."""
    return run.rerun_refused or run.kind is not RunKind.WORKFLOW


def blame_failure(run: RunSnapshot) -> Blame:
    """Decide why the failed ``run`` of a pull request failed. No other code decides that."""
    if not run.started:
        return Blame.NOT_STARTED
    if run.basis == FOREVER:
        return Blame.DEPENDENCY_UNMERGED
    if run.basis and (run.began or run.at) <= run.basis:
        return Blame.DEPENDENCY_MERGED
    failure = run.base_failure
    fix = run.base_fix
    if failure is None:
        return Blame.WORK
    if fix is None:
        return Blame.BASE_FAILS
    ended_before_fix = run.at <= fix.at
    if fix.commit == failure.commit:
        return Blame.BASE_PASSED if ended_before_fix else Blame.WORK
    # Ids grow with the start of a run. Each attempt of a run tests the base as it was at that start.
    began_before_fix = run.id < fix.id
    return Blame.BASE_FIXED if began_before_fix or run.at < fix.at else Blame.WORK
