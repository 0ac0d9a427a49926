"""Recognises a question that ecos posted and the ledger lacks, as after a restore or in a new data folder.

Only comments of ecos's own account count, so a copy holds nothing up. The later comments of the thread are decided
after it, and answer it as they did the first time.
"""

from bot.features.claims.hold_facts import (
    AnswerRead,
    EndRead,
    QuestionAnswered,
    QuestionRead,
    QuestionRecognised,
    QuestionSettled,
)
from bot.github.own.question_comment import PostedQuestion, read_answer, read_question
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.inbound import CommentWritten, Inbound
from bot.record.kind import Fact
from bot.record.text import Place, make_salted_text
from bot.state.feature_tables.claims import TERMINAL_HOLDER, Holder
from bot.state.feature_tables.holds import QUESTIONS, QuestionAnswer, find_open_question
from bot.state.model import State
from bot.text.relations import grammar
from bot.vocabulary import ItemKind, ItemState


def recognise_question(inbound: Inbound, situation: Situation) -> Decision:
    """Record the question or the answer that was read in one of ecos's comments."""
    if not isinstance(inbound, CommentWritten):
        return EMPTY_DECISION
    item = inbound.item.id
    comment = inbound.comment
    details = situation.observed.details
    facts: list[Fact] = []
    if (asked := details.get(QuestionRead)) is not None:
        fact = QuestionRecognised(
            item=item,
            by=asked.by,
            text=asked.text,
            not_planned=asked.not_planned,
            comment=comment.id,
            at=comment.created_at,
        )
        facts.append(fact)
    if (ended := details.get(EndRead)) is not None:
        answer = QuestionAnswer(ended.login, comment.updated_at)
        facts.append(QuestionAnswered(item, answer) if ended.login else QuestionSettled(item))
    if (answered := details.get(AnswerRead)) is not None:
        answer = QuestionAnswer(answered.login, comment.created_at, text=answered.text)
        facts.append(QuestionAnswered(item, answer))
    return Decision(tuple(facts))


async def _read_own_comment(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    written = asked.inbound
    if not isinstance(written, CommentWritten) or written.comment.author.id != asked.app.user:
        return (), ()
    item = written.item
    body = written.comment.body
    is_open_issue = (item.kind, item.state) == (ItemKind.ISSUE, ItemState.OPEN)
    waiting = find_open_question(item.id, asked.state)
    is_waiting = waiting is not None and waiting.comment == written.comment.id
    is_news = is_waiting or _follows_known_questions(written, asked.state)
    if body is None or not is_open_issue or not is_news:
        return (), ()
    questions = QUESTIONS.of(asked.state).get(item.id, ())
    unposted = [question.text for question in questions if question.comment is None]
    words = (await asking.read_texts(TextRequest((body, *unposted), (), grammar()))).contents
    place = Place(item.id.repo, item.id.number)

    if (question := read_question(words.get(body, ""))) is not None:
        ended = () if question.ended_by is None else (EndRead(question.ended_by),)
        if is_waiting:
            return ended, ()
        # A known question has no comment before its receipt, and after a transfer.
        if any(_has_same_words(words.get(text), question) for text in unposted):
            return (), ()
        text = make_salted_text(question.words, asked.salt(), place)
        by = Holder(question.agent, question.login) if question.agent else TERMINAL_HOLDER
        return (QuestionRead(by, text.id, question.not_planned), *ended), (text,)

    answer = read_answer(words.get(body, ""))
    if answer is None or is_waiting or waiting is None or waiting.comment is None:
        return (), ()
    text = make_salted_text(answer.words, asked.salt(), place)
    return (AnswerRead(answer.login, text.id),), (text,)


def _follows_known_questions(written: CommentWritten, state: State) -> bool:
    questions = QUESTIONS.of(state).get(written.item.id, ())
    return all(written.comment.id > (question.comment or 0) for question in questions)


def _has_same_words(known: str | None, posted: PostedQuestion) -> bool:
    """Compare only letters and digits, since posting changes blanks and signs. An erased text may be the same."""
    if known is None:
        return True
    return [*filter(str.isalnum, known)] == [*filter(str.isalnum, posted.words)]


NEEDS = DecisionNeeds(lambda *_: (), ask=_read_own_comment)
