"""Tells the agent that asked when a person has ended the hold."""

from collections.abc import Iterator

from bot.features.claims.hold_facts import QuestionAnswered
from bot.record.comment import build_comment_anchor
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, Transition
from bot.state.feature_tables.holds import find_open_question

ANSWERED = "claim.answered"


def _changes(step: Transition) -> Iterator[Change]:
    facts = step.payload.facts if isinstance(step.payload, Decided) else ()
    answers = {fact.item: fact.answer for fact in facts if isinstance(fact, QuestionAnswered)}
    for item, answer in answers.items():
        if answer and (question := find_open_question(item, step.before)):
            asker = question.by
            comment = build_comment_anchor(answer.comment) if answer.comment else None
            data: dict[str, Scalar] = {"holder": str(asker), "by": answer.login, "comment": comment}
            yield Change(ANSWERED, item, data=data, inbox=asker.inbox)


EVENTS = EventSource((ANSWERED,), _changes)
