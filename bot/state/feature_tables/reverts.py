"""The table of the issues that revert merged work. ``features/agents/split`` and ``reverts`` write it."""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.record.reverts import RevertTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.model import State
from bot.state.tables import FeatureTable


class RevertIssue(Record):
    """What an issue reverts, and who has asked for that."""

    task: RevertTask
    by: Actor
    is_merged: bool = False
    """Whether ecos has decided on its merge. Only ``is_reverted`` says whether a pull request is reverted."""


REVERT_ISSUES = FeatureTable("revert-issues", IssueId, RevertIssue, whole=True)
RESTORED_ISSUES = FeatureTable("restored-issues", IssueId, Instant)
"""When the reverted work of each closed issue has last come back. ``features/agents/runs/drops`` writes it."""


def find_revert_task(issue: IssueId, state: State) -> RevertTask | None:
    """Return what ``issue`` reverts, whether a script or an agent does that."""
    row = REVERT_ISSUES.of(state).get(issue)
    return row.task if row else None


def is_restoring_task(task: RevertTask, state: State) -> bool:
    """Return whether ``task`` brings work back, since it undoes a revert which did not."""
    undone = filter(None, (find_revert_task(issue, state) for issue in task.issues))
    return any(not is_restoring_task(earlier, state) for earlier in undone)


def is_revert_plan(plan: IssueId, state: State) -> bool:
    """Return whether ``ecos revert`` has opened ``plan``."""
    batches = filter(None, map(BATCH_ISSUES.of(state).get, REVERT_ISSUES.of(state)))
    return any(batch.plan == plan for batch in batches)


def has_title_of_revert(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is the plan or a pull request of ``ecos revert``, and so is named after the work."""
    reverts = REVERT_ISSUES.of(state)
    return is_revert_plan(item, state) or any(issue in reverts for issue in list_issues_closed_by(item, state))


def is_restored(issue: IssueId, state: State) -> bool:
    """Return whether the reverted work of ``issue`` has come back, and nobody has closed or reopened it since."""
    restored_at = RESTORED_ISSUES.of(state).get(issue)
    return restored_at is not None and state.in_state_since.get(issue, 0) <= restored_at
