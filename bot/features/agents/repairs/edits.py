"""Keeps the requests of a comment in step with the edits of the people who made them. Pure.

Polling runs no command of an edit, so this is its only way to the agent.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.commands.feedback import FeedbackSpan
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.repairs.commands import ASKED_KEY_PREFIX, digest_address
from bot.features.agents.repairs.tracking import list_repair_read_keys
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation, TextUpdate
from bot.record.inbound import CommentWritten, Inbound
from bot.record.link import Origin
from bot.record.text import Span
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request
from bot.state.model import State


def follow_edit(inbound: Inbound, situation: Situation) -> Decision:
    """Give each request of a comment's editor its new words, or withdraw it if its remark is gone or was made again."""
    update = next((text for text in situation.heard if text.incoming.edited and text.incoming.origin.comment), None)
    if update is None or not update.stands:
        return EMPTY_DECISION
    facts = []
    for pull in _list_pulls_of_edit(inbound, situation.known):
        repair = REPAIRS.of(situation.known)[pull]
        requests = tuple(_update_requests(repair, update, situation.cause))
        if requests != repair.requests:
            facts.append(RepairNoted(pull, replace(repair, requests=requests)))
    return Decision(tuple(facts))


def _update_requests(repair: RepairState, update: TextUpdate, cause: str) -> Iterator[Request]:
    origin = update.incoming.origin
    run_again = {line.start for line in update.parsed.placed}
    unmatched = [line.remark for line in update.commands if line.remark and line.start not in run_again]
    for request in repair.requests:
        is_editors = _is_made_at(request, origin) and request.login == update.incoming.by.login
        if not is_editors or request.key.startswith(f"{ASKED_KEY_PREFIX}{cause}:"):
            yield request
            continue
        alike = (
            feedback for feedback in unmatched if digest_address(feedback.target, origin) == request.address_digest
        )
        if feedback := next(alike, None):
            unmatched.remove(feedback)
            yield _reword_request(request, feedback, update)
        elif request.key in repair.handed:
            yield request


def _reword_request(request: Request, feedback: FeedbackSpan, update: TextUpdate) -> Request:
    text = update.incoming.text
    # Where others have written too, any line may be theirs, even that of the command.
    if update.incoming.has_other_author or not (request.wish and feedback.words and text):
        return request
    return replace(request, wish=replace(request.wish, words=Span(text, feedback.words.start, feedback.words.end)))


def _is_made_at(request: Request, origin: Origin) -> bool:
    return (request.thread, request.comment) == (origin.item, origin.comment)


def _list_pulls_of_edit(inbound: Inbound, state: State) -> list[IssueId]:
    if not (isinstance(inbound, CommentWritten) and inbound.edited):
        return []
    origin = Origin(inbound.item.id, inbound.comment.id)
    rows = REPAIRS.of(state).items()
    return sorted(pull for pull, repair in rows if any(_is_made_at(request, origin) for request in repair.requests))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    for pull in _list_pulls_of_edit(inbound, state):
        yield from list_repair_read_keys(pull, state)


NEEDS = DecisionNeeds(_list_read_keys)
