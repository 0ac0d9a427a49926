"""The inbounds and facts about standing back and taking over, and how they change the state."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.standing_back import (
    RIVAL,
    SINGLE_ROW_KEY,
    TAKE_OVER,
    RivalInstallation,
    TakeOver,
    find_take_over,
)
from bot.state.model import State


@kind("rival-seen")
class RivalSeen(FeatureInbound):
    """The inbound that says that an installation with priority over this one has commented on ``item``.

    The other fields come from the mark in that comment.
    """

    item: IssueId
    took_over: Instant
    """When the other installation took over."""
    lot: int = 0
    """The number that identifies the start of the other installation."""

    def describe(self, log: LogFormatter) -> str:
        return f"another installation wrote in {log.format_item(self.item)}"


@kind("take-over-found")
class TakeOverFound(FeatureInbound):
    """The inbound that says that a comment on ``item`` shows a take-over by this installation that its
    restored ledger lacks.
    """

    item: IssueId
    at: Instant
    displaced: int

    def describe(self, log: LogFormatter) -> str:
        return f"a comment in {log.format_item(self.item)} shows that this installation had taken over"


@kind("take-over-asked")
class TakeOverAsked(FeatureInbound):
    """The inbound that says that the operator wants this installation to take over the writing."""

    item: IssueId
    """The item where the other installation was seen."""

    def describe(self, log: LogFormatter) -> str:
        return "whoever runs ecos asked this installation to take over"


@kind("stood-back")
class StoodBack(Fact):
    """The fact that this installation stops writing, in favour of another that was seen at ``item``."""

    item: IssueId
    took_over: Instant
    lot: int = 0

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        RIVAL.put(branch, SINGLE_ROW_KEY, RivalInstallation(self.item, self.took_over, self.lot), index)

    def describe(self, log: LogFormatter) -> str:
        return "this installation stands back"


@kind("took-over")
class TookOver(Fact):
    """The fact that this installation took over the writing from another."""

    at: Instant
    displaced: int = 0
    """The lot of the installation that was displaced."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Record a take-over in the state, and forget the rival.

        Waiting writes are dropped only if this installation had stood back, since otherwise no other installation
        has done them.
        """
        since = index if SINGLE_ROW_KEY in RIVAL.of(branch) else find_take_over(branch).index
        RIVAL.discard(branch, SINGLE_ROW_KEY)
        TAKE_OVER.put(branch, SINGLE_ROW_KEY, TakeOver(self.at, since, self.displaced), index)

    def describe(self, log: LogFormatter) -> str:
        return "this installation took over"
