"""The newest results of CI. ``features/rollup`` writes the table."""

from bot.record.kind import Fact, kind
from bot.record.snapshots import RunSnapshot
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import IssueId, RepoId

RUNS = FeatureTable("runs", IssueId, tuple[RunSnapshot, ...])
"""Pull request → the newest run of each workflow, check and status on its newest commit, sorted.

The number 0, which no item has, stands for the repository. It holds the newest runs on the default branch, and recent
ones on other commits, since the webhook about their pull request may come later.
"""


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
