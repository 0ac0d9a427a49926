"""The table of the issues whose work was taken out of a runner's pull request. ``features/agents/runs`` writes it."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.shared_runs import SharedRunMember
from bot.state.model import State
from bot.state.tables import FeatureTable


class RemovedWork(Record):
    """The record that the branch of ``pull`` no longer has the work that a runner pushed for an issue."""

    pull: IssueId
    member: SharedRunMember | None = None
    """The place that the issue had in a shared run, and gets back with its work."""
    commits: tuple[str, ...] = ()
    """The commits of the branch that still name the issue."""
    is_released: bool = False
    """Whether a person has said that the issue is to be done again."""
    was_reopened: bool = False
    """Whether ecos has reopened the issue after the merge of ``pull`` closed it. It does so only once."""


REMOVED_WORK = FeatureTable("removed-work", IssueId, RemovedWork)


def is_work_removed(issue: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether the work on ``issue`` was taken out of ``pull``, which then does not finish it."""
    removed = REMOVED_WORK.of(state).get(issue)
    return removed is not None and removed.pull == pull


def list_removed_issues(pull: IssueId, state: State) -> list[IssueId]:
    """List the issues whose work was taken out of ``pull``."""
    return sorted(issue for issue, row in REMOVED_WORK.of(state).items() if row.pull == pull)
