"""Moves a claim to the instance of its agent that uses its token, as when work goes on in a new worktree."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.claims.facts import ClaimRenewed
from bot.features.agents.claims.inbounds import WorkCalled
from bot.features.agents.claims.rules import is_called_by_holder
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.claims import CLAIMS
from bot.state.model import State


@kind("claim-moved")
class ClaimMoved(Fact):
    """The fact that another instance of the same agent now holds the claim on ``item``."""

    item: IssueId
    instance: str

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if claim := CLAIMS.of(branch).get(self.item):
            holder = replace(claim.holder, instance=self.instance)
            CLAIMS.put(branch, self.item, replace(claim, holder=holder), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the claim of {log.format_item(self.item)} moved to another instance"


def move_claim_to_calling_instance(inbound: Inbound, situation: Situation) -> Decision:
    """Move and renew a claim if another instance of its agent makes a call with the claim's token."""
    if not isinstance(inbound, WorkCalled):
        return EMPTY_DECISION
    claim = CLAIMS.of(situation.known).get(inbound.item)
    if claim is None or claim.holder.is_same(inbound.by) or not is_called_by_holder(inbound, claim):
        return EMPTY_DECISION
    return Decision((ClaimMoved(inbound.item, inbound.by.instance), ClaimRenewed(inbound.item)))
