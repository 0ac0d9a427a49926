"""Finds the replies that newer replies have made outdated.

It uses the receipt of the newer reply, so that no reply is collapsed before its successor is on GitHub.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId
from bot.features.upkeep.folding.write import MinimizeComment
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Done, Received
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable

MAX_REPLIES_PER_THREAD = 20
"""The most replies that are remembered for one thread. Older ones are never collapsed."""


class AnswerReply(Record):
    """A reply of ecos that only answers questions, and so can become outdated."""

    comment: CommentId
    questions: tuple[str, ...]
    """The questions of this reply that no newer reply answers."""


ANSWERING_REPLIES = FeatureTable("answered", IssueId, tuple[AnswerReply, ...])
"""For each thread, the replies that can still become outdated."""
OUTDATED_REPLIES = FeatureTable("outdated-replies", CommentId, IssueId, item=lambda _, item: item)
"""The outdated replies, each with its thread, until ecos decides to collapse them."""


@kind("reply-outdated")
class ReplyOutdated(FeatureInbound):
    """Reports that newer replies have answered all questions of the reply ``comment`` again."""

    item: IssueId
    comment: CommentId

    def describe(self, log: LogFormatter) -> str:
        return f"a newer reply in {log.format_item(self.item)} repeats comment {self.comment}"


@kind("reply-retired")
class ReplyRetired(Fact):
    """Records the decision to collapse the outdated reply ``comment``."""

    item: IssueId
    comment: CommentId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        OUTDATED_REPLIES.discard(branch, self.comment)

    def describe(self, log: LogFormatter) -> str:
        return f"comment {self.comment} of {log.format_item(self.item)} is outdated"


def _record_posted_reply(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    """Remember the questions that a posted reply answers, and mark the earlier replies that it replaces as outdated."""
    reply = pending.action
    assert isinstance(reply, Reply)
    questions = {message.answered_question_key for message in reply.messages}
    if done.comment is None or not any(questions) or reply.item not in branch.items:
        return
    current_replies = []
    for earlier in ANSWERING_REPLIES.of(branch).get(reply.item, ()):
        if remaining_questions := tuple(question for question in earlier.questions if question not in questions):
            current_replies.append(AnswerReply(earlier.comment, remaining_questions))
        elif reply.folds:
            OUTDATED_REPLIES.put(branch, earlier.comment, reply.item, None)
    if all(questions):
        current_replies.append(AnswerReply(done.comment, tuple(sorted(questions))))
    if current_replies:
        ANSWERING_REPLIES.put(branch, reply.item, tuple(current_replies[-MAX_REPLIES_PER_THREAD:]), None)
    else:
        ANSWERING_REPLIES.discard(branch, reply.item)


class OutdatedWatcher(FeatureWorker):
    """The worker that reports each outdated reply to the log, so that it gets collapsed.

    Each reply has one cause, so reporting it is idempotent across leaders.
    """

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._proposed: set[CommentId] = set()

    @property
    def busy(self) -> bool:
        return bool(self._list_unreported_replies())

    def _list_unreported_replies(self) -> list[CommentId]:
        waiting = () if self._context.is_upgrading else OUTDATED_REPLIES.of(self._context.state)
        return sorted({*waiting} - self._proposed)

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(OUTDATED_REPLIES.of)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            waiting = OUTDATED_REPLIES.of(context.state)
            self._proposed.intersection_update(waiting)
            for comment in self._list_unreported_replies():
                inbound = ReplyOutdated(waiting[comment], comment)
                await context.propose(Received(inbound), f"outdated:{comment}")
                self._proposed.add(comment)
            await changed.wait()


def decide_outdated_reply(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to collapse a reply that was reported as outdated."""
    if not isinstance(inbound, ReplyOutdated):
        return EMPTY_DECISION
    item = inbound.item
    comment = inbound.comment
    if comment not in OUTDATED_REPLIES.of(situation.known):  # its issue is gone
        return EMPTY_DECISION
    return Decision((ReplyRetired(item, comment),), (MinimizeComment(item, comment),))


RECEIPT = ReceiptHandler(Reply, _record_posted_reply)
