"""Defines the calls, facts and messages about blockers and questions, and folds the facts into the state."""

from typing import ClassVar

from bot.basics.record import replace
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, RepoId, TextId
from bot.record.action import Reply
from bot.record.detail import FeatureDetail
from bot.record.inbound import Actor, FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, name_actor
from bot.record.message import Message
from bot.record.payload import Done
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion, QuestionAnswer, find_unsettled_question
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction

MAX_QUESTIONS_PER_ISSUE = 20
"""The number of most recent questions that are kept for one issue."""


@kind("block-called")
class BlockCalled(FeatureInbound):
    """A call of the tool ``block``: the holder releases ``item`` because it has to wait for ``blocker``."""

    item: IssueId
    by: ClaimHolder
    token: Index | None
    blocker: IssueId
    provenance: Provenance
    sees: tuple[RepoId, ...]
    """The repositories that the caller may see. A cycle that is hidden from the caller must not refuse the call."""
    text: TextId | None = None
    """A note to leave at the issue."""

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} called block: {log.format_item(self.item)} waits for {log.format_item(self.blocker)}"


@kind("ask-called")
class AskCalled(FeatureInbound):
    """A call of the tool ``ask``: the holder releases ``item`` and asks a person the question in ``text``."""

    item: IssueId
    by: ClaimHolder
    token: Index | None
    text: TextId
    notified: tuple[str, ...] = ()
    """The logins mentioned in ``text`` that have triage rights in the issue's repository."""
    not_planned: bool = False
    """Whether the caller proposes to drop the issue."""
    unchanged_in: IssueId | None = None
    """The plan in whose shared run the caller found that the issue needs no change."""
    found_nothing_to_mend: bool = False
    """Whether ``text`` says that no change is needed, in place of asking something."""

    def describe(self, log: LogFormatter) -> str:
        return _describe_question(self, log)


@kind("answer-submitted")
class AnswerSubmitted(FeatureInbound):
    """The inbound that says that ``by`` answered ``question`` with ``text`` on the dashboard or the terminal."""

    item: IssueId
    by: Actor
    question: TextId
    text: TextId
    on_terminal: bool = False

    def describe(self, log: LogFormatter) -> str:
        return (
            f"on the {'terminal' if self.on_terminal else 'dashboard'}, "
            f"{name_actor(self.by)} wrote an answer about {log.format_item(self.item)}"
        )


@kind("no-change-confirmed")
class NoChangeConfirmed(FeatureInbound):
    """The inbound that says that ``by`` agrees with ``question``, by which ``item`` needs no change."""

    item: IssueId
    by: Actor
    question: TextId

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} confirmed that {log.format_item(self.item)} needs no change"


@kind("question-asked")
class QuestionAsked(Fact):
    item: IssueId
    by: ClaimHolder
    text: TextId
    not_planned: bool = False
    unchanged_in: IssueId | None = None
    foreign_head: str = ""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        question = AgentQuestion(
            self.by, now, self.text, self.not_planned, unchanged_in=self.unchanged_in, foreign_head=self.foreign_head
        )
        _append_question(branch, self.item, question, index)

    def describe(self, log: LogFormatter) -> str:
        return _describe_question(self, log)


