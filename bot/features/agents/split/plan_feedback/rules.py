"""Decides the events of feedback: it is stored, given to the planner, and turned into requests for repairs. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.features.agents.repairs.admission import admit_request, list_request_read_keys
from bot.features.agents.repairs.feedback_comments import PostFeedback
from bot.features.agents.repairs.hold_lifting import lift_holds_for_repair_request
from bot.features.agents.repairs.plan_feedback import admit_plan_feedback, format_request_key
from bot.features.agents.repairs.script_reruns import can_rerun_script, give_revert_to_agents, rerun_script
from bot.features.agents.split.plan_feedback.inbounds import Handover, PlanFeedbackAdvanced, PlanFeedbackSubmitted
from bot.features.agents.split.plan_feedback.steps import is_planner_busy
from bot.features.agents.split.plan_feedback.texts import PlanFeedbackReported
from bot.features.plans.drafts.facts import DraftAsked, DraftEnded, DraftEndReason
from bot.features.plans.drafts.handlers import is_draft_stale, make_draft_id
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.draft import DraftPurpose
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.plan_feedback import (
    PlanFeedback,
    PlanFeedbackNoted,
    PlanFeedbackStage,
    list_plan_feedback,
)
from bot.state.feature_tables.repair_causes import takes_feedback
from bot.state.feature_tables.repairs import RepairInstruction, Request, get_repair_state
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.model import State


def decide_submitted_plan_feedback(inbound: Inbound, situation: Situation) -> Decision:
    """Record feedback as ``/ecos repair`` on its plan would, and post it there."""
    if not isinstance(inbound, PlanFeedbackSubmitted):
        return EMPTY_DECISION
    plan = inbound.item
    if not build_submitter_provenance(inbound.by, plan.repo, situation).right.is_at_least(Permission.TRIAGE):
        refusal = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "repair", "triage")
        return Decision((TerminalCommandAnswered((refusal,)),))
    feedback = PlanFeedback(
        key=situation.cause,
        by=inbound.by,
        words=inbound.words,
        at=situation.now,
        written=situation.now,
    )
    answer = admit_plan_feedback(plan, feedback, situation.known)
    posts = (PostFeedback(plan, inbound.by.login, inbound.words),) if answer.facts else ()
    return Decision((*answer.facts, TerminalCommandAnswered(tuple(filter(None, [answer.message])))), posts)


def decide_advanced_plan_feedback(inbound: Inbound, situation: Situation) -> Decision:
    """Take the next step of feedback, and say on its plan who gets it."""
    if not isinstance(inbound, PlanFeedbackAdvanced) or inbound.before not in list_plan_feedback(
        inbound.item, situation.known
    ):
        return EMPTY_DECISION
    plan = inbound.item
    before = inbound.before
    feedback = inbound.after
    if feedback is None:
        return Decision((PlanFeedbackNoted(plan, before.key, None),))
    if feedback.stage is PlanFeedbackStage.PLANNING:
        return Decision(tuple(_ask_planner(plan, feedback, situation)))
    facts = [*_end_drafts(inbound, feedback, situation.known)]
    for handover in inbound.handovers:
        if takes_feedback(handover.pull, situation.known):
            requested = _request_repair(plan, feedback, handover, situation)
            situation = situation.with_facts_applied(requested)
            facts += requested
        elif given := give_revert_to_agents(handover.recipient, feedback.by, situation.known):
            facts += given
            facts += lift_holds_for_repair_request(
                handover.recipient, feedback.by.login, situation.known, situation.now
            )
        elif can_rerun_script(handover.recipient, situation.known):
            facts.append(rerun_script(handover.recipient, feedback.by.login, situation.known, situation.now))
        else:
            feedback = replace(feedback, missed=(*feedback.missed, handover.recipient))
    decision = Decision((*facts, PlanFeedbackNoted(plan, feedback.key, feedback)))
    # A draft speaks for itself.
    if before.is_with_planner and (feedback.recipients or feedback.reply or feedback.is_unanswered):
        return decision + decide_reply(plan, PlanFeedbackReported(plan, feedback), situation)
    return decision


def _ask_planner(plan: IssueId, feedback: PlanFeedback, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that begin a split with ``feedback``. It revises the open draft, so one approval does all."""
    if is_planner_busy(plan, situation.known):
        return
    revised = None
    for name in list_open_drafts(plan, situation.known, DraftPurpose.SPLIT):
        if is_draft_stale(name, situation):
            yield DraftEnded(name, DraftEndReason.STALE)
        else:
            revised = name
    draft = make_draft_id(situation.cause, plan)
    yield DraftAsked(
        draft=draft,
        item=plan,
        purpose=DraftPurpose.SPLIT,
        provenance=Provenance(feedback.by.id, feedback.by.login, Permission.TRIAGE),
        at=situation.now,
        wish=feedback.words,
        revises=revised,
        agent=feedback.agent,
    )
    yield PlanFeedbackNoted(plan, feedback.key, replace(feedback, draft=draft))


def _end_drafts(step: PlanFeedbackAdvanced, feedback: PlanFeedback, state: State) -> Iterator[Fact]:
    """Yield the facts that end the split of feedback for which the planner proposes no issue."""
    draft = OPEN_DRAFTS.of(state).get(feedback.draft) if feedback.draft else None
    if feedback.draft and draft and draft.body is None and feedback.stage is not PlanFeedbackStage.PROPOSED:
        yield DraftEnded(feedback.draft, DraftEndReason.EMPTY)
        if step.withdraws_proposal and draft.revises:
            yield DraftEnded(draft.revises, DraftEndReason.REJECTED, draft.by)


def _request_repair(
    plan: IssueId, feedback: PlanFeedback, handover: Handover, situation: Situation
) -> tuple[Fact, ...]:
    pull = handover.pull
    is_shared = find_joined_pull(handover.recipient, situation.known) == pull
    # The request has the times of the feedback, so that a merge which was asked for since then still counts.
    request = Request(
        key=format_request_key(feedback, handover.recipient),
        at=feedback.at,
        written=feedback.written,
        wish=RepairInstruction(ClaimHolder(login=feedback.by.login), feedback.words),
        issue=handover.recipient if is_shared else None,
        by=feedback.by,
        thread=plan,
    )
    repair = get_repair_state(pull, situation.known)
    repair = replace(repair, requests=(*repair.requests, request))
    return admit_request(pull, repair, situation, login=feedback.by.login, readers=pull.repo).facts


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlanFeedbackAdvanced):
        for handover in inbound.handovers:
            yield from list_request_read_keys(handover.recipient, handover.pull, state)


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, PlanFeedbackSubmitted):
        yield inbound.by


NEEDS = DecisionNeeds(_list_read_keys, _list_users_to_authorize)
