"""Says whose turn it is at an open pull request."""

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.head_tests.result import is_result_pending
from bot.features.agents.runs.turn import TurnCause
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues
from bot.state.feature_tables.ci_runs import (
    CheckFailureCause,
    blame_failure,
    list_awaited_runs,
    list_failed_head_runs,
)
from bot.state.feature_tables.job_waits import find_untaken_job
from bot.state.feature_tables.merges import find_request_to_show
from bot.state.feature_tables.pull_tests import find_pin_obstacle
from bot.state.feature_tables.repair_causes import (
    find_issue_for_repair,
    is_repair_given_up,
    list_open_repair_requests,
    list_repair_causes,
)
from bot.state.feature_tables.repairs import get_repair_state, is_agent_pull, is_push_allowed
from bot.state.model import State
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel


def find_pull_cause(pull: IssueId, work: WorkModel) -> TurnCause:
    """Return the cause of the turn at the open ``pull``. It is ``BLOCKED`` while it waits for an agent's repair.

    A draft waits for a review if an agent or a bot made it, since agents hand in their work as drafts.
    """
    state = work.state
    snapshot = state.items[pull]
    if is_agent_pull(pull, state) and list_dropped_issues(pull, state):
        return TurnCause.DROPPED_WORK
    if merge := find_request_to_show(pull, state):
        _, requested = merge
        if find_pin_obstacle(pull, state.head_commits.get(pull, ""), state):
            return TurnCause.PIN
        if not requested.has_stopped:
            return TurnCause.UNTAKEN_JOB if find_untaken_job(pull, state) else TurnCause.MERGING
        if not (requested.is_fixed or list_repair_causes(pull, state)):
            return TurnCause.MERGE_STOPPED
    if is_repair_given_up(pull, state):
        return TurnCause.UNREPAIRED
    if is_push_allowed(pull, state):
        return TurnCause.BLOCKED
    if is_agent_pull(pull, state):
        if list_repair_causes(pull, state):
            has_issue = find_issue_for_repair(pull, state) is not None
            return TurnCause.BLOCKED if has_issue else TurnCause.UNFINISHED_PULL
        if _is_waiting_for_ci(pull, state):
            return TurnCause.CI
    elif snapshot.draft and not snapshot.author.bot:
        return TurnCause.UNFINISHED_PULL
    has_change_request = any(request.reviewer for request in list_open_repair_requests(pull, state))
    if has_change_request or work.get_status(pull) is WorkStatus.ON_HOLD:
        return TurnCause.UNFINISHED_PULL
    is_pending = (
        list_awaited_runs(pull, state, work.now) if is_agent_pull(pull, state) else is_result_pending(pull, state)
    )
    return TurnCause.CHECKS_PENDING if is_pending else TurnCause.REVIEW


def _is_waiting_for_ci(pull: IssueId, state: State) -> bool:
    """Return whether a check of ``pull`` did not start, failed because of the base, or is to run again."""
    if get_repair_state(pull, state).withheld_question:
        return True
    blames = {blame_failure(run) for run in list_failed_head_runs(pull, state)}
    return bool(blames - {CheckFailureCause.WORK, CheckFailureCause.DEPENDENCY_UNMERGED})
