"""Decides from the table of repairs which pull requests need repair, why, and for which issue."""

from sys import maxsize
from typing import NamedTuple

from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState
from bot.record.clients import FEEDBACK_REASONS, AgentAttemptEnding
from bot.record.snapshots import RunSnapshot
from bot.state.feature_tables.attempts import AGENT_RUNS, find_intervention_reason
from bot.state.feature_tables.ci_runs import CheckFailureCause, blame_failure, list_failed_head_runs
from bot.state.feature_tables.claims import (
    CLAIMS,
    find_closing_items,
    list_issues_closed_by,
)
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.pull_tests import may_fail_for_old_pins
from bot.state.feature_tables.repairs import (
    RepairReason,
    Request,
    get_repair_state,
    is_agent_pull,
    is_persons_pull,
    is_push_allowed,
)
from bot.state.feature_tables.shared_runs import (
    SHARED_RUN_MEMBERS,
    find_joined_pull,
    list_pull_members,
    may_need_unmerged_work,
)
from bot.state.model import State

MAX_FAILED_REPAIRS = 3
"""After this many failed repairs, a pull request waits until a person asks for another repair."""


class RepairCause(NamedTuple):
    """One reason why a pull request needs repair."""

    key: str
    """The identifier of the cause. It stays the same for a check that fails again on the same commit."""
    flaw: RepairReason
    at: Instant


