"""Keeps the notes and questions of a transferred issue. The fold moves its rows, but its old texts are erased."""

from bot.features.claims.facts import NOTES, NotesCopied
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import Detail
from bot.record.inbound import Inbound, ItemTransferred
from bot.record.kind import kind
from bot.record.text import Place, make_salted_text
from bot.state.feature_tables.holds import QUESTIONS
from bot.text.relations import grammar
from bot.vocabulary import TextId


@kind("note-copies")
class NoteCopies(Detail):
    texts: tuple[tuple[TextId, TextId], ...]


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    moved = asked.inbound
    if not isinstance(moved, ItemTransferred) or moved.to is None:
        return (), ()
    notes = [note.text for note in NOTES.of(asked.state).get(moved.item, ())]
    questions = QUESTIONS.of(asked.state).get(moved.item, ())
    answers = filter(None, (question.answer for question in questions))
    of_forms = [one.text for one in answers if one.text and one.comment is None]
    if not (texts := (*notes, *(question.text for question in questions), *of_forms)):
        return (), ()
    words = (await asking.read_texts(TextRequest(texts, (), grammar()))).contents
    to = moved.to.id
    copies = {
        one: make_salted_text(words[one], asked.salt(), Place(to.repo, to.number)) for one in words
    }
    return (NoteCopies(tuple((old, new.id) for old, new in copies.items())),), (*copies.values(),)


def copied(inbound: Inbound, situation: Situation) -> Decision:
    copies = situation.observed.details.get(NoteCopies)
    if copies is None or not isinstance(inbound, ItemTransferred) or inbound.to is None:
        return EMPTY_DECISION
    return Decision((NotesCopied(inbound.to.id, copies.texts),))


NEEDS = DecisionNeeds(lambda *_: (), ask=_ask)
