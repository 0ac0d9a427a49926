"""Defines the log's records about silenced rules and digests, and folds them into the state."""

from bot.basics.vocabulary import FOREVER, Index, Instant, IssueId
from bot.features.oversight.awareness.signal import SILENCED_RULES, AwarenessRuleId, BriefLine, RuleSilence
from bot.record.fact import BotOnlyActivityObserved
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.record.log_text import LogFormatter, format_provenance, format_timestamp
from bot.state.feature_tables.activity import IDLE_PERIODS, IdlePeriod
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES
from bot.state.fold.facts import fold
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row

DIGESTS_FOR_CHANGED_PLANS = FeatureTable("digests-for-changed-plans", IssueId, bool, carried=prefer_new_item_row)
"""The threads in which a changed plan is reason enough for a digest. An upgrade adds none, so it writes no more."""


@kind("rule-silenced")
class RuleSilenced(Fact):
    """Somebody silenced an awareness rule for an item, or ended that silence."""

    item: IssueId
    rule: AwarenessRuleId
    until: Instant | None
    """When the silence ends, or ``None`` if this fact ends it."""
    provenance: Provenance

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        silences = [
            silence for silence in SILENCED_RULES.of(branch).get(self.item, ()) if silence.rule is not self.rule
        ]
        if self.until is not None:
            silences.append(RuleSilence(self.rule, self.until, self.provenance.login))
        if silences:
            SILENCED_RULES.put(branch, self.item, tuple(silences), index)
        else:
            SILENCED_RULES.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        verb = "unsilenced" if self.until is None else "silenced"
        end = f" until {format_timestamp(self.until)}" if self.until and self.until != FOREVER else ""
        return f"{format_provenance(self.provenance)} {verb} the rule {self.rule} at {log.format_item(self.item)}{end}"


@kind("digest-planned")
class DigestScheduled(Fact):
    """The next weekly digest in the thread of ``item`` was scheduled, or the digests there were stopped."""

    item: IssueId
    due: Instant | None
    """When the next digest is due, or ``None`` if the thread gets no more digests."""
    is_for_changed_plans: bool = False
    """Whether somebody has just asked for digests, which now also come in a week in which only plans have changed."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.due is None:
            DIGEST_DUE_TIMES.drop(branch, self.item, index)
            DIGESTS_FOR_CHANGED_PLANS.drop(branch, self.item, index)
        else:
            DIGEST_DUE_TIMES.put(branch, self.item, self.due, index)
            if self.is_for_changed_plans:
                DIGESTS_FOR_CHANGED_PLANS.put(branch, self.item, True, index)

    def describe(self, log: LogFormatter) -> str:
        schedule = "no more digests" if self.due is None else f"its next digest at {format_timestamp(self.due)}"
        return f"{log.format_item(self.item)} gets {schedule}"


@kind("digest-due")
class DigestDue(FeatureInbound):
    """The event that a weekly digest is due in the thread of ``item``."""

    item: IssueId
    due: Instant
    lines: tuple[BriefLine, ...]
    """The lines that the leading replica has computed for the readers of ``item``."""
    has_changed_plans: bool = False
    """Whether a plan that these readers see has changed in the week, and that is a reason for a digest there."""

    def describe(self, log: LogFormatter) -> str:
        return f"the weekly digest in {log.format_item(self.item)} is due"


@fold.register
def _fold_idle_observed(fact: BotOnlyActivityObserved, branch: State, index: Index, now: Instant) -> None:
    IDLE_PERIODS.put(branch, fact.item, IdlePeriod(fact.since, fact.until), index)
