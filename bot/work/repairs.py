"""Decides whether an agent takes the repair of a pull request. The selection of work and each promise of it ask here.

Only what lasts until a person acts is considered. The limits and faults of one runner are left to the turns.
"""

from bot.basics.vocabulary import IssueId, ItemState
from bot.record.reverts import REVERT_PROFILE
from bot.state.feature_tables.approvals import needs_approval
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    BUDGET_EXHAUSTED_NEEDS,
    InterventionReason,
    find_intervention_reason,
)
from bot.state.feature_tables.claims import TERMINAL_HOLDER, find_closing_items
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_causes import MAX_FAILED_REPAIRS, find_issue_for_repair
from bot.state.feature_tables.repairs import (
    get_repair_state,
    is_agent_pull,
    is_push_allowed,
    is_repair_running,
    is_taken_by_person,
)
from bot.state.feature_tables.run_requests import RUN_REQUESTS, find_script, is_meant_for_runner
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.reasons import STATUS_BY_REASON, TAKEN_STATUSES, ReasonKind, StatusReason, WorkStatus
from bot.work.status import WorkModel, is_open_issue_in_served_repo


def find_issue_open_to_repair(pull: IssueId, work: WorkModel) -> IssueId | None:
    """Return the issue by which a repair of ``pull`` can be claimed as soon as one is needed, or None."""
    state = work.state
    if not (is_agent_pull(pull, state) or is_push_allowed(pull, state)):
        return None
    issue = find_issue_for_repair(pull, state)
    if issue is None or not work.sees(issue.repo) or get_repair_state(pull, state).attempts >= MAX_FAILED_REPAIRS:
        return None
    is_free = work.get_status(issue) is WorkStatus.IN_REVIEW and not is_taken_by_person(issue, state)
    return issue if is_free and not work.find_plan_hold(issue) else None


def will_be_repaired(pull: IssueId, work: WorkModel) -> bool:
    """Return whether an agent or a script repairs ``pull`` now, or will do so unasked if it needs that."""
    if is_repair_running(pull, work.state):
        return True
    issue = find_issue_open_to_repair(pull, work)
    return issue is not None and _may_agent_take(issue, pull, work.state)


def would_request_start_repair(pull: IssueId, work: WorkModel) -> bool:
    """Return whether an agent or a script would begin, once ecos has accepted a request to repair ``pull``."""
    state = work.state
    issue = find_issue_for_repair(pull, state)
    if issue is None or not work.sees(issue.repo) or is_taken_by_person(issue, state) or work.find_plan_hold(issue):
        return False
    if issue != pull and find_intervention_reason(issue, state) in BUDGET_EXHAUSTED_NEEDS:
        return False
    # A script does not read the request, so it would end with the same question.
    if ignores_feedback(issue, state) and find_open_question(issue, state):
        return False
    reasons = work.explain_status(issue).reasons
    lasting = (reason for reason in reasons if issue.repo != pull.repo or not _is_lifted_by_request(reason))
    is_held = any(STATUS_BY_REASON[reason.why] not in TAKEN_STATUSES for reason in lasting)
    return not is_held and (issue == pull or _may_agent_take(issue, pull, state))


def takes_early_feedback(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is an open issue without a pull request, on which a runner's agent works or will work."""
    if not is_open_issue_in_served_repo(item, state) or find_script(item, state) or is_taken_by_person(item, state):
        return False
    if any(
        pull.repo == item.repo and has_state(pull, ItemState.OPEN, state) for pull in find_closing_items(item, state)
    ):
        return False
    return item in AGENT_RUNS.of(state) or item in RUN_REQUESTS.of(state)


def has_revert_failed(issue: IssueId, state: State) -> bool:
    """Return whether ecos has given up the revert ``issue``, so that a repair helps and an answer does not."""
    has_failed = find_intervention_reason(issue, state) in (InterventionReason.ATTEMPTS, InterventionReason.REPAIRS)
    return has_failed and find_script(issue, state) == REVERT_PROFILE


def is_by_script(pull: IssueId, state: State) -> bool:
    """Return whether a repair of ``pull`` that no person has asked for only runs a script again."""
    issue = find_issue_for_repair(pull, state)
    return issue is not None and bool(find_script(issue, state))


def ignores_feedback(item: IssueId, state: State) -> bool:
    """Return whether feedback on an issue or pull request only runs a script. A revert's goes to agents."""
    issues = filter(None, (item, find_issue_for_repair(item, state)))
    return any(find_script(issue, state) not in ("", REVERT_PROFILE) for issue in issues)


def _is_lifted_by_request(reason: StatusReason) -> bool:
    if reason.why is ReasonKind.STOPPED:
        return not reason.items  # The stop of a plan stays.
    return reason.why in (ReasonKind.QUESTION, ReasonKind.DROP_PROPOSED, ReasonKind.GIVEN_BACK)


def _may_agent_take(issue: IssueId, pull: IssueId, state: State) -> bool:
    if get_repair_state(pull, state).maker == TERMINAL_HOLDER.agent or needs_approval(issue, state):
        return False
    # An agent that connects by itself needs a label only if the policy names one.
    needs_label = state.policy.agent_rules.label or issue in AGENT_RUNS.of(state)
    return not needs_label or is_meant_for_runner(issue, "", state)
