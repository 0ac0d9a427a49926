"""Finds outdated replies. It uses the newer reply's receipt, so that none is folded before its successor exists."""

from bot.features.folding.write import Minimize
from bot.frozen import dataclass
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.payload import Done, Received
from bot.state.fold.facts import Fold
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, Index, Instant, IssueId

MOST = 20
"""Replies of one thread that are remembered; older ones stay as they are."""


@dataclass(frozen=True, slots=True)
class Answered:
    """A reply that only answers questions. ``questions``: those that no newer reply answers."""

    comment: CommentId
    questions: tuple[str, ...]


ANSWERED = FeatureTable("answered", IssueId, tuple[Answered, ...])
OUTDATED = FeatureTable("outdated-replies", CommentId, IssueId, item=lambda _, item: item)
"""The outdated replies, until the decision to fold them."""


@kind("reply-outdated")
class ReplyOutdated(FeatureInbound):
    item: IssueId
    comment: CommentId


@kind("reply-retired")
class ReplyRetired(Fact):
    item: IssueId
    comment: CommentId


def _replied(branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
    reply = pending.action
    assert isinstance(reply, Reply)
    questions = {one.question_key for one in reply.messages}
    if done.comment is None or not any(questions) or reply.item not in branch.items:
        return
    kept = []
    for one in ANSWERED.of(branch).get(reply.item, ()):
        if left := tuple(question for question in one.questions if question not in questions):
            kept.append(Answered(one.comment, left))
        elif reply.folds:
            OUTDATED.put(branch, one.comment, reply.item, None)
    if all(questions):
        kept.append(Answered(done.comment, tuple(sorted(questions))))
    if kept:
        ANSWERED.put(branch, reply.item, tuple(kept[-MOST:]), None)
    else:
        ANSWERED.discard(branch, reply.item)


class OutdatedWatcher(FeatureWorker):
    """Each reply has one cause, so proposing it is idempotent across leaders."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._proposed: set[CommentId] = set()

    @property
    def busy(self) -> bool:
        return bool(self._due())

    def _due(self) -> list[CommentId]:
        waiting = () if self._context.is_upgrading else OUTDATED.of(self._context.state)
        return sorted({*waiting} - self._proposed)

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(OUTDATED.of)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            waiting = OUTDATED.of(context.state)
            self._proposed.intersection_update(waiting)
            for comment in self._due():
                found = ReplyOutdated(waiting[comment], comment)
                await context.propose(Received(found), f"outdated:{comment}")
                self._proposed.add(comment)
            await changed.wait()


def outdated(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, ReplyOutdated):
        return EMPTY_DECISION
    item = inbound.item
    comment = inbound.comment
    if comment not in OUTDATED.of(situation.known):  # its issue is gone
        return EMPTY_DECISION
    return Decision((ReplyRetired(item, comment),), (Minimize(item, comment),))


RECEIPT = ReceiptHandler(Reply, _replied)
FOLD = Fold(ReplyRetired, lambda branch, fact, *_: OUTDATED.discard(branch, fact.comment))
SENTENCES = (
    LogDescription(
        ReplyOutdated,
        lambda one, log: (
            f"a newer reply in {log.format_item(one.item)} repeats comment {one.comment}"
        ),
    ),
    LogDescription(
        ReplyRetired,
        lambda one, log: f"comment {one.comment} of {log.format_item(one.item)} is outdated",
    ),
)
