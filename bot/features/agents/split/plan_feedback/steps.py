"""Works out the next step of feedback from the whole state. Pure."""

from collections.abc import Container, Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, IssueId, ItemState, RepoId
from bot.features.agents.repairs.script_reruns import can_rerun_script
from bot.features.agents.split.plan_feedback.inbounds import Handover, PlanFeedbackAdvanced
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.comment_receipts import (
    list_handed_versions,
    map_delivered_versions,
    name_plan_feedback_version,
)
from bot.state.feature_tables.plan_feedback import PlanFeedback, PlanFeedbackStage
from bot.state.feature_tables.reverts import REVERT_ISSUES
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest, find_script
from bot.state.feature_tables.shared_runs import has_state
from bot.state.model import State
from bot.work.plan_feedback import find_pull_for_plan_feedback, list_open_issues


def is_planner_busy(plan: IssueId, state: State) -> bool:
    """Return whether a split of ``plan`` is being written."""
    drafts = OPEN_DRAFTS.of(state)
    return any(drafts[name].body is None for name in list_open_drafts(plan, state, DraftPurpose.SPLIT))


def choose_run_request(plan: IssueId, feedback: PlanFeedback, state: State) -> RunRequest | None:
    """Return the request that gives new issues to the plan's profile, or None if no runner has work of ``plan``."""
    issues = list_open_issues(plan, state)
    if requests := [*filter(None, map(RUN_REQUESTS.of(state).get, issues))]:
        latest = max(requests, key=lambda request: request.at)
        return RunRequest(latest.by, latest.profile)
    runs = filter(None, map(AGENT_RUNS.of(state).get, issues))
    return next((RunRequest(feedback.by, run.attempts[0].profile) for run in runs if run.attempts), None)


def choose_earlier_planner(plan: IssueId, feedback: PlanFeedback, state: State) -> str:
    """Return the profile that has split ``plan`` with ``--agent``, if the maker of ``feedback`` may start it.

    The operator may. So may others if it has worked on the plan, since their repairs start it anyway.
    """
    split = SPLITS.of(state).get(plan)
    runs = filter(None, map(AGENT_RUNS.of(state).get, list_open_issues(plan, state)))
    at_work = {attempt.profile for run in runs for attempt in run.attempts}
    return split.agent if split and (feedback.by.id == OPERATOR or split.agent in at_work) else ""


def list_default_recipients(plan: IssueId, state: State) -> list[IssueId]:
    """List who gets feedback if no planner chooses: each pull request, and each issue that has none yet."""
    if not has_state(plan, ItemState.OPEN, state):
        return []
    issues = list_open_issues(plan, state, with_hidden=True)
    return sorted({find_pull_for_plan_feedback(issue, state) or issue for issue in issues})


def address_plan_feedback(
    feedback: PlanFeedback, concerned: Sequence[IssueId], permitted: Container[RepoId], state: State
) -> PlanFeedback:
    """Return ``feedback`` with those of ``concerned`` as recipients that are in a ``permitted`` repository."""
    recipients = tuple(item for item in concerned if item.repo in permitted)
    unbegun = tuple(
        item
        for item in recipients
        if not (item in AGENT_RUNS.of(state) or item in CLAIMS.of(state) or find_pull_for_plan_feedback(item, state))
        if item not in REVERT_ISSUES.of(state)  # Its first attempt reads nothing.
    )
    missed = tuple(item for item in concerned if item not in recipients)
    return replace(feedback, recipients=recipients, pending=recipients, unbegun=unbegun, missed=missed)


def hand_over(plan: IssueId, before: PlanFeedback, feedback: PlanFeedback, state: State) -> PlanFeedbackAdvanced:
    """Return the step from ``before`` to ``feedback``, in which each recipient that has a pull request by now gets it.

    So does an issue whose script has stopped before its pull request. One whose agent has read it needs no repair.
    """
    pending = []
    missed = [*feedback.missed]
    unbegun = [*feedback.unbegun]
    handovers = []
    version = name_plan_feedback_version(feedback)
    for item in feedback.pending:
        if not has_state(item, ItemState.OPEN, state):
            missed.append(item)
        elif (pull := find_pull_for_plan_feedback(item, state)) is None:
            if can_rerun_script(item, state) and item not in feedback.unbegun:
                handovers.append(Handover(item, item))
                if item in REVERT_ISSUES.of(state):  # It goes to an agent, who is yet to read the feedback.
                    pending.append(item)
            else:
                pending.append(item)
        elif item in feedback.unbegun:
            continue
        elif version in map_delivered_versions(item, state) and not find_script(item, state):
            unbegun.append(item)
        elif _is_in_running_attempt(version, item, state):  # ecos may see its pull request before its end.
            pending.append(item)
        else:
            handovers.append(Handover(item, pull))
    after = replace(feedback, pending=tuple(pending), unbegun=tuple(unbegun), missed=tuple(missed))
    return PlanFeedbackAdvanced(plan, before, after, tuple(handovers))


def _is_in_running_attempt(version: str, issue: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(issue)
    return run is not None and run.is_running and version in list_handed_versions(issue, run.attempts[-1].token, state)


def find_stage_after_draft(plan: IssueId, feedback: PlanFeedback, state: State) -> PlanFeedbackStage:
    """Return the stage of ``feedback``, given that its split may have ended."""
    if feedback.stage is PlanFeedbackStage.PLANNING and feedback.draft not in OPEN_DRAFTS.of(state):
        return PlanFeedbackStage.UNANSWERED
    split = SPLITS.of(state).get(plan)
    is_approved = split is not None and split.draft == feedback.draft
    may_be_open = not is_approved and any(list_open_drafts(plan, state, DraftPurpose.SPLIT))
    if feedback.stage is not PlanFeedbackStage.PROPOSED or may_be_open:
        return feedback.stage
    if split is None or split.at < feedback.at:
        return PlanFeedbackStage.UNANSWERED
    return feedback.stage if split.underway else PlanFeedbackStage.FILED
