"""Publishes the event that tells the agent which asked a question that a person has ended the hold."""

from collections.abc import Iterator

from bot.features.agents.claims.hold_facts import QuestionAnswered
from bot.record.comment import build_comment_anchor
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, StateTransition
from bot.state.feature_tables.holds import find_open_question

CLAIM_ANSWERED_EVENT = "claim.answered"


def _list_answer_events(transition: StateTransition) -> Iterator[Change]:
    facts = transition.payload.facts if isinstance(transition.payload, Decided) else ()
    answers = {fact.item: fact.answer for fact in facts if isinstance(fact, QuestionAnswered)}
    for item, answer in answers.items():
        if answer and (question := find_open_question(item, transition.before)):
            asker = question.by
            comment = build_comment_anchor(answer.comment) if answer.comment else None
            data: dict[str, Scalar] = {"holder": str(asker), "by": answer.login, "comment": comment}
            yield Change(CLAIM_ANSWERED_EVENT, item, data=data, inbox=asker.inbox)


EVENTS = EventSource((CLAIM_ANSWERED_EVENT,), _list_answer_events)
