"""Decides ``block`` and ``ask``. Each ends the claim and says what the issue waits for, in one decision."""

from collections.abc import Iterator
from itertools import islice

from bot.features.claims.hold_facts import (
    AskCalled,
    BlockCalled,
    CycleRefused,
    QuestionAsked,
    QuestionPosted,
)
from bot.features.claims.inbounds import Verb, WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.features.claims.rules import act
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import Inbound
from bot.record.link import Link, LinkDeclared, Origin
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.claims import find_closing_items
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_link_items
from bot.vocabulary import Instant, IssueId, Relation
from bot.work.graph import find_reachable
from bot.work.grounds import find_status_inputs
from bot.work.status import Work

MOST_READ = 500
"""The most items that a decision reads to find a cycle. The tool has looked at all of them just before."""


def called(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, (BlockCalled, AskCalled)):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    released = release(inbound, state, situation.now)
    if isinstance(released, WorkRefused):
        return Decision((OperatorAnswered((released,)),))
    if isinstance(inbound, AskCalled):
        asked = QuestionAsked(item, inbound.by, inbound.text, inbound.not_planned)
        post = QuestionPosted(inbound.by, inbound.text, inbound.notified, inbound.not_planned)
        return Decision((*released, asked, OperatorAnswered(())), (Reply(item, (post,)),))
    if not may_link_items(state, item, inbound.blocker):
        return Decision((OperatorAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    if makes_cycle(item, inbound.blocker, _work(inbound, state)):
        return Decision((OperatorAnswered((CycleRefused(item, inbound.blocker),)),))
    link = Link(item, Relation.DEPENDS_ON, inbound.blocker)
    declared = LinkDeclared(link, Origin(item), inbound.provenance, situation.now)
    return Decision((*released, declared, OperatorAnswered(())))


def release(
    call: BlockCalled | AskCalled, state: State, now: Instant
) -> tuple[Fact, ...] | WorkRefused:
    return act(as_release(call), state, now)


def as_release(call: BlockCalled | AskCalled) -> WorkCalled:
    note = call.text if isinstance(call, BlockCalled) else None
    return WorkCalled(call.item, Verb.RELEASE, call.by, call.token, text=note, waits=True)


def makes_cycle(item: IssueId, blocker: IssueId, work: Work) -> bool:
    """Whether ``blocker`` waits for ``item``, or for a part that would inherit the dependency."""
    inherited = item not in work.find_ancestors(blocker)
    return any(
        awaited == item or (inherited and item in work.find_ancestors(awaited))
        for awaited in (blocker, *find_reachable(blocker, work.list_awaited_items))
    )


def _work(call: BlockCalled, state: State) -> Work:
    return Work(state, frozenset(call.sees).__contains__)


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, (BlockCalled, AskCalled)):
        yield from map(make_item_key, find_closing_items(inbound.item, state))
    if isinstance(inbound, BlockCalled):
        awaited = find_reachable(inbound.blocker, _work(inbound, state).list_awaited_items)
        items = (inbound.blocker, *islice(awaited, MOST_READ))
        read = dict.fromkeys(ground for item in items for ground in find_status_inputs(item, state))
        yield from map(make_item_key, islice(read, MOST_READ))


NEEDS = DecisionNeeds(_keys)
