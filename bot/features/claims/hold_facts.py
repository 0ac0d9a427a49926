"""The calls, facts and messages about blockers and questions, and how they change the state."""

from typing import ClassVar

from bot.frozen import replace
from bot.record.action import Reply
from bot.record.detail import Detail
from bot.record.inbound import Actor, FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.message import Message
from bot.record.payload import Done
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.holds import (
    QUESTIONS,
    Question,
    QuestionAnswer,
    find_unsettled_question,
)
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.vocabulary import CommentId, Index, Instant, IssueId, RepoId, TextId

KEPT_QUESTIONS = 20
"""Of one issue."""


@kind("block-called")
class BlockCalled(FeatureInbound):
    """``text``: a note. ``sees``: the caller's repositories, since a hidden cycle must not refuse the call."""

    item: IssueId
    by: Holder
    token: Index | None
    blocker: IssueId
    provenance: Provenance
    sees: tuple[RepoId, ...]
    text: TextId | None = None


@kind("ask-called")
class AskCalled(FeatureInbound):
    """``notified``: the logins in ``text`` that have triage rights there."""

    item: IssueId
    by: Holder
    token: Index | None
    text: TextId
    notified: tuple[str, ...] = ()
    not_planned: bool = False


@kind("answer-submitted")
class AnswerSubmitted(FeatureInbound):
    """On the dashboard, ``by`` wrote ``text`` under ``question``."""

    item: IssueId
    by: Actor
    question: TextId
    text: TextId


@kind("question-asked")
class QuestionAsked(Fact):
    item: IssueId
    by: Holder
    text: TextId
    not_planned: bool = False


@kind("question-recognised")
class QuestionRecognised(Fact):
    """ecos posted this question in ``comment``, ``at`` a time of which the ledger knows nothing."""

    item: IssueId
    by: Holder
    text: TextId
    not_planned: bool
    comment: CommentId
    at: Instant


@kind("question-answered")
class QuestionAnswered(Fact):
    """The last question has this ``answer``, which may replace an edited one. ``None``: it is open again."""

    item: IssueId
    answer: QuestionAnswer | None


@kind("question-settled")
class QuestionSettled(Fact):
    """The question about ``item`` needs no answer any more: the issue was closed, or the cause is gone."""

    item: IssueId


@kind("stop-lifted")
class StopLifted(Fact):
    """Runners may take ``item`` again, after ``/ecos stop`` or a question of ecos. What it has used still counts."""

    item: IssueId


@kind("lines-counted")
class LinesCounted(Detail):
    """The lines of a comment that are not blank. With no more lines than commands, it answers no question."""

    lines: int


@kind("question-read")
class QuestionRead(Detail):
    """The comment is ecos's, and has a question that the ledger lacks."""

    by: Holder
    text: TextId
    not_planned: bool


@kind("end-read")
class EndRead(Detail):
    """The comment is ecos's question, and says that its hold has ended. ``login``: by whom, if it says so."""

    login: str


@kind("answer-read")
class AnswerRead(Detail):
    """The comment is ecos's, and has the answer to the open question that ``login`` gave on the dashboard."""

    login: str
    text: TextId


@kind("question-posted")
class QuestionPosted(Message):
    waits: ClassVar[bool] = True

    by: Holder
    text: TextId
    notified: tuple[str, ...] = ()
    not_planned: bool = False


@kind("answer-posted")
class AnswerPosted(Message):
    waits: ClassVar[bool] = True

    login: str
    text: TextId


@kind("finish-posted")
class FinishPosted(Message):
    """``by`` finished the thread's issue without a pull request. ``how``: its note."""

    waits: ClassVar[bool] = True

    by: Holder
    how: TextId | None


@kind("cycle-refused")
class CycleRefused(Message):
    failed: ClassVar[bool] = True

    item: IssueId
    blocker: IssueId


def _ask(branch: State, fact: QuestionAsked, index: Index, now: Instant) -> None:
    _append(branch, fact.item, Question(fact.by, now, fact.text, fact.not_planned), index)


def _recognise(branch: State, fact: QuestionRecognised, index: Index, now: Instant) -> None:
    asked = Question(fact.by, fact.at, fact.text, fact.not_planned, fact.comment, recognised=True)
    _append(branch, fact.item, asked, index)


def _append(branch: State, item: IssueId, question: Question, index: Index) -> None:
    questions = (*QUESTIONS.of(branch).get(item, ()), question)
    QUESTIONS.put(branch, item, questions[-KEPT_QUESTIONS:], index)


def _replace_last(branch: State, item: IssueId, question: Question, index: Index) -> None:
    QUESTIONS.put(branch, item, (*QUESTIONS.of(branch)[item][:-1], question), index)


def _answer(branch: State, fact: QuestionAnswered, index: Index, now: Instant) -> None:
    if questions := QUESTIONS.of(branch).get(fact.item):
        _replace_last(branch, fact.item, replace(questions[-1], answer=fact.answer), index)


def settle(branch: State, item: IssueId, index: Index) -> None:
    if question := find_unsettled_question(item, branch):
        _replace_last(branch, item, replace(question, settled=True), index)


def _lift(branch: State, fact: StopLifted, index: Index, now: Instant) -> None:
    if run := AGENT_RUNS.of(branch).get(fact.item):
        AGENT_RUNS.put(branch, fact.item, replace(run, need=None), index)


def _posted(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    reply = pending.action
    if isinstance(reply, Reply) and (question := find_unsettled_question(reply.item, branch)):
        posts = (message for message in reply.messages if isinstance(message, QuestionPosted))
        if any(post.text == question.text for post in posts):
            _replace_last(branch, reply.item, replace(question, comment=done.comment), index)


FOLDS = (
    Fold(StopLifted, _lift),
    Fold(QuestionAsked, _ask),
    Fold(QuestionRecognised, _recognise),
    Fold(QuestionAnswered, _answer),
    Fold(QuestionSettled, lambda branch, fact, index, now: settle(branch, fact.item, index)),
)
RECEIPT = ReceiptHandler(Reply, _posted)
