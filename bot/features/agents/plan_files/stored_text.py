"""Stores the text of a plan file beside its master issue, with which it is erased."""

from collections.abc import Iterator

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.split_drafts.passages.tables import STORED_FILES, StoredFile
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.keys import make_item_key
from bot.state.model import State


@kind("plan-text-sent")
class PlanTextSent(FeatureInbound):
    """Brings the text of the file that the master issue ``item`` was made from."""

    item: IssueId
    file: StoredFile

    def describe(self, log: LogFormatter) -> str:
        return _describe_storage(self, log)


@kind("plan-text-stored")
class PlanTextStored(Fact):
    """Records the text of the file that the master issue ``item`` was made from."""

    item: IssueId
    file: StoredFile

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        STORED_FILES.put(branch, self.item, self.file, index)

    def describe(self, log: LogFormatter) -> str:
        return _describe_storage(self, log)


def decide_text_storage(inbound: Inbound, situation: Situation) -> Decision:
    """Record the text that a ``PlanTextSent`` brings, unless its issue is gone."""
    if not isinstance(inbound, PlanTextSent):
        return EMPTY_DECISION
    answer = TerminalCommandAnswered(())
    if inbound.item not in situation.known.items:
        return Decision((answer,))
    return Decision((PlanTextStored(inbound.item, inbound.file), answer))


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, PlanTextSent):
        yield make_item_key(inbound.item)


def _describe_storage(storage: PlanTextSent | PlanTextStored, log: LogFormatter) -> str:
    return f"ecos keeps the text of the file of {log.format_item(storage.item)}"


NEEDS = DecisionNeeds(_list_state_keys)
