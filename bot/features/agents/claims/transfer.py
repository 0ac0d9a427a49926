"""Copies the texts of a transferred issue's notes and questions, so that they survive the transfer.

The fold moves the issue's rows, but its old texts are erased.
"""

from bot.basics.vocabulary import TextId
from bot.features.agents.claims.facts import NOTES, NotesCopied
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import FeatureDetail
from bot.record.inbound import Inbound, ItemTransferred
from bot.record.kind import kind
from bot.record.text import Place, make_salted_text
from bot.state.feature_tables.holds import QUESTIONS
from bot.text.relations import build_grammar_settings


@kind("note-copies")
class NoteCopies(FeatureDetail):
    """The copies that were made of the texts of a transferred issue's notes, questions and answers."""

    texts: tuple[tuple[TextId, TextId], ...]
    """The id of each old text, paired with the id of its copy."""


async def _copy_texts_to_new_place(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """For a transferred issue, copy the texts of its notes, questions and dashboard answers to its new place."""
    transfer = request.inbound
    if not isinstance(transfer, ItemTransferred) or transfer.to is None:
        return (), ()
    notes = [note.text for note in NOTES.of(request.state).get(transfer.item, ())]
    questions = QUESTIONS.of(request.state).get(transfer.item, ())
    answers = filter(None, (question.answer for question in questions))
    dashboard_answers = [answer.text for answer in answers if answer.text and answer.comment is None]
    if not (texts := (*notes, *(question.text for question in questions), *dashboard_answers)):
        return (), ()
    contents = (await fetcher.read_texts(TextRequest(texts, (), build_grammar_settings()))).contents
    destination = transfer.to.id
    copies = {
        text_id: make_salted_text(contents[text_id], request.salt(), Place(destination.repo, destination.number))
        for text_id in contents
    }
    return (NoteCopies(tuple((old, new.id) for old, new in copies.items())),), (*copies.values(),)


def record_copied_notes(inbound: Inbound, situation: Situation) -> Decision:
    """Record that the notes and questions of a transferred issue now use the copies of their texts."""
    copies = situation.observed.details.get(NoteCopies)
    if copies is None or not isinstance(inbound, ItemTransferred) or inbound.to is None:
        return EMPTY_DECISION
    return Decision((NotesCopied(inbound.to.id, copies.texts),))


NEEDS = DecisionNeeds(lambda *_: (), ask=_copy_texts_to_new_place)
