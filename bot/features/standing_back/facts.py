"""What the log says about standing back and taking over, and how that changes the state."""

from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.standing_back import (
    RIVAL,
    SINGLE_ROW_KEY,
    TAKE_OVER,
    Rival,
    TakeOver,
    find_take_over,
)
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("rival-seen")
class RivalSeen(FeatureInbound):
    """An installation that goes before this one has commented on ``item``. The rest is from its mark."""

    item: IssueId
    took_over: Instant
    lot: int = 0


@kind("take-over-found")
class TakeOverFound(FeatureInbound):
    """A comment on ``item`` shows a take-over by this installation that its restored ledger lacks."""

    item: IssueId
    at: Instant
    displaced: int


@kind("take-over-asked")
class TakeOverAsked(FeatureInbound):
    """The operator wants this installation to go on. ``item``: where the other one was seen."""

    item: IssueId


@kind("stood-back")
class StoodBack(Fact):
    item: IssueId
    took_over: Instant
    lot: int = 0


@kind("took-over")
class TookOver(Fact):
    at: Instant
    displaced: int = 0


def _stand_back(branch: State, fact: StoodBack, index: Index, now: Instant) -> None:
    RIVAL.put(branch, SINGLE_ROW_KEY, Rival(fact.item, fact.took_over, fact.lot), index)


def _take_over(branch: State, fact: TookOver, index: Index, now: Instant) -> None:
    """Waiting writes are dropped only if it stood back: otherwise no other installation has done them."""
    since = index if SINGLE_ROW_KEY in RIVAL.of(branch) else find_take_over(branch).index
    RIVAL.discard(branch, SINGLE_ROW_KEY)
    TAKE_OVER.put(branch, SINGLE_ROW_KEY, TakeOver(fact.at, since, fact.displaced), index)


FOLDS = (Fold(StoodBack, _stand_back), Fold(TookOver, _take_over))
