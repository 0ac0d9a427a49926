"""Records which comments of people a runner's attempt has in its prompt."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.feature import Feature
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import MAX_ATTEMPTS_KEPT
from bot.state.feature_tables.comment_receipts import COMMENT_RECEIPTS, CommentReceipt
from bot.state.feature_tables.consent import RequestNoted, WorkRequest
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("comments-fetched")
class CommentsFetched(FeatureInbound):
    """A runner has fetched the context for the prompt of an attempt at ``item``."""

    item: IssueId
    receipt: CommentReceipt
    requests: tuple[WorkRequest, ...] = ()
    """Who has written the comments, as far as that is new."""


@kind("comments-handed")
class CommentsHanded(Fact):
    """An attempt at ``item`` has these comments in its prompt, if it starts an agent."""

    item: IssueId
    receipt: CommentReceipt


def _decide_receipt(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, CommentsFetched):
        return EMPTY_DECISION
    facts: list[Fact] = [CommentsHanded(inbound.item, inbound.receipt)]
    if inbound.requests:
        facts += (RequestNoted(inbound.item, request) for request in inbound.requests)
        facts.append(TerminalCommandAnswered(()))
    return Decision(tuple(facts))


def _fold_comments_handed(branch: State, fact: CommentsHanded, index: Index, now: Instant) -> None:
    others = (old for old in COMMENT_RECEIPTS.of(branch).get(fact.item, ()) if old.token != fact.receipt.token)
    COMMENT_RECEIPTS.put(branch, fact.item, (*others, fact.receipt)[-MAX_ATTEMPTS_KEPT:], index)


RECEIPTS = Feature(
    folds=(FactFold(CommentsHanded, _fold_comments_handed),),
    tables=(COMMENT_RECEIPTS,),
    rules=(_decide_receipt,),
    log_descriptions=(
        LogDescription(
            CommentsFetched, lambda call, log: f"a runner read the comments for {log.format_item(call.item)}"
        ),
        LogDescription(
            CommentsHanded,
            lambda fact, log: f"comments in the prompt for {log.format_item(fact.item)}: {len(fact.receipt.versions)}",
        ),
    ),
)
