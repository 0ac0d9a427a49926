"""Says whose turn it is at a pull request that still has the work of a dropped issue."""

from bot.basics.vocabulary import Duration, IssueId, ItemState
from bot.features.agents.runs.turn import Turn, TurnCause
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues
from bot.state.feature_tables.drops import DROPS, DropStage, list_pending_drops
from bot.state.feature_tables.job_waits import find_untaken_job
from bot.state.feature_tables.repair_causes import find_issue_for_repair, find_pull_to_repair
from bot.state.feature_tables.shared_runs import has_state
from bot.work.status import WorkModel

TIME_TO_CLOSE_DROPPED = Duration(2 * 60_000)
"""How long ecos may take to close a dropped issue. Only then is its revert a job."""


def find_drop_turn(item: IssueId, pull: IssueId, work: WorkModel) -> Turn:
    """Return the turn at ``item``, which is ``pull`` or one of its remaining issues."""
    state = work.state
    repairing_issue = find_issue_for_repair(pull, state)
    is_repaired = repairing_issue and find_pull_to_repair(repairing_issue, state)
    pending = list_pending_drops(pull, state)
    cause = TurnCause.BLOCKED
    for issue in list_dropped_issues(pull, state):
        drop = DROPS.of(state).get(issue)
        if drop is None:
            return Turn(item, TurnCause.DROPPED_WORK, pull)
        if drop.stage is DropStage.CONFLICT and is_repaired:
            continue
        has_job = issue in pending and has_state(issue, ItemState.CLOSED, state)
        is_overdue = not has_job and work.now - drop.at >= TIME_TO_CLOSE_DROPPED
        is_stuck = drop.stage is DropStage.FAULT or (
            drop.stage is DropStage.CONFLICT and drop.head == state.head_commits.get(pull)
        )
        if is_overdue or is_stuck:
            return Turn(item, TurnCause.DROPPED_WORK, pull)
        cause = TurnCause.UNTAKEN_JOB if find_untaken_job(pull, state) else TurnCause.DROPPING
    return Turn(item, cause, pull)
