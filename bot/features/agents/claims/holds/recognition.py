"""Recovers a question that ecos posted but that the ledger lacks, as after a restore or in a new data folder.

Only comments of ecos's own account count, so somebody else's copy of a question puts nothing on hold. The
later comments of the thread are decided afterwards, and answer the question as they did the first time.
"""

from bot.basics.vocabulary import ItemKind, ItemState
from bot.features.agents.claims.hold_facts import (
    AnswerRead,
    EndRead,
    QuestionAnswered,
    QuestionRead,
    QuestionRecognised,
    QuestionSettled,
)
from bot.github.own.question_comment import PostedQuestion, read_answer, read_question
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.inbound import CommentWritten, Inbound
from bot.record.kind import Fact
from bot.record.text import Place, make_salted_text
from bot.state.feature_tables.claims import TERMINAL_HOLDER, ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, QuestionAnswer, find_open_question
from bot.state.model import State
from bot.text.relations import build_grammar_settings


def recognise_question(inbound: Inbound, situation: Situation) -> Decision:
    """Record the question or the answer that was read in one of ecos's comments."""
    if not isinstance(inbound, CommentWritten):
        return EMPTY_DECISION
    item = inbound.item.id
    comment = inbound.comment
    details = situation.observed.details
    facts: list[Fact] = []
    if (question_read := details.get(QuestionRead)) is not None:
        fact = QuestionRecognised(
            item=item,
            by=question_read.by,
            text=question_read.text,
            not_planned=question_read.not_planned,
            comment=comment.id,
            at=comment.created_at,
        )
        facts.append(fact)
    if (end_read := details.get(EndRead)) is not None:
        answer = QuestionAnswer(end_read.login, comment.updated_at)
        facts.append(QuestionAnswered(item, answer) if end_read.login else QuestionSettled(item))
    if (answer_read := details.get(AnswerRead)) is not None:
        answer = QuestionAnswer(answer_read.login, comment.created_at, text=answer_read.text)
        facts.append(QuestionAnswered(item, answer))
    return Decision(tuple(facts))


async def _read_own_comment(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """Parse one of ecos's own comments for a question, an answer or the end of a hold that the ledger lacks."""
    written = request.inbound
    if not isinstance(written, CommentWritten) or written.comment.author.id != request.app.user:
        return (), ()
    item = written.item
    body = written.comment.body
    is_open_issue = (item.kind, item.state) == (ItemKind.ISSUE, ItemState.OPEN)
    pending_question = find_open_question(item.id, request.state)
    is_pending_question = pending_question is not None and pending_question.comment == written.comment.id
    is_relevant = is_pending_question or _is_after_all_known_questions(written, request.state)
    if body is None or not is_open_issue or not is_relevant:
        return (), ()
    questions = QUESTIONS.of(request.state).get(item.id, ())
    unposted = [question.text for question in questions if question.comment is None]
    contents = (await fetcher.read_texts(TextRequest((body, *unposted), (), build_grammar_settings()))).contents
    place = Place(item.id.repo, item.id.number)

    if (question := read_question(contents.get(body, ""))) is not None:
        ended = () if question.ended_by is None else (EndRead(question.ended_by),)
        if is_pending_question:
            return ended, ()
        # A known question has no comment before its receipt, and after a transfer.
        if any(_is_same_question_text(contents.get(text), question) for text in unposted):
            return (), ()
        text = make_salted_text(question.words, request.salt(), place)
        asker = ClaimHolder(question.agent, question.login) if question.agent else TERMINAL_HOLDER
        return (QuestionRead(asker, text.id, question.not_planned), *ended), (text,)

    answer = read_answer(contents.get(body, ""))
    if answer is None or is_pending_question or pending_question is None or pending_question.comment is None:
        return (), ()
    text = make_salted_text(answer.words, request.salt(), place)
    return (AnswerRead(answer.login, text.id),), (text,)


def _is_after_all_known_questions(written: CommentWritten, state: State) -> bool:
    questions = QUESTIONS.of(state).get(written.item.id, ())
    return all(written.comment.id > (question.comment or 0) for question in questions)


def _is_same_question_text(stored_text: str | None, posted: PostedQuestion) -> bool:
    """Return whether a stored question and a posted one have the same text.

    Only letters and digits are compared, since posting changes blanks and punctuation. An erased text may be
    the same, and so counts as equal.
    """
    if stored_text is None:
        return True
    return [*filter(str.isalnum, stored_text)] == [*filter(str.isalnum, posted.words)]


NEEDS = DecisionNeeds(lambda *_: (), ask=_read_own_comment)
