"""Decides calls of the tools ``block`` and ``ask``.

Each ends the claim and records what the issue waits for, in one decision.
"""

from collections.abc import Iterator
from itertools import islice

from bot.basics.vocabulary import Instant, IssueId, Relation
from bot.features.agents.claims.hold_facts import AskCalled, BlockCalled, CycleRefused, QuestionAsked, QuestionPosted
from bot.features.agents.claims.holds.confirmation import CloseNeedlessPull, CloseUnchanged
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.claims.of_repairs.second_run import doubt_failures, withhold_question
from bot.features.agents.claims.rules import evaluate_work_call
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Reply
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.batches import BATCH_ISSUES, find_pull_of_script
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.repairs import WithheldQuestion
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_link_items
from bot.work.graph import find_reachable
from bot.work.status import WorkModel
from bot.work.status_inputs import find_items_to_read_for_status

MAX_ITEMS_READ_FOR_CYCLE = 500
"""The maximum number of items that a decision reads to find a dependency cycle.

The limit is acceptable because the tool has looked at all items just before.
"""


def decide_block_or_ask(inbound: Inbound, situation: Situation) -> Decision:
    """Release the caller's claim and record the blocker or the question, or answer with a refusal."""
    if not isinstance(inbound, (BlockCalled, AskCalled)):
        return EMPTY_DECISION
    item = inbound.item
    state = situation.known
    release_outcome = evaluate_release(inbound, state, situation.now)
    if isinstance(release_outcome, WorkRefused):
        return Decision((TerminalCommandAnswered((release_outcome,)),))
    if isinstance(inbound, AskCalled):
        return _decide_question(inbound, release_outcome, situation) + Decision((TerminalCommandAnswered(()),))
    if not may_link_items(state, item, inbound.blocker):
        return Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    if would_create_cycle(item, inbound.blocker, _build_callers_work_view(inbound, state)):
        return Decision((TerminalCommandAnswered((CycleRefused(item, inbound.blocker),)),))
    link = Link(item, Relation.DEPENDS_ON, inbound.blocker)
    declared = LinkAddedByCommand(link, Origin(item), inbound.provenance, situation.now)
    return Decision((*release_outcome, declared, TerminalCommandAnswered(())))


def _decide_question(call: AskCalled, release_facts: tuple[Fact, ...], situation: Situation) -> Decision:
    """Release the claim, and post the question, unless a second run of failed checks may make it needless."""
    item = call.item
    is_about_checks = call.found_nothing_to_mend and not call.unchanged_in
    doubts = doubt_failures(item, situation.known, situation.now) if is_about_checks else ()
    facts = (*release_facts, *doubts)
    if doubts:
        question = WithheldQuestion(item, call.by, call.text, call.notified)
        if withheld := withhold_question(question, doubts[0].item, situation.with_facts_applied(facts).known):
            return Decision((*facts, withheld))
    asked = QuestionAsked(item, call.by, call.text, call.not_planned, unchanged_in=call.unchanged_in)
    if call.unchanged_in and item in BATCH_ISSUES.of(situation.known):
        pull = find_pull_of_script(item, situation.known)
        pull_closings = (CloseNeedlessPull(pull, item),) if pull else ()
        return Decision((*facts, asked), (CloseUnchanged(item, call.text), *pull_closings))
    post = QuestionPosted(
        call.by, call.text, call.notified, call.not_planned, needs_no_change=call.unchanged_in is not None
    )
    return Decision((*facts, asked), (Reply(item, (post,)),))


def evaluate_release(call: BlockCalled | AskCalled, state: State, now: Instant) -> tuple[Fact, ...] | WorkRefused:
    """Return the facts that release the caller's claim as part of ``call``, or the refusal."""
    return evaluate_work_call(build_release_call(call), state, now)


def build_release_call(call: BlockCalled | AskCalled) -> WorkCalled:
    """Return the call that releases the claim because the issue waits, as ``block`` and ``ask`` imply."""
    note = call.text if isinstance(call, BlockCalled) else None
    return WorkCalled(call.item, WorkCallVerb.RELEASE, call.by, call.token, text=note, waits=True)


def would_create_cycle(item: IssueId, blocker: IssueId, work: WorkModel) -> bool:
    """Return whether making ``item`` depend on ``blocker`` would create a cycle.

    It would if ``blocker`` waits for ``item``, or for a part of ``item`` that would inherit the dependency.
    """
    parts_inherit = item not in work.find_ancestors(blocker)
    return any(
        awaited == item or (parts_inherit and item in work.find_ancestors(awaited))
        for awaited in (blocker, *find_reachable(blocker, work.list_awaited_items))
    )


def _build_callers_work_view(call: BlockCalled, state: State) -> WorkModel:
    """Return the model of work, limited to the repositories that the caller may see."""
    return WorkModel(state, frozenset(call.sees).__contains__)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, (BlockCalled, AskCalled)):
        yield from map(make_item_key, find_closing_items(inbound.item, state))
    if isinstance(inbound, BlockCalled):
        awaited = find_reachable(inbound.blocker, _build_callers_work_view(inbound, state).list_awaited_items)
        items = (inbound.blocker, *islice(awaited, MAX_ITEMS_READ_FOR_CYCLE))
        inputs = dict.fromkeys(
            input_item for item in items for input_item in find_items_to_read_for_status(item, state)
        )
        yield from map(make_item_key, islice(inputs, MAX_ITEMS_READ_FOR_CYCLE))


NEEDS = DecisionNeeds(_list_read_keys)
