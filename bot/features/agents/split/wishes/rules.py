"""Decides the events of a wish: it is stored, given to the planner, and turned into requests for repairs. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.features.agents.repairs.admission import admit_request, list_request_read_keys
from bot.features.agents.repairs.hold_lifting import lift_holds_for_repair_request
from bot.features.agents.repairs.remark_comments import PostRemark
from bot.features.agents.repairs.script_reruns import can_rerun_script, give_revert_to_agents, rerun_script
from bot.features.agents.repairs.wishes import admit_wish, format_request_key
from bot.features.agents.split.wishes.inbounds import Handover, WishAdvanced, WishSubmitted
from bot.features.agents.split.wishes.steps import is_planner_busy
from bot.features.agents.split.wishes.texts import WishReported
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
from bot.state.feature_tables.joint_runs import find_joined_pull
from bot.state.feature_tables.repair_causes import takes_remarks
from bot.state.feature_tables.repairs import RepairInstruction, Request, get_repair_state
from bot.state.feature_tables.wishes import Wish, WishNoted, WishStage, list_wishes
from bot.state.model import State


def decide_submitted_wish(inbound: Inbound, situation: Situation) -> Decision:
    """Record a wish as ``/ecos repair`` on its plan would, and post it there."""
    if not isinstance(inbound, WishSubmitted):
        return EMPTY_DECISION
    plan = inbound.item
    if not build_submitter_provenance(inbound.by, plan.repo, situation).right.is_at_least(Permission.TRIAGE):
        refusal = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "repair", "triage")
        return Decision((TerminalCommandAnswered((refusal,)),))
    wish = Wish(
        key=situation.cause,
        by=inbound.by,
        words=inbound.words,
        at=situation.now,
        written=situation.now,
    )
    answer = admit_wish(plan, wish, situation.known)
    posts = (PostRemark(plan, inbound.by.login, inbound.words),) if answer.facts else ()
    return Decision((*answer.facts, TerminalCommandAnswered(tuple(filter(None, [answer.message])))), posts)


def decide_advanced_wish(inbound: Inbound, situation: Situation) -> Decision:
    """Take the next step of a wish, and say on its plan who gets it."""
    if not isinstance(inbound, WishAdvanced) or inbound.before not in list_wishes(inbound.item, situation.known):
        return EMPTY_DECISION
    plan = inbound.item
    before = inbound.before
    wish = inbound.after
    if wish is None:
        return Decision((WishNoted(plan, before.key, None),))
    if wish.stage is WishStage.PLANNING:
        return Decision(tuple(_ask_planner(plan, wish, situation)))
    facts = [*_end_drafts(inbound, wish, situation.known)]
    for handover in inbound.handovers:
        if takes_remarks(handover.pull, situation.known):
            requested = _request_repair(plan, wish, handover, situation)
            situation = situation.with_facts_applied(requested)
            facts += requested
        elif given := give_revert_to_agents(handover.recipient, wish.by, situation.known):
            facts += given
            facts += lift_holds_for_repair_request(handover.recipient, wish.by.login, situation.known, situation.now)
        elif can_rerun_script(handover.recipient, situation.known):
            facts.append(rerun_script(handover.recipient, wish.by.login, situation.known, situation.now))
        else:
            wish = replace(wish, missed=(*wish.missed, handover.recipient))
    decision = Decision((*facts, WishNoted(plan, wish.key, wish)))
    # A proposal speaks for itself.
    if before.is_with_planner and (wish.recipients or wish.reply or wish.is_unanswered):
        return decision + decide_reply(plan, WishReported(plan, wish), situation)
    return decision


def _ask_planner(plan: IssueId, wish: Wish, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that begin a split with ``wish``. It revises the open proposal, so that one approval does all."""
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
        provenance=Provenance(wish.by.id, wish.by.login, Permission.TRIAGE),
        at=situation.now,
        wish=wish.words,
        revises=revised,
        agent=wish.agent,
    )
    yield WishNoted(plan, wish.key, replace(wish, draft=draft))


def _end_drafts(step: WishAdvanced, wish: Wish, state: State) -> Iterator[Fact]:
    """Yield the facts that end the split of a wish for which the planner proposes no issue."""
    draft = OPEN_DRAFTS.of(state).get(wish.draft) if wish.draft else None
    if wish.draft and draft and draft.body is None and wish.stage is not WishStage.PROPOSED:
        yield DraftEnded(wish.draft, DraftEndReason.EMPTY)
        if step.withdraws_proposal and draft.revises:
            yield DraftEnded(draft.revises, DraftEndReason.REJECTED, draft.by)


def _request_repair(plan: IssueId, wish: Wish, handover: Handover, situation: Situation) -> tuple[Fact, ...]:
    pull = handover.pull
    is_joint = find_joined_pull(handover.recipient, situation.known) == pull
    # The request has the times of the wish, so that a merge which was asked for since then still counts.
    request = Request(
        key=format_request_key(wish, handover.recipient),
        at=wish.at,
        written=wish.written,
        wish=RepairInstruction(ClaimHolder(login=wish.by.login), wish.words),
        issue=handover.recipient if is_joint else None,
        by=wish.by,
        thread=plan,
    )
    repair = get_repair_state(pull, situation.known)
    repair = replace(repair, requests=(*repair.requests, request))
    return admit_request(pull, repair, situation, login=wish.by.login, readers=pull.repo).facts


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, WishAdvanced):
        for handover in inbound.handovers:
            yield from list_request_read_keys(handover.recipient, handover.pull, state)


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, WishSubmitted):
        yield inbound.by


NEEDS = DecisionNeeds(_list_read_keys, _list_users_to_authorize)
