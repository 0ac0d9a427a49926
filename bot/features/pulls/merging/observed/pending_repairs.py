"""Finds the repair that a merge would cut short, and the item at which a person can call it off. Pure."""

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_open_repair_requests
from bot.state.feature_tables.repairs import (
    RepairReason,
    get_repair_state,
    is_agent_pull,
    is_push_allowed,
    is_repair_running,
)
from bot.state.model import State
from bot.work.plan_feedback import list_plan_feedback_above
from bot.work.stops import has_own_stop


def find_item_with_pending_repair(pull: IssueId, state: State) -> IssueId | None:
    """Return the item whose ``/ecos stop`` would call off a repair of ``pull`` that waits or runs, or None."""
    items = [plan for plan, feedback in list_plan_feedback_above([pull], state) if feedback.is_with_planner]
    is_pending = _is_agent_repairing(pull, state) or _has_person_asked_for_repair(pull, state)
    if is_pending and (issue := find_issue_for_repair(pull, state)):
        items.append(issue)
    return next((item for item in items if not has_own_stop(item, state)), None)


def _is_agent_repairing(pull: IssueId, state: State) -> bool:
    """Return whether a repair runs that does more than test again, which the merge does by itself."""
    causes = get_repair_state(pull, state).handed
    is_for_change = any(not cause.startswith(RepairReason.DEPENDENCY_CHANGED) for cause in causes)
    return is_for_change and is_repair_running(pull, state)


def _has_person_asked_for_repair(pull: IssueId, state: State) -> bool:
    # A review of a person's pull request starts no agent. A failed check or a conflict has a guard of its own.
    return (is_agent_pull(pull, state) or is_push_allowed(pull, state)) and any(
        request.is_by_person for request in list_open_repair_requests(pull, state)
    )
