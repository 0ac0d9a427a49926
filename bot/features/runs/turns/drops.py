"""Says whose turn it is at a pull request that still has the work of a dropped issue."""

from bot.features.merging.dropped_work import list_dropped_issues
from bot.features.runs.turn import Turn, TurnCause
from bot.features.runs.turns.live_facts import LiveFacts
from bot.state.feature_tables.drops import DROPS, DropStage, list_pending_drops
from bot.state.feature_tables.repairs import find_issue_for_repair, find_pull_to_repair
from bot.vocabulary import Duration, IssueId
from bot.work.status import WorkModel

TIME_TO_DROP = Duration(2 * 60_000)
"""How long ``ecos drop`` or ``ecos up`` may take for a drop, while no runner is connected."""
MAX_TIME_TO_DROP = Duration(30 * 60_000)
"""How long a connected runner may take. One of an earlier release never does it."""


def find_drop_turn(item: IssueId, pull: IssueId, work: WorkModel, live: LiveFacts) -> Turn:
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
        has_runner = issue in pending and any(
            runner.profile == drop.profile and runner.works_in(pull.repo) for runner in live.runners
        )
        is_overdue = work.now - drop.at >= (MAX_TIME_TO_DROP if has_runner else TIME_TO_DROP)
        is_stuck = drop.stage is DropStage.FAULT or (
            drop.stage is DropStage.CONFLICT and drop.head == state.head_commits.get(pull)
        )
        if is_overdue or is_stuck:
            return Turn(item, TurnCause.DROPPED_WORK, pull)
        cause = TurnCause.DROPPING
    return Turn(item, cause, pull)
