"""Records who labels and edits an item, who allows work on it, and tells a thread whom it waits for. Pure."""

from collections.abc import Iterator

from bot.basics.vocabulary import DAY
from bot.features.agents.approvals.rules import find_added_agent_label
from bot.features.agents.runs.consent.facts import ConsentCalled, RequestsSeen, RequestWaitChanged, RequestWaitSeen
from bot.features.agents.runs.consent.texts import RequestWaitAnnounced
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import BLOCKED_LABEL
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemChange, ItemWritten
from bot.record.kind import Fact
from bot.state.feature_tables.consent import (
    REQUEST_WAITS,
    ConsentGiven,
    RequestKind,
    RequestNoted,
    WorkRequest,
    move_to_end_of_second,
)
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.repo_settings import get_hold_labels
from bot.text.skills import hash_label_as_skill

MAX_AGE_FOR_COMMENT = DAY
"""An older request gets no comment, so that an upgrade does not comment on every stale issue."""
_KINDS_FOUND_BY_RUNNERS = (RequestKind.FEEDBACK, RequestKind.PUSH, RequestKind.SOURCE)
"""These get a comment at any age. The source of a weekly copy may have changed six days before its round."""


def record_label_or_edit(inbound: Inbound, situation: Situation) -> Decision:
    """Record who has set the label for agents, edited, reopened or released an item, or edited another's comment."""
    if not isinstance(inbound, (ItemWritten, CommentWritten)) or inbound.imported:
        return EMPTY_DECISION
    if inbound.source.sender.id == situation.own_user or inbound.item.id not in situation.known.items:
        return EMPTY_DECISION
    facts = tuple(_list_facts(inbound, situation))
    return Decision(facts) if facts else EMPTY_DECISION


def _list_facts(written: ItemWritten | CommentWritten, situation: Situation) -> Iterator[Fact]:
    item = written.item
    sender = written.source.sender
    if isinstance(written, CommentWritten):
        comment = written.comment
        # It may be an answer or feedback, which would otherwise pass for its author's.
        if written.edited and comment.author.id not in (sender.id, situation.own_user):
            edited_at = move_to_end_of_second(comment.updated_at)
            yield RequestNoted(item.id, WorkRequest(RequestKind.FEEDBACK, sender, edited_at, item.id))
    elif written.change is ItemChange.EDITED:
        edited_at = move_to_end_of_second(item.updated_at)
        yield RequestNoted(item.id, WorkRequest(RequestKind.EDIT, sender, edited_at, item.id))
    elif written.change is ItemChange.REOPENED or _releases_issue(written, situation.known):
        yield RequestNoted(item.id, WorkRequest(RequestKind.RESUME, sender, item.updated_at, item.id))
    elif find_added_agent_label(written, situation.known):
        yield RequestNoted(item.id, WorkRequest(RequestKind.START, sender, item.updated_at, item.id))
        if sender.login and not sender.bot:
            yield ConsentGiven(item.id, sender, item.updated_at)


def _releases_issue(written: ItemWritten, state: State) -> bool:
    """Return whether the sender has removed a label with which people put an issue on hold."""
    repository = written.source.repository
    if written.removed_label is None or repository is None:
        return False
    of_ecos = state.written_aspects.get((written.item.id, BLOCKED_LABEL))
    if of_ecos is not None and hash_label_as_skill(of_ecos.text or "") == written.removed_label:
        return False  # It has only shown a dependency, which still counts.
    return written.removed_label in map(hash_label_as_skill, get_hold_labels(state, repository))


def decide_consent_call(inbound: Inbound, situation: Situation) -> Decision:
    facts: Iterator[Fact]
    match inbound:
        case ConsentCalled(item, by, parts, is_for_tests):
            facts = (ConsentGiven(allowed, by, is_for_tests=is_for_tests) for allowed in (item, *parts))
        case RequestsSeen(item, requests):
            facts = (RequestNoted(item, request) for request in requests if item in situation.known.items)
        case _:
            return EMPTY_DECISION
    return Decision((*facts, TerminalCommandAnswered(())))


def decide_request_wait(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, RequestWaitSeen) or inbound.item not in situation.known.items:
        return EMPTY_DECISION
    wait = inbound.wait
    stored = REQUEST_WAITS.of(situation.known).get(inbound.item)
    if wait.is_over and stored is None:
        return EMPTY_DECISION
    changed = Decision((RequestWaitChanged(inbound.item, wait),))
    was_told = stored is not None and stored.is_for_same_request(wait)
    is_stale = situation.now - wait.at > MAX_AGE_FOR_COMMENT and wait.kind not in _KINDS_FOUND_BY_RUNNERS
    if wait.is_over or was_told or is_stale:
        return changed
    return changed + decide_reply(inbound.item, RequestWaitAnnounced(wait), situation)


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, (ConsentCalled, RequestsSeen, RequestWaitSeen)):
        yield make_item_key(inbound.item)


NEEDS = DecisionNeeds(_list_read_keys)
