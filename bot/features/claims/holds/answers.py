"""What webhooks mean for a question: a comment answers it, a deletion or the issue's closing ends it.

The dashboard's form answers it too.
"""

from collections.abc import Iterator

from bot.features.claims.facts import LapsesCleared
from bot.features.claims.hold_facts import (
    AnswerPosted,
    AnswerSubmitted,
    LinesCounted,
    QuestionAnswered,
    QuestionSettled,
)
from bot.frozen import replace
from bot.orchestrator.inputs.command_answer import build_submitter_provenance
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.fact import DELETED_TEXT_TIME, Fact, OperatorAnswered
from bot.record.inbound import CommentDeleted, CommentWritten, Inbound, ItemWritten
from bot.record.link import Origin
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.snapshots import Actor, CommentSnapshot
from bot.state.events import get_item_state
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.holds import (
    QUESTIONS,
    Question,
    QuestionAnswer,
    find_open_question,
    find_unsettled_question,
)
from bot.state.model import State
from bot.text.relations import grammar
from bot.vocabulary import ItemState, Permission


def noticed(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, AnswerSubmitted):
        return _submitted(inbound, situation)
    if not isinstance(inbound, (CommentWritten, CommentDeleted, ItemWritten)):
        return EMPTY_DECISION
    item = inbound.item.id
    state = situation.known
    if not (questions := QUESTIONS.of(state).get(item)):
        return EMPTY_DECISION
    facts: list[Fact] = []
    if isinstance(inbound, CommentWritten) and _may_answer(inbound, state):
        facts += _commented(inbound, questions[-1], situation)
    elif isinstance(inbound, CommentWritten) and _ended_by_command(questions[-1], situation):
        facts += _commented(inbound, replace(questions[-1], answer=None), situation)
    elif isinstance(inbound, CommentDeleted):
        facts += _deleted(inbound, questions[-1], situation)
    if isinstance(inbound, CommentWritten) and not facts:
        facts += _released_before(inbound, situation)
    if find_unsettled_question(item, state) and get_item_state(state, item) is not ItemState.OPEN:
        facts.append(QuestionSettled(item))
    return Decision(tuple(facts))


def _submitted(form: AnswerSubmitted, situation: Situation) -> Decision:
    """Ecos quotes the answer on the issue, where the question is."""
    item = form.item
    question = find_open_question(form.item, situation.known)
    right = build_submitter_provenance(form.by, item.repo, situation).right
    if not (_is_person(form.by, situation.known) and right.is_at_least(Permission.TRIAGE)):
        refused = MistakeNoted(MistakeKind.NOT_PERMITTED, None, "release", "triage")
        return Decision((OperatorAnswered((refused,)),))
    if question is None or question.not_planned or question.text != form.question:
        return Decision((OperatorAnswered((MistakeNoted(MistakeKind.NO_SUCH_ITEM),)),))
    answered = QuestionAnswered(item, QuestionAnswer(form.by.login, situation.now, text=form.text))
    posted = decide_reply(item, AnswerPosted(form.by.login, form.text), situation)
    return Decision((answered, LapsesCleared(item), OperatorAnswered(()))) + posted


def _may_answer(written: CommentWritten, state: State) -> bool:
    """Whether it is the answer, or follows an open question. Only closing or a release decides on "not planned"."""
    questions = QUESTIONS.of(state).get(written.item.id)
    if not questions:
        return False
    question = questions[-1]
    if question.answer is not None:
        return question.answer.comment == written.comment.id
    return not (question.settled or question.not_planned) and _follows(written.comment, question)


def _ended_by_command(question: Question, situation: Situation) -> bool:
    """Whether a command in this very comment ended the hold. The comment's other lines are still the answer."""
    was_open = situation.observed.details.get(LinesCounted) is not None
    answer = question.answer
    return was_open and answer is not None and (answer.comment, answer.at) == (None, situation.now)


def _follows_recognised(written: CommentWritten, state: State) -> bool:
    question = find_open_question(written.item.id, state)
    return question is not None and question.recognised and _follows(written.comment, question)


