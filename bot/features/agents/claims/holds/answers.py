"""Decides when a question about an issue is answered or ended.

A comment, the dashboard or ``ecos answer`` answers it. Deleting its comment or closing the issue ends it.
"""

from collections.abc import Iterator

from bot.api.feedback import has_words_for_thread
from bot.basics.record import replace
from bot.basics.vocabulary import ItemState, Permission
from bot.features.agents.claims.facts import LapsesCleared
from bot.features.agents.claims.hold_facts import (
    AnswerPosted,
    AnswerSubmitted,
    LinesCounted,
    NoChangeConfirmed,
    QuestionAnswered,
    QuestionSettled,
)
from bot.features.agents.claims.holds.confirmation import CloseUnchanged
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.fact import DELETED_TEXT_TIME, Fact, TerminalCommandAnswered
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemWritten
from bot.record.link import Origin
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.snapshots import Actor, CommentSnapshot
from bot.state.events import get_item_state
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.holds import (
    QUESTIONS,
    AgentQuestion,
    QuestionAnswer,
    find_open_question,
    find_unsettled_question,
)
from bot.state.feature_tables.repairs import get_right_to_ask, is_persons_pull
from bot.state.model import State
from bot.text.relations import build_grammar_settings


def track_answers(inbound: Inbound, situation: Situation) -> Decision:
    """Record how a comment, a deletion, a change of the issue or the dashboard's form affects the issue's
    last question.
    """
    if isinstance(inbound, (AnswerSubmitted, NoChangeConfirmed)):
        return _decide_submitted_answer(inbound, situation)
    if not isinstance(inbound, (CommentWritten, CommentDeleted, ItemWritten)):
        return EMPTY_DECISION
    item = inbound.item.id
    state = situation.known
    if not (questions := QUESTIONS.of(state).get(item)):
        return EMPTY_DECISION
    facts: list[Fact] = []
    if isinstance(inbound, CommentWritten) and _may_be_answer(inbound, state):
        facts += _evaluate_comment_as_answer(inbound, questions[-1], situation)
    elif isinstance(inbound, CommentWritten) and _is_ended_by_command_in_comment(questions[-1], situation):
        facts += _evaluate_comment_as_answer(inbound, replace(questions[-1], answer=None), situation)
    elif isinstance(inbound, CommentDeleted) and not is_persons_pull(item, state):
        facts += _evaluate_deleted_comment(inbound, questions[-1], situation)
    if isinstance(inbound, CommentWritten) and not facts:
        facts += _replay_earlier_release(inbound, situation)
    if find_unsettled_question(item, state) and get_item_state(state, item) is not ItemState.OPEN:
        facts.append(QuestionSettled(item))
    return Decision(tuple(facts))


