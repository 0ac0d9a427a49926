"""Records which comments of people a runner's attempt has in its prompt."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.attempts import MAX_ATTEMPTS_KEPT
from bot.state.feature_tables.comment_receipts import COMMENT_RECEIPTS, CommentReceipt
from bot.state.feature_tables.consent import RequestNoted, WorkRequest
from bot.state.model import State


@kind("comments-fetched")
class CommentsFetched(FeatureInbound):
    """A runner has fetched the context for the prompt of an attempt at ``item``."""

    item: IssueId
    receipt: CommentReceipt
    requests: tuple[WorkRequest, ...] = ()
    """Who has written the comments, as far as that is new."""

    def describe(self, log: LogFormatter) -> str:
        return f"a runner read the comments for {log.format_item(self.item)}"


@kind("comments-handed")
class CommentsHanded(Fact):
    """An attempt at ``item`` has these comments in its prompt, if it starts an agent."""

    item: IssueId
    receipt: CommentReceipt

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        others = (old for old in COMMENT_RECEIPTS.of(branch).get(self.item, ()) if old.token != self.receipt.token)
        COMMENT_RECEIPTS.put(branch, self.item, (*others, self.receipt)[-MAX_ATTEMPTS_KEPT:], index)

    def describe(self, log: LogFormatter) -> str:
        return f"comments in the prompt for {log.format_item(self.item)}: {len(self.receipt.versions)}"


def _decide_receipt(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, CommentsFetched):
        return EMPTY_DECISION
    facts: list[Fact] = [CommentsHanded(inbound.item, inbound.receipt)]
    if inbound.requests:
        facts += (RequestNoted(inbound.item, request) for request in inbound.requests)
        facts.append(TerminalCommandAnswered(()))
    return Decision(tuple(facts))


FEATURE = Feature(
    tables=(COMMENT_RECEIPTS,),
    rules=(_decide_receipt,),
)