def _released_before(written: CommentWritten, situation: Situation) -> Iterator[Fact]:
    """End a recognised question at the command that ended it the first time. That command may not run again."""
    item = written.item.id
    comment = written.comment
    if not _follows_recognised(written, situation.known) or not _have_rights(written, situation):
        return
    heard = (text for text in situation.heard if text.incoming.origin == Origin(item, comment.id))
    if any(_ends_hold_here(key) for text in heard for key in text.keys):
        yield QuestionAnswered(item, QuestionAnswer(comment.author.login, comment.created_at))


def _ends_hold_here(command: str) -> bool:
    """Whether the canonical ``command`` is a claim or a release that names no item."""
    return command.partition(" ")[0] in ("claim", "release") and "#" not in command


def _have_rights(written: CommentWritten, situation: Situation) -> bool:
    return all(
        _is_person(writer, situation.known)
        and situation.get_permission(writer.id, written.item.id.repo).is_at_least(Permission.TRIAGE)
        for writer in _writers(written)
    )


def _follows(comment: CommentSnapshot, question: Question) -> bool:
    """GitHub's ids grow. Its clock may differ from ours, and has whole seconds."""
    if question.comment is not None:
        return comment.id > question.comment
    return comment.created_at // 1_000 >= question.at // 1_000


def _writers(written: CommentWritten) -> tuple[Actor, ...]:
    author = written.comment.author
    return (author,) if written.imported else (*dict.fromkeys((author, written.source.sender)),)


def _commented(written: CommentWritten, question: Question, situation: Situation) -> Iterator[Fact]:
    item = written.item.id
    comment = written.comment
    state = situation.known
    origin = Origin(item, comment.id)
    counted = situation.observed.details.get(LinesCounted)
    statement = state.statements.get(origin)
    if statement is not None and (
        statement.at == DELETED_TEXT_TIME or statement.at > comment.updated_at
    ):
        return
    heard = (text for text in situation.heard if text.incoming.origin == origin)
    commands = sum(max(len(text.reading.placed), len(text.keys)) for text in heard)
    answer = QuestionAnswer(comment.author.login, comment.updated_at, comment.id, comment.body)
    if not (_have_rights(written, situation) and counted and counted.lines > commands):
        yield from _withdrawn(written, question)
    elif question.answer is None:
        yield from (QuestionAnswered(item, answer), LapsesCleared(item))
    elif question.answer.at < answer.at or (written.edited and question.answer.at == answer.at):
        yield QuestionAnswered(item, answer)


def _is_person(writer: Actor, state: State) -> bool:
    """With a user's token, too, ecos's own comments arrive as a bot's."""
    return (
        bool(writer.login)
        and not writer.bot
        and find_agent_by_bot_login(writer.login, state) is None
    )


def _deleted(deleted: CommentDeleted, question: Question, situation: Situation) -> Iterator[Fact]:
    sender = deleted.source.sender
    if question.answer is not None:
        if question.answer.comment == deleted.comment:
            yield from _withdrawn(deleted, question)
    elif (
        question.comment == deleted.comment
        and sender.id != situation.own_user
        and not question.settled
    ):
        yield QuestionAnswered(deleted.item.id, QuestionAnswer(sender.login, situation.now))


def _withdrawn(inbound: CommentWritten | CommentDeleted, question: Question) -> Iterator[Fact]:
    """The question is open again, unless work went on meanwhile."""
    if question.answer is not None:
        emptied = replace(question.answer, comment=None, text=None)
        yield QuestionAnswered(inbound.item.id, emptied if question.settled else None)


def _people(inbound: Inbound, state: State) -> Iterator[Actor]:
    if isinstance(inbound, AnswerSubmitted):
        yield inbound.by
    if isinstance(inbound, CommentWritten) and (
        _may_answer(inbound, state) or _follows_recognised(inbound, state)
    ):
        yield from (writer for writer in _writers(inbound) if _is_person(writer, state))


async def _count_lines(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    written = asked.inbound
    if not isinstance(written, CommentWritten) or not _may_answer(written, asked.state):
        return (), ()
    if (body := written.comment.body) is None:
        return (), ()
    words = (await asking.read_texts(TextRequest((body,), (), grammar()))).contents.get(body, "")
    return (LinesCounted(sum(bool(line.strip()) for line in words.splitlines())),), ()


NEEDS = DecisionNeeds(lambda *_: (), _people, _count_lines)
