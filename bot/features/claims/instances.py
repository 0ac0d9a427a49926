"""A claim moves to the instance of its agent that uses its token, as when work goes on in a new worktree."""

from bot.features.claims.facts import ClaimRenewed
from bot.features.claims.inbounds import WorkCalled
from bot.features.claims.rules import holds
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.claims import CLAIMS
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("claim-moved")
class ClaimMoved(Fact):
    item: IssueId
    instance: str


def moved(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, WorkCalled):
        return EMPTY_DECISION
    claim = CLAIMS.of(situation.known).get(inbound.item)
    if claim is None or claim.holder.is_same(inbound.by) or not holds(inbound, claim):
        return EMPTY_DECISION
    return Decision((ClaimMoved(inbound.item, inbound.by.instance), ClaimRenewed(inbound.item)))


def _move(branch: State, fact: ClaimMoved, index: Index, now: Instant) -> None:
    if claim := CLAIMS.of(branch).get(fact.item):
        holder = replace(claim.holder, instance=fact.instance)
        CLAIMS.put(branch, fact.item, replace(claim, holder=holder), index)


FOLD = Fold(ClaimMoved, _move)
SENTENCE = LogDescription(
    ClaimMoved,
    lambda one, log: f"the claim of {log.format_item(one.item)} moved to another instance",
)
