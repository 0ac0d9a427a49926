"""Decides whether a model may judge the suggestions of a plan now, and takes its verdicts. Pure."""

from collections.abc import Iterator

from bot.basics.vocabulary import DAY, Instant, IssueId
from bot.features.plans.drafts.facts import JUDGING_TIMES
from bot.features.plans.drafts.judging.facts import JudgingBegan, JudgingDue, JudgingEnded, ModelVerdictsRecorded
from bot.features.plans.drafts.rule import recheck_auto_update_right, stop_updates_for_lost_right
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS, is_section_edited_by_person
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import RefreshItemAspect
from bot.record.draft import DraftPurpose
from bot.record.inbound import Actor, Inbound
from bot.record.link import Provenance
from bot.state.keys import make_item_key
from bot.state.model import State

JUDGING_INTERVAL = DAY
"""The least time between two runs of a model on the suggestions of one plan."""


def find_requester(plan: IssueId, state: State) -> Provenance | None:
    """Return the person on whose behalf a model judges the suggestions of ``plan``, or None if none may."""
    section = LINK_THEORY_SECTIONS.of(state).get(plan)
    if section is None or plan not in JUDGING_TIMES.of(state):
        return None
    return None if is_section_edited_by_person(plan, DraftPurpose.LINK_THEORY, state) else section.auto


def compute_earliest_judging_time(plan: IssueId, state: State) -> Instant:
    return Instant(JUDGING_TIMES.of(state).get(plan, 0) + JUDGING_INTERVAL)


def decide_judging(inbound: Inbound, situation: Situation) -> Decision:
    """Let a run begin, or record its verdicts. Verdicts that arrive after ``--stop`` are dropped."""
    if not isinstance(inbound, JudgingDue | JudgingEnded):
        return EMPTY_DECISION
    plan = inbound.item
    requester = find_requester(plan, situation.known)
    if requester is None:
        return EMPTY_DECISION
    if recheck_auto_update_right(requester, plan, situation) is None:
        return stop_updates_for_lost_right(requester, plan, situation)
    if isinstance(inbound, JudgingEnded):
        verdicts = ModelVerdictsRecorded(plan, inbound.confirmed, inbound.rejected, inbound.found)
        return Decision((verdicts,), (RefreshItemAspect(plan, ROLL_UP_ASPECT),))
    is_due = situation.now >= compute_earliest_judging_time(plan, situation.known)
    return Decision((JudgingBegan(plan),)) if is_due else EMPTY_DECISION


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, JudgingDue | JudgingEnded):
        yield make_item_key(inbound.item)


def _list_people_to_check(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, JudgingDue | JudgingEnded) and (requester := find_requester(inbound.item, state)):
        yield Actor(requester.by, requester.login)


NEEDS = DecisionNeeds(_list_state_keys, _list_people_to_check)
