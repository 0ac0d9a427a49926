"""Decides that an occurrence is noted, that its master issue is opened, and that its issues are filed. Pure.

One decision both begins an occurrence and plans the next, so each occurrence begins once, whichever replica leads.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.agents.recurring_changes.facts import (
    OccurrenceApproved,
    OccurrenceNoted,
    OccurrenceOpened,
    OccurrenceTried,
)
from bot.features.agents.recurring_changes.opening import OpenOccurrence
from bot.features.agents.recurring_changes.words import ENTRY_KEY
from bot.features.agents.split_drafts.facts import SplitApproved, SplitPart
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.record.previews import COPY_PROFILE, CopyTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES
from bot.state.feature_tables.shared_runs import TogetherChosen, get_stored_together_choice
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know


def decide_tried_occurrence(inbound: Inbound, situation: Situation) -> Decision:
    """Note a round, and open its master issue if it has changes, unless the order has changed meanwhile."""
    if not isinstance(inbound, OccurrenceTried):
        return EMPTY_DECISION
    recurring_change = RECURRING_CHANGES.of(situation.known).get(inbound.item)
    if recurring_change is None or recurring_change.due != inbound.due:
        return EMPTY_DECISION
    new_occurrence = inbound.new_round
    noted = OccurrenceNoted(inbound.item, inbound.report, inbound.rejected, new_occurrence)
    actions = (OpenOccurrence(IssueId(new_occurrence.home, 0), new_occurrence.draft),) if new_occurrence else ()
    return Decision((noted,), actions)


def decide_opened_occurrence(inbound: Inbound, situation: Situation) -> Decision:
    """Approve the batch of a round in the name of the order's approver. It runs together if the first round did."""
    if not isinstance(inbound, OccurrenceOpened):
        return EMPTY_DECISION
    state = situation.known
    master = inbound.item
    recurring_change = RECURRING_CHANGES.of(state).get(inbound.plan)
    if recurring_change is None or recurring_change.new_round is None or recurring_change.new_round.master != master:
        return EMPTY_DECISION
    new_occurrence = recurring_change.new_round
    parts = tuple(
        SplitPart(
            key=f"{ENTRY_KEY}.{position}",
            repo=repo,
            script=recurring_change.script or COPY_PROFILE,
            hides_plan=not may_readers_know(state, master.repo, repo),
            copy=CopyTask(new_occurrence.source) if new_occurrence.source else None,
        )
        for position, (repo, _) in enumerate(new_occurrence.changes, start=1)
    )
    facts: list[Fact] = [
        SplitApproved(
            item=master,
            draft=new_occurrence.draft,
            body=new_occurrence.proposal,
            provenance=recurring_change.by,
            parts=parts,
        ),
        OccurrenceApproved(inbound.plan, master),
    ]
    together = get_stored_together_choice(inbound.plan, state)
    if state.policy.run_together if together is None else together:
        facts.append(TogetherChosen(master, Actor(recurring_change.by.by, recurring_change.by.login), True))
    return Decision(tuple(facts))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, OccurrenceOpened):
        yield make_item_key(inbound.plan)


NEEDS = DecisionNeeds(_list_state_keys)