def _decide_submitted_answer(form: AnswerSubmitted | NoChangeConfirmed, situation: Situation) -> Decision:
    """Accept or refuse an answer or a confirmation from the dashboard or the terminal.

    ecos quotes an accepted answer on the issue, where the question is.
    """
    item = form.item
    question = find_open_question(form.item, situation.known)
    right = build_submitter_provenance(form.by, item.repo, situation).right
    required_right = get_right_to_ask(item, situation.known)
    if not (_is_person(form.by, situation.known) and right.is_at_least(required_right)):
        refusal = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "release", required_right.name.lower())
        return Decision((TerminalCommandAnswered((refusal,)),))
    outdated = Decision((TerminalCommandAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    if question is None or question.not_planned or question.text != form.question:
        return outdated
    if isinstance(form, NoChangeConfirmed):
        closing = Decision((TerminalCommandAnswered(()),), (CloseUnchanged(item, question.text),))
        return closing if question.unchanged_in else outdated
    answered = QuestionAnswered(item, QuestionAnswer(form.by.login, situation.now, text=form.text, by=form.by))
    posted = decide_reply(item, AnswerPosted(form.by.login, form.text, form.on_terminal), situation)
    return Decision((answered, LapsesCleared(item), TerminalCommandAnswered(()))) + posted


def _may_be_answer(written: CommentWritten, state: State) -> bool:
    """Return whether the comment is the stored answer of the last question, or follows an open question.

    No comment answers a draft to drop the issue as "not planned": only closing it or a release decides
    that. Nor does one answer on a person's pull request, where "I'll do it myself" must not lead to a push.
    """
    questions = QUESTIONS.of(state).get(written.item.id)
    if not questions or is_persons_pull(written.item.id, state):
        return False
    question = questions[-1]
    if question.answer is not None:
        return question.answer.comment == written.comment.id
    return not (question.settled or question.not_planned) and _is_after_question(written.comment, question)


def _is_ended_by_command_in_comment(question: AgentQuestion, situation: Situation) -> bool:
    """Return whether a command in the comment that is being decided has just ended the hold of ``question``.

    The comment's other lines still count as the answer.
    """
    was_open = situation.observed.details.get(LinesCounted) is not None
    answer = question.answer
    return was_open and answer is not None and (answer.comment, answer.at) == (None, situation.now)


def _is_after_recognised_question(written: CommentWritten, state: State) -> bool:
    """Return whether the comment follows an open question that was recovered from ecos's own comment."""
    question = find_open_question(written.item.id, state)
    return question is not None and question.recognised and _is_after_question(written.comment, question)


def _replay_earlier_release(written: CommentWritten, situation: Situation) -> Iterator[Fact]:
    """Yield the fact that ends a recovered question, if this comment has the command that ended it the first time.

    This is needed since that old command may not be run again.
    """
    item = written.item.id
    comment = written.comment
    if not _is_after_recognised_question(written, situation.known) or not _may_writers_answer(written, situation):
        return
    texts = (text for text in situation.heard if text.incoming.origin == Origin(item, comment.id))
    if any(_is_claim_or_release_of_thread(key) for text in texts for key in text.keys):
        yield QuestionAnswered(item, QuestionAnswer(comment.author.login, comment.created_at, by=comment.author))


def _is_claim_or_release_of_thread(command: str) -> bool:
    """Return whether the canonical ``command`` is a claim or a release that names no item."""
    return command.partition(" ")[0] in ("claim", "release") and "#" not in command


def _may_writers_answer(written: CommentWritten, situation: Situation) -> bool:
    """Return whether the comment's author and its editor are both people with triage rights."""
    return all(
        _is_person(writer, situation.known)
        and situation.get_permission(writer.id, written.item.id.repo).is_at_least(Permission.TRIAGE)
        for writer in _list_comment_writers(written)
    )


def _is_after_question(comment: CommentSnapshot, question: AgentQuestion) -> bool:
    """Return whether ``comment`` was written after ``question``.

    Comment ids are compared if possible, since GitHub's ids grow. GitHub's clock may differ from ours, and
    has only whole seconds.
    """
    if question.comment is not None:
        return comment.id > question.comment
    return comment.created_at // 1_000 >= question.at // 1_000


def _list_comment_writers(written: CommentWritten) -> tuple[Actor, ...]:
    """Return the comment's author, and also its editor if a webhook shows another one."""
    author = written.comment.author
    return (author,) if written.imported else (*dict.fromkeys((author, written.source.sender)),)


def _evaluate_comment_as_answer(
    written: CommentWritten, question: AgentQuestion, situation: Situation
) -> Iterator[Fact]:
    """Yield the facts that make the comment the answer to ``question``, update that answer, or withdraw it."""
    item = written.item.id
    comment = written.comment
    state = situation.known
    origin = Origin(item, comment.id)
    line_count = situation.observed.details.get(LinesCounted)
    statement = state.statements.get(origin)
    if statement is not None and (
        statement.written_at == DELETED_TEXT_TIME or statement.written_at > comment.updated_at
    ):
        return
    texts = [text for text in situation.heard if text.incoming.origin == origin]
    if question.unchanged_in and any(key.partition(" ")[0] == "close" for text in texts for key in text.keys):
        return  # "Agreed" beside `/ecos close` must not give the issue back to an agent.
    command_line_count = sum(len({command.start for command in text.commands}) for text in texts)
    answer = QuestionAnswer(comment.author.login, comment.updated_at, comment.id, comment.body, comment.author)
    if not (_may_writers_answer(written, situation) and line_count and line_count.lines > command_line_count):
        yield from _withdraw_answer(written, question)
    elif question.answer is None:
        yield from (QuestionAnswered(item, answer), LapsesCleared(item))
    elif question.answer.at < answer.at or (written.edited and question.answer.at == answer.at):
        yield QuestionAnswered(item, answer)


def _is_person(writer: Actor, state: State) -> bool:
    """Return whether ``writer`` is a person, and neither a bot nor an agent's account.

    ecos's own comments arrive as those of a bot, even if it writes with a user's token.
    """
    return bool(writer.login) and not writer.bot and find_agent_by_bot_login(writer.login, state) is None


def _evaluate_deleted_comment(deleted: CommentDeleted, question: AgentQuestion, situation: Situation) -> Iterator[Fact]:
    """Yield the facts for a deleted comment: deleting the answer withdraws it, and deleting the question ends
    the hold.
    """
    sender = deleted.source.sender
    if question.answer is not None:
        if question.answer.comment == deleted.comment:
            yield from _withdraw_answer(deleted, question)
    elif question.comment == deleted.comment and sender.id != situation.own_user and not question.settled:
        yield QuestionAnswered(deleted.item.id, QuestionAnswer(sender.login, situation.now, by=sender))


def _withdraw_answer(inbound: CommentWritten | CommentDeleted, question: AgentQuestion) -> Iterator[Fact]:
    """Yield the fact that removes the answer of ``question``, if it has one.

    The question is then open again, unless work has gone on meanwhile.
    """
    if question.answer is not None:
        emptied = replace(question.answer, comment=None, text=None)
        yield QuestionAnswered(inbound.item.id, emptied if question.settled else None)


def _list_users_to_authorize(inbound: Inbound, state: State) -> Iterator[Actor]:
    """Yield the people who may be answering a question, since their permissions must be fetched."""
    if isinstance(inbound, (AnswerSubmitted, NoChangeConfirmed)):
        yield inbound.by
    if isinstance(inbound, CommentWritten) and (
        _may_be_answer(inbound, state) or _is_after_recognised_question(inbound, state)
    ):
        yield from (writer for writer in _list_comment_writers(inbound) if _is_person(writer, state))


async def _count_comment_lines(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """Count the lines that are not blank in a comment that may answer a question."""
    written = request.inbound
    if not isinstance(written, CommentWritten) or not _may_be_answer(written, request.state):
        return (), ()
    if (body := written.comment.body) is None:
        return (), ()
    content = (await fetcher.read_texts(TextRequest((body,), (), build_grammar_settings()))).contents.get(body, "")
    if not has_words_for_thread(content, written.item.id, request.state):  # A remark for another item is no answer.
        return (LinesCounted(0),), ()
    return (LinesCounted(sum(bool(line.strip()) for line in content.splitlines())),), ()


NEEDS = DecisionNeeds(lambda *_: (), _list_users_to_authorize, _count_comment_lines)