@kind("question-recognised")
class QuestionRecognised(Fact):
    """The fact that ecos found one of its own questions in ``comment``, which the ledger lacks."""

    item: IssueId
    by: ClaimHolder
    text: TextId
    not_planned: bool
    comment: CommentId
    at: Instant
    """When the question was posted. The ledger knows nothing of that time."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        question = AgentQuestion(self.by, self.at, self.text, self.not_planned, self.comment, recognised=True)
        _append_question(branch, self.item, question, index)

    def describe(self, log: LogFormatter) -> str:
        return f"comment {self.comment} is ecos's question about {log.format_item(self.item)}"


@kind("question-answered")
class QuestionAnswered(Fact):
    """The fact that the last question about ``item`` got an answer, or lost it."""

    item: IssueId
    answer: QuestionAnswer | None
    """The answer, which may replace an earlier version after an edit. ``None`` means that the question is
    open again.
    """

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if questions := QUESTIONS.of(branch).get(self.item):
            _replace_last_question(branch, self.item, replace(questions[-1], answer=self.answer), index)

    def describe(self, log: LogFormatter) -> str:
        if self.answer is None:
            return f"the question about {log.format_item(self.item)} is open again"
        name = name_actor(self.answer.by) if self.answer.by else self.answer.login
        return f"{name} answered the question about {log.format_item(self.item)}"


@kind("question-settled")
class QuestionSettled(Fact):
    """The fact that the question about ``item`` no longer needs an answer: the issue was closed, or the cause
    is gone.
    """

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        settle_last_question(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the question about {log.format_item(self.item)} needs no answer any more"


@kind("stop-lifted")
class StopLifted(Fact):
    """The fact that runners may take ``item`` again, after a stop, a question of ecos, or the loss of its work.

    What the issue has used so far still counts against its limits.
    """

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if agent_run := AGENT_RUNS.of(branch).get(self.item):
            AGENT_RUNS.put(branch, self.item, replace(agent_run, need=None), index)
        if removed := REMOVED_WORK.of(branch).get(self.item):
            REMOVED_WORK.put(branch, self.item, replace(removed, is_released=True), index)

    def describe(self, log: LogFormatter) -> str:
        return f"runners may take {log.format_item(self.item)} again"


@kind("lines-counted")
class LinesCounted(FeatureDetail):
    """The number of lines in a comment that are not blank.

    A comment that has no more lines than commands answers no question.
    """

    lines: int


@kind("question-read")
class QuestionRead(FeatureDetail):
    """A question that was read from one of ecos's own comments, and that the ledger lacks."""

    by: ClaimHolder
    text: TextId
    not_planned: bool


@kind("end-read")
class EndRead(FeatureDetail):
    """Says that one of ecos's own question comments states that its hold has ended."""

    login: str
    """The person who ended the hold, or empty if the comment does not say."""


@kind("answer-read")
class AnswerRead(FeatureDetail):
    """An answer to the open question that ``login`` gave on the dashboard, read from one of ecos's own comments."""

    login: str
    text: TextId


@kind("question-posted")
class QuestionPosted(Message):
    """The comment with which ecos posts a worker's question on the issue."""

    waits: ClassVar[bool] = True

    by: ClaimHolder
    text: TextId
    notified: tuple[str, ...] = ()
    not_planned: bool = False
    needs_no_change: bool = False


@kind("answer-posted")
class AnswerPosted(Message):
    """The comment with which ecos quotes an answer that ``login`` gave on the dashboard or the terminal."""

    waits: ClassVar[bool] = True

    login: str
    text: TextId
    on_terminal: bool = False


@kind("finish-posted")
class FinishPosted(Message):
    """The comment that says that ``by`` finished the thread's issue without a pull request."""

    waits: ClassVar[bool] = True

    by: ClaimHolder
    how: TextId | None
    """The note that the worker gave with ``done``."""


@kind("cycle-refused")
class CycleRefused(Message):
    """The refusal to let ``item`` wait for ``blocker``, since that would create a dependency cycle."""

    failed: ClassVar[bool] = True

    item: IssueId
    blocker: IssueId


def _append_question(branch: State, item: IssueId, question: AgentQuestion, index: Index) -> None:
    questions = (*QUESTIONS.of(branch).get(item, ()), question)
    QUESTIONS.put(branch, item, questions[-MAX_QUESTIONS_PER_ISSUE:], index)


def _replace_last_question(branch: State, item: IssueId, question: AgentQuestion, index: Index) -> None:
    QUESTIONS.put(branch, item, (*QUESTIONS.of(branch)[item][:-1], question), index)


def settle_last_question(branch: State, item: IssueId, index: Index) -> None:
    """Mark the last question about ``item``, if there is one, as no longer needing an answer."""
    if question := find_unsettled_question(item, branch):
        _replace_last_question(branch, item, replace(question, settled=True), index)


def _record_question_comment(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Once the reply with a question is posted, store the id of its comment in the question."""
    reply = pending.action
    if isinstance(reply, Reply) and (question := find_unsettled_question(reply.item, branch)):
        posts = (message for message in reply.messages if isinstance(message, QuestionPosted))
        if any(post.text == question.text for post in posts):
            _replace_last_question(branch, reply.item, replace(question, comment=done.comment), index)


RECEIPT = ReceiptHandler(Reply, _record_question_comment)


def _describe_question(question: AskCalled | QuestionAsked, log: LogFormatter) -> str:
    verb = "proposed to drop" if question.not_planned else "asked about"
    return f"{question.by} {verb} {log.format_item(question.item)}: {log.quote_text(question.text)}"
