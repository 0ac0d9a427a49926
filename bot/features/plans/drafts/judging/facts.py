"""Records which plans a model may judge suggestions for, when it last did, and its verdicts."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.drafts.facts import JUDGING_TIMES
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestions
from bot.state.model import State


@kind("judging-due")
class JudgingDue(FeatureInbound):
    """The leader is about to give a model the suggestions of ``item``."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} has suggestions that no model has judged"


@kind("judging-began")
class JudgingBegan(Fact):
    """Records that ``item`` has had its run of the day, however that ends."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        JUDGING_TIMES.put(branch, self.item, now, index)

    def describe(self, log: LogFormatter) -> str:
        return f"a model is asked about the suggestions of {log.format_item(self.item)}"


@kind("judging-ended")
class JudgingEnded(FeatureInbound):
    """A model has judged suggestions of ``item``."""

    item: IssueId
    confirmed: tuple[IssueId, ...]
    rejected: tuple[IssueId, ...]
    found: Suggestions = ()
    """The rows for those of ``confirmed`` that were too unlike the plan to be suggested."""

    def describe(self, log: LogFormatter) -> str:
        return f"a model judged the suggestions of {log.format_item(self.item)}"


@kind("model-verdicts-recorded")
class ModelVerdictsRecorded(Fact):
    """Records the content of a :class:`JudgingEnded`."""

    item: IssueId
    confirmed: tuple[IssueId, ...]
    rejected: tuple[IssueId, ...]
    found: Suggestions = ()

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Store the verdicts on those items that are still suggested, or that the model has found."""
        verdicts = dict.fromkeys(self.confirmed, ModelVerdict.CONFIRMED)
        verdicts |= dict.fromkeys(self.rejected, ModelVerdict.REJECTED)
        stored = PLAN_SUGGESTIONS.of(branch).get(self.item, ())
        stored_items = {row.item for row in stored}
        if rows := (*stored, *(row for row in self.found if row.item not in stored_items)):
            judged = tuple(replace(row, verdict=verdicts.get(row.item, row.verdict)) for row in rows)
            PLAN_SUGGESTIONS.put(branch, self.item, judged, index)

    def describe(self, log: LogFormatter) -> str:
        confirmed = ", ".join(map(log.format_item, self.confirmed)) or "nothing"
        rejected = ", ".join(map(log.format_item, self.rejected)) or "nothing"
        return f"for {log.format_item(self.item)}, a model confirmed {confirmed} and rejected {rejected}"
