"""Defines the signals of the awareness rules, and the table of the rules that people have silenced.

``features/oversight/awareness`` writes that table.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.state.tables import FeatureTable, prefer_new_item_row


class AwarenessRuleId(StrEnum):
    """The ids of the awareness rules, the most urgent first."""

    QUESTION = "question"
    NOT_PLANNED = "not-planned"
    RUNNER = "runner"
    CI_NOT_STARTED = "ci-not-started"
    BASE_FAILS = "base-fails"
    RERUN = "rerun"
    GIVEN_BACK = "given-back"
    UNREPAIRED = "unrepaired"
    OLD_PIN = "old-pin"
    CIRCLE = "circle"
    DROPPED = "dropped"
    CRITICAL_PATH = "critical-path"
    UNBLOCKED = "unblocked"
    UNAPPROVED = "unapproved"
    CLOSED_PARENT = "closed-parent"
    CLOSABLE = "closable"
    UNOWNED = "unowned"
    SCOPE = "scope"
    STALE = "stale"
    ORPHAN = "orphan"


BLOCKING_CONCERNS = frozenset(
    {
        AwarenessRuleId.QUESTION,
        AwarenessRuleId.NOT_PLANNED,
        AwarenessRuleId.RUNNER,
        AwarenessRuleId.CI_NOT_STARTED,
        AwarenessRuleId.BASE_FAILS,
        AwarenessRuleId.RERUN,
        AwarenessRuleId.GIVEN_BACK,
        AwarenessRuleId.UNREPAIRED,
        AwarenessRuleId.OLD_PIN,
        AwarenessRuleId.DROPPED,
        AwarenessRuleId.UNAPPROVED,
    }
)
"""The rules that report work which stops until a person acts.

The signals of the other rules are only reminders.
"""

FIGURE_NAMES = {
    AwarenessRuleId.QUESTION: (),
    AwarenessRuleId.NOT_PLANNED: (),
    AwarenessRuleId.RUNNER: (),
    AwarenessRuleId.CI_NOT_STARTED: ("waiting", "refused"),
    AwarenessRuleId.BASE_FAILS: ("waiting",),
    AwarenessRuleId.RERUN: ("waiting",),
    AwarenessRuleId.GIVEN_BACK: ("times",),
    AwarenessRuleId.UNREPAIRED: ("times",),
    AwarenessRuleId.OLD_PIN: (),
    AwarenessRuleId.CIRCLE: ("others", "of_parts"),
    AwarenessRuleId.CRITICAL_PATH: ("waiting", "has_worker"),
    AwarenessRuleId.UNBLOCKED: ("days",),
    AwarenessRuleId.UNAPPROVED: (),
    AwarenessRuleId.CLOSED_PARENT: ("parts",),
    AwarenessRuleId.DROPPED: ("dropped",),
    AwarenessRuleId.CLOSABLE: ("total",),
    AwarenessRuleId.UNOWNED: ("waiting", "urgent"),
    AwarenessRuleId.SCOPE: ("added", "closed"),
    AwarenessRuleId.STALE: ("days", "usual_days"),
    AwarenessRuleId.ORPHAN: ("planned", "issues"),
}
"""For each rule, the names under which its template receives the numbers in ``AwarenessSignal.figures``.

Where a sentence lists items, the first figure is the number of these items.
"""


class AwarenessSignal(Record):
    """A result of an awareness rule: ``rule`` applies to ``item``."""

    rule: AwarenessRuleId
    item: IssueId
    since: Instant
    """The time from which the rule applies."""
    evidence: tuple[IssueId, ...] = ()
    """The items because of which the rule applies."""
    figures: tuple[int, ...] = ()
    """The numbers that appear in the sentence about this signal."""
    weight: int = 1
    """The number of open items that the signal affects."""


class BriefLine(Record):
    """One line of the brief, which reports one signal."""

    signal: AwarenessSignal
    more: int = 0
    """The number of further signals of the same rule that have no line of their own."""


class RuleSilence(Record):
    """Records that somebody has silenced an awareness rule at an item until a given time."""

    rule: AwarenessRuleId
    until: Instant
    by: str
    """The login of the person who silenced the rule."""


SILENCED_RULES = FeatureTable("quiet", IssueId, tuple[RuleSilence, ...], carried=prefer_new_item_row)
"""The table of the rules that are silenced at each item. Expired entries are not removed."""
