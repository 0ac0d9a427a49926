"""Decides that a round is noted, that its master issue is opened, and that its issues are filed. Pure.

One decision both begins a round and plans the next, so each round begins once, whichever replica leads.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.agents.orders.facts import RoundApproved, RoundNoted, RoundOpened, RoundTried
from bot.features.agents.orders.opening import OpenRound
from bot.features.agents.orders.words import ENTRY_KEY
from bot.features.agents.proposals.facts import SplitApproved, SplitPart
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.record.looks import COPY_PROFILE, CopyTask
from bot.record.snapshots import Actor
from bot.state.feature_tables.joint_runs import TogetherChosen, get_stored_together_choice
from bot.state.feature_tables.orders import ORDERS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know


def decide_tried_round(inbound: Inbound, situation: Situation) -> Decision:
    """Note a round, and open its master issue if it has changes, unless the order has changed meanwhile."""
    if not isinstance(inbound, RoundTried):
        return EMPTY_DECISION
    order = ORDERS.of(situation.known).get(inbound.item)
    if order is None or order.due != inbound.due:
        return EMPTY_DECISION
    new_round = inbound.new_round
    noted = RoundNoted(inbound.item, inbound.report, inbound.rejected, new_round)
    actions = (OpenRound(IssueId(new_round.home, 0), new_round.draft),) if new_round else ()
    return Decision((noted,), actions)


def decide_opened_round(inbound: Inbound, situation: Situation) -> Decision:
    """Approve the batch of a round in the name of the order's approver. It runs together if the first round did."""
    if not isinstance(inbound, RoundOpened):
        return EMPTY_DECISION
    state = situation.known
    master = inbound.item
    order = ORDERS.of(state).get(inbound.plan)
    if order is None or order.new_round is None or order.new_round.master != master:
        return EMPTY_DECISION
    new_round = order.new_round
    parts = tuple(
        SplitPart(
            key=f"{ENTRY_KEY}.{position}",
            repo=repo,
            script=order.script or COPY_PROFILE,
            hides_plan=not may_readers_know(state, master.repo, repo),
            copy=CopyTask(new_round.source) if new_round.source else None,
        )
        for position, (repo, _) in enumerate(new_round.changes, start=1)
    )
    facts: list[Fact] = [
        SplitApproved(item=master, draft=new_round.draft, body=new_round.proposal, provenance=order.by, parts=parts),
        RoundApproved(inbound.plan, master),
    ]
    together = get_stored_together_choice(inbound.plan, state)
    if state.policy.run_together if together is None else together:
        facts.append(TogetherChosen(master, Actor(order.by.by, order.by.login), True))
    return Decision(tuple(facts))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, RoundOpened):
        yield make_item_key(inbound.plan)


NEEDS = DecisionNeeds(_list_state_keys)