def takes_feedback(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is an agent's, and goes back to an agent for any feedback."""
    return is_agent_pull(pull, state) and find_issue_for_repair(pull, state) is not None


def format_check_key(run: RunSnapshot) -> str:
    """Return what follows the first colon in the key of the cause that a failed ``run`` gives."""
    return f"{run.workflow}:{run.commit}"


def format_failure_key(run: RunSnapshot) -> str:
    """Return the key of the cause that ``run`` gives if the pull request is to blame for its failure."""
    return f"run:{format_check_key(run)}"


def list_repairable_failures(pull: IssueId, state: State) -> list[RepairCause]:
    """List the failed checks of ``pull`` that a push can repair.

    The other failures wait for CI, for the base branch or for a dependency.
    """
    if get_repair_state(pull, state).withheld_question:
        return []
    failed_ci_runs = [*list_failed_head_runs(pull, state)]
    if failed_ci_runs and (may_need_unmerged_work(pull, state) or may_fail_for_old_pins(pull, state)):
        return []
    repairable = []
    for run in failed_ci_runs:
        blame = blame_failure(run)
        check_key = format_check_key(run)
        if blame is CheckFailureCause.WORK:
            repairable.append(RepairCause(format_failure_key(run), RepairReason.FAILED, run.at))
        elif blame is CheckFailureCause.BASE_FIXED and run.base_fix:
            repairable.append(
                RepairCause(f"{RepairReason.BASE_FIXED}:{check_key}", RepairReason.BASE_FIXED, run.base_fix.at)
            )
    return repairable


def list_repair_causes(pull: IssueId, state: State) -> list[RepairCause]:
    """List the reasons why an agent is to repair ``pull``. A person's has some only while a push is allowed."""
    if not (is_agent_pull(pull, state) or is_push_allowed(pull, state)):
        return []
    answered_keys = get_repair_state(pull, state).answered
    unanswered = [cause for cause in list_repairable_failures(pull, state) if cause.key not in answered_keys]
    requested = [
        RepairCause(request.key, request.flaw, request.at) for request in list_open_repair_requests(pull, state)
    ]
    return unanswered + requested


def list_open_repair_requests(pull: IssueId, state: State) -> list[Request]:
    """List the requests to change ``pull`` that no commit has answered yet.

    In a shared run only a repair answers a request, since other issues push commits too.
    """
    head = state.head_commits.get(pull)
    requests = get_repair_state(pull, state).requests
    is_shared = bool(requests and list_pull_members(pull, state))
    return [
        request
        for request in requests
        if not request.heads or head in request.heads or (is_shared and request.flaw is not RepairReason.CONFLICTS)
    ]


def list_postponed_requests(pull: IssueId, issue: IssueId, state: State) -> list[Request]:
    """List the open requests that a repair for ``issue`` leaves to later repairs of ``pull``.

    Those are the requests for its other issues. If ``issue`` has one of its own, feedback on the whole pull
    request waits too: a drop must revert the one repair, and keep the other. So do requests on which another issue has
    begun, since its workspace has that work.
    """
    others = set(_list_repairable_issues(pull, state)) - {issue}
    requests = list_open_repair_requests(pull, state)
    handed = get_repair_state(pull, state).handed
    is_for_one_issue = bool(others) and any(request.issue == issue for request in requests)
    begun_by_others = {
        (reason, at)
        for other in others
        for reason, at in _list_begun_causes(other, state)
        if reason in FEEDBACK_REASONS
    }
    return [
        request
        for request in requests
        if request.issue in others
        or (is_for_one_issue and not request.issue and (request.flaw.value, request.at) in begun_by_others)
        or (is_for_one_issue and request.wish and not request.issue and request.key not in handed)
    ]


def is_repair_for_whole_pull(issue: IssueId, state: State) -> bool:
    """Return whether a repair in the run of ``issue`` has a cause that may lie in another issue's code.

    A conflict does not count, since a drop merges the base anew, and so meets it again.
    """
    pull = find_joined_pull(issue, state)
    if pull is None or list_pull_members(pull, state).keys() <= {issue}:
        return False
    of_one_issue = {request.key for request in list_open_repair_requests(pull, state) if request.issue}
    postponed = {request.key for request in list_postponed_requests(pull, issue, state)}
    return any(
        cause.key not in of_one_issue | postponed and cause.flaw is not RepairReason.CONFLICTS
        for cause in list_repair_causes(pull, state)
    )


def _list_repairable_issues(pull: IssueId, state: State) -> list[IssueId]:
    return [
        item
        for item in list_issues_closed_by(pull, state)
        if (issue := state.items.get(item)) and issue.kind is ItemKind.ISSUE
        if issue.state is ItemState.OPEN and pull in find_closing_items(item, state)
    ]


def list_flaw_names(pull: IssueId, state: State) -> list[str]:
    """List the distinct kinds of problem for which ``pull`` needs repair, as values of ``RepairReason``."""
    return [*dict.fromkeys(cause.flaw.value for cause in list_repair_causes(pull, state))]


def has_unrepaired_cause(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` still has one of the causes that its last repair began with."""
    return any(cause.key in get_repair_state(pull, state).handed for cause in list_repair_causes(pull, state))


def find_issue_for_repair(pull: IssueId, state: State) -> IssueId | None:
    """Return the one issue whose claim covers a repair of ``pull``, even if it closes several, or None if
    there is none.

    A repair that has failed goes on first, since only its issue's workspace has its work. Then come the issues for
    which changes were requested, in that order. One that waits for an answer lets the others go ahead.

    A person's pull request is claimed itself, so that its repair neither needs an issue nor takes one from anybody.
    """
    if is_persons_pull(pull, state):
        return pull
    named = [request.issue for request in list_open_repair_requests(pull, state) if request.issue]
    named.sort(key=lambda issue: find_open_question(issue, state) is not None)
    maker = get_repair_state(pull, state).maker
    claims = CLAIMS.of(state)

    def compute_sort_key(item: IssueId) -> tuple[bool, bool, int, int, bool, bool, IssueId]:
        claim = claims.get(item)
        member = SHARED_RUN_MEMBERS.of(state).get(item)
        is_repairing = claim is not None and claim.is_repairing and claim.pull == pull
        join_token = member.token if member and member.pull == pull else maxsize
        return (
            not is_repairing,
            not _has_failed_repair(item, pull, state),
            named.index(item) if item in named else maxsize,
            join_token,
            not claim or claim.holder.agent != maker,
            not claim,
            item,
        )

    return min(_list_repairable_issues(pull, state), key=compute_sort_key, default=None)


def _has_failed_repair(issue: IssueId, pull: IssueId, state: State) -> bool:
    """Return whether the last attempt at ``issue`` has failed at a repair that is still needed, and may go on."""
    begun = _list_begun_causes(issue, state)
    if not begun or find_open_question(issue, state) or find_intervention_reason(issue, state):
        return False
    return any((cause.flaw.value, cause.at) in begun for cause in list_repair_causes(pull, state))


def _list_begun_causes(issue: IssueId, state: State) -> set[tuple[str, Instant]]:
    """Return the reason and the time of each cause of the last attempt at ``issue``, unless that has succeeded."""
    run = AGENT_RUNS.of(state).get(issue)
    last = run.attempts[-1] if run and run.attempts else None
    if last is None or last.ending in (AgentAttemptEnding.PULL_REQUEST, AgentAttemptEnding.REPLIED):
        return set()
    return {(trigger.reason, trigger.at) for trigger in last.triggers}


def find_pull_to_repair(item: IssueId, state: State) -> IssueId | None:
    """Return the pull request that an agent would repair by claiming ``item``, or None if there is none."""
    for pull in (item,) if is_push_allowed(item, state) else sorted(find_closing_items(item, state)):
        has_attempts_left = get_repair_state(pull, state).attempts < MAX_FAILED_REPAIRS
        if has_attempts_left and list_repair_causes(pull, state) and find_issue_for_repair(pull, state) == item:
            return pull
    return None


def is_repair_given_up(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` still fails or has open requests, although agents were to repair it and have ended."""
    is_for_agents = is_agent_pull(pull, state) or is_push_allowed(pull, state)
    if not is_for_agents or (item := find_issue_for_repair(pull, state)) is None:
        return False
    if (claim := CLAIMS.of(state).get(item)) and claim.is_repairing:
        return False
    if list_repair_causes(pull, state):
        return get_repair_state(pull, state).attempts >= MAX_FAILED_REPAIRS
    return bool(list_repairable_failures(pull, state))
