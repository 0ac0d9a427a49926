"""Records which items are suggested for a plan, and has its roll-up written again. Pure."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import RefreshItemAspect
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestions
from bot.state.model import State


@kind("work-compared")
class WorkCompared(FeatureInbound):
    """The leader has compared new or changed items with the plan ``item``."""

    item: IssueId
    found: Suggestions = ()
    withdrawn: tuple[IssueId, ...] = ()
    """The items that are no longer suggested."""

    def describe(self, log: LogFormatter) -> str:
        return f"ecos compared new work with {log.format_item(self.item)}"


@kind("suggestions-changed")
class SuggestionsChanged(Fact):
    """Records the content of a :class:`WorkCompared`."""

    item: IssueId
    found: Suggestions = ()
    withdrawn: tuple[IssueId, ...] = ()

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        stored = PLAN_SUGGESTIONS.of(branch).get(self.item, ())
        by_item = {row.item: row for row in stored if row.item not in self.withdrawn}
        for suggestion in self.found:
            earlier = by_item.get(suggestion.item)
            by_item[suggestion.item] = replace(suggestion, verdict=earlier.verdict) if earlier else suggestion
        if by_item:
            PLAN_SUGGESTIONS.put(branch, self.item, tuple(by_item.values()), index)
        else:
            PLAN_SUGGESTIONS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        changes = (
            *(f"+ {log.format_item(suggestion.item)}" for suggestion in self.found),
            *(f"- {log.format_item(item)}" for item in self.withdrawn),
        )
        return f"suggested for {log.format_item(self.item)}: {', '.join(changes)}"


def record_suggestions(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, WorkCompared) or inbound.item not in situation.known.items:
        return EMPTY_DECISION
    changed = SuggestionsChanged(inbound.item, inbound.found, inbound.withdrawn)
    return Decision((changed,), (RefreshItemAspect(inbound.item, ROLL_UP_ASPECT),))
