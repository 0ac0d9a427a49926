"""Says whether a shared run is complete, and whether its review still stands. Pure."""

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.features.agents.runs.bookings.limits import has_running_attempt
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.pulls import find_pull_cause
from bot.features.pulls.merging.findings.reviewed_heads import find_changed_pulls, list_heads_with_same_work
from bot.findings.stored import list_judged_commits
from bot.record.clients import AgentAttemptEnding
from bot.record.text import TextLookup
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.state.feature_tables.plan_reviews import PlanReview, PlanReviewStage
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.feature_tables.repair_causes import is_repair_given_up, list_repair_causes
from bot.state.feature_tables.run_requests import RUN_REQUESTS, lacks_required_label
from bot.state.feature_tables.shared_runs import find_joined_pull, has_state, list_pull_members, list_run_members
from bot.state.model import State
from bot.work.manual_steps import is_manual_step
from bot.work.plan import find_contained_work
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, is_open_issue_in_served_repo

_CAUSES_OF_CHANGE = (TurnCause.BLOCKED, TurnCause.DROPPED_WORK, TurnCause.MERGING, TurnCause.UNTAKEN_JOB)
"""The turns at a pull request after which it has another head, or is merged."""


def has_several_issues(plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``plan`` is more than one issue, whose own review would cover it. A dropped issue counts."""
    items = map(work.state.items.get, {*find_contained_work(plan, work), *list_run_members(plan, work.state)})
    return sum(item is not None and item.kind is ItemKind.ISSUE for item in items) > 1


def is_run_complete(plan: IssueId, work: WorkModel) -> bool:
    """Return whether agents have done all of the plan that is theirs."""
    state = work.state
    if any(has_running_attempt(issue, state) for issue in list_run_members(plan, state)):
        return False
    return not any(_awaits_agent(item, work) for item in find_contained_work(plan, work))


def _awaits_agent(item: IssueId, work: WorkModel) -> bool:
    state = work.state
    if not is_open_issue_in_served_repo(item, state) or work.find_open_child_work_items(item):
        return False
    if find_joined_pull(item, state) or find_unconfirmed_no_change(item, state):
        return False
    if is_manual_step(item, state):
        return False
    if work.get_status(item) is WorkStatus.IN_REVIEW:  # It has a pull request outside the run.
        return False
    is_asked_for = item in AGENT_RUNS.of(state) or item in RUN_REQUESTS.of(state)
    return is_asked_for or not lacks_required_label(item, state)


def is_about_to_change(pull: IssueId, work: WorkModel, *, waits_for_checks: bool) -> bool:
    """Return whether a repair, a revert or a merge would soon make a review of ``pull`` useless."""
    cause = find_pull_cause(pull, work)
    return cause in _CAUSES_OF_CHANGE or (waits_for_checks and cause is TurnCause.CHECKS_PENDING)


def is_repair_due(pull: IssueId, state: State) -> bool:
    """Return whether an agent is to repair ``pull``. Its turn does not show that after a merge that has stopped."""
    return bool(list_repair_causes(pull, state)) and not is_repair_given_up(pull, state)


def stands_despite_repairs(plan: IssueId, review: PlanReview, state: State, get_text: TextLookup) -> bool:
    """Return whether the outdated ``review`` has found nothing, and only repairs with their own reviews followed."""
    if review.stage is not PlanReviewStage.DONE or review.findings:
        return False
    runs = filter(None, map(AGENT_RUNS.of(state).get, list_run_members(plan, state)))
    later_attempts = (attempt for run in runs for attempt in run.attempts if (attempt.ended or 0) > review.ended)
    if any(attempt.ending is AgentAttemptEnding.PULL_REQUEST and not attempt.repairs for attempt in later_attempts):
        return False
    return all(
        pull in dict(review.heads) and _ends_with_reviewed_repairs(pull, state, get_text)
        for pull in find_changed_pulls(plan, review, state, get_text)
    )


def _ends_with_reviewed_repairs(pull: IssueId, state: State, get_text: TextLookup) -> bool:
    """Return whether the newest work in ``pull`` is a repair, all repairs were reviewed, and only agents changed it."""
    if has_state(pull, ItemState.CLOSED, state) or list_removed_issues(pull, state):
        return False
    members = list_pull_members(pull, state)
    commits = [row for issue in members for row in list_judged_commits(issue, pull, state, get_text)]
    repairs = [row for row in commits if row.is_repair and not (row.proof and row.proof.merged_onto)]
    if any(row.precedes_foreign_commit or row.review is None or row.review.failure for row in repairs):
        return False
    heads = list_heads_with_same_work(pull, state.head_commits.get(pull, ""), state, get_text)
    return any(row.commit in heads for row in repairs)
