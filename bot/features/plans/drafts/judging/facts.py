"""Records which plans a model may judge suggestions for, when it last did, and its verdicts."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.plans.drafts.facts import AutoUpdateStarted, JudgingAllowed
from bot.features.plans.drafts.table import LINK_THEORY_SECTIONS
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, ModelVerdict, Suggestions
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.state.tables import FeatureTable

JUDGING_TIMES = FeatureTable("judging-times", IssueId, Instant)
"""For each plan whose suggestions a model may get, when it last got them, or 0.

Only ``--auto-update`` adds a row, so a section that an earlier version has set to update itself has none. A row
outlives ``--stop``, so that starting again allows no second run on the same day.
"""


@kind("judging-due")
class JudgingDue(FeatureInbound):
    """The leader is about to give a model the suggestions of ``item``."""

    item: IssueId


@kind("judging-began")
class JudgingBegan(Fact):
    """Records that ``item`` has had its run of the day, however that ends."""

    item: IssueId


@kind("judging-ended")
class JudgingEnded(FeatureInbound):
    """A model has judged suggestions of ``item``."""

    item: IssueId
    confirmed: tuple[IssueId, ...]
    rejected: tuple[IssueId, ...]
    found: Suggestions = ()
    """The rows for those of ``confirmed`` that were too unlike the plan to be suggested."""


@kind("model-verdicts-recorded")
class ModelVerdictsRecorded(Fact):
    """Records the content of a :class:`JudgingEnded`."""

    item: IssueId
    confirmed: tuple[IssueId, ...]
    rejected: tuple[IssueId, ...]
    found: Suggestions = ()


def _allow_judging(branch: State, fact: JudgingAllowed, index: Index, now: Instant) -> None:
    if fact.item not in JUDGING_TIMES.of(branch):
        JUDGING_TIMES.put(branch, fact.item, Instant(0), index)


def _start_auto_update(branch: State, fact: AutoUpdateStarted, index: Index, now: Instant) -> None:
    if section := LINK_THEORY_SECTIONS.of(branch).get(fact.item):
        LINK_THEORY_SECTIONS.put(branch, fact.item, replace(section, auto=fact.provenance), index)


def _store_judging_time(branch: State, fact: JudgingBegan, index: Index, now: Instant) -> None:
    JUDGING_TIMES.put(branch, fact.item, now, index)


def _store_verdicts(branch: State, fact: ModelVerdictsRecorded, index: Index, now: Instant) -> None:
    """Store the verdicts on those items that are still suggested, or that the model has found."""
    verdicts = dict.fromkeys(fact.confirmed, ModelVerdict.CONFIRMED)
    verdicts |= dict.fromkeys(fact.rejected, ModelVerdict.REJECTED)
    stored = PLAN_SUGGESTIONS.of(branch).get(fact.item, ())
    stored_items = {row.item for row in stored}
    if rows := (*stored, *(row for row in fact.found if row.item not in stored_items)):
        judged = tuple(replace(row, verdict=verdicts.get(row.item, row.verdict)) for row in rows)
        PLAN_SUGGESTIONS.put(branch, fact.item, judged, index)


def _describe_permission(fact: JudgingAllowed, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} let a model judge the suggestions of {log.format_item(fact.item)}"


def _describe_start(fact: AutoUpdateStarted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} had the section of {log.format_item(fact.item)} kept up to date"


def _describe_verdicts(fact: ModelVerdictsRecorded, log: LogFormatter) -> str:
    confirmed = ", ".join(map(log.format_item, fact.confirmed)) or "nothing"
    rejected = ", ".join(map(log.format_item, fact.rejected)) or "nothing"
    return f"for {log.format_item(fact.item)}, a model confirmed {confirmed} and rejected {rejected}"


FOLDS = (
    FactFold(JudgingAllowed, _allow_judging),
    FactFold(AutoUpdateStarted, _start_auto_update),
    FactFold(JudgingBegan, _store_judging_time),
    FactFold(ModelVerdictsRecorded, _store_verdicts),
)
LOG_DESCRIPTIONS = (
    LogDescription(JudgingAllowed, _describe_permission),
    LogDescription(AutoUpdateStarted, _describe_start),
    LogDescription(
        JudgingDue, lambda due, log: f"{log.format_item(due.item)} has suggestions that no model has judged"
    ),
    LogDescription(
        JudgingBegan, lambda fact, log: f"a model is asked about the suggestions of {log.format_item(fact.item)}"
    ),
    LogDescription(JudgingEnded, lambda ended, log: f"a model judged the suggestions of {log.format_item(ended.item)}"),
    LogDescription(ModelVerdictsRecorded, _describe_verdicts),
)
