"""What the log says about standing back and taking over, and how that changes the state."""

from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.standing_back import RIVAL, ROW, TAKE_OVER, Rival, TakeOver
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("rival-seen")
class RivalSeen(FeatureInbound):
    """An installation that goes before this one has commented on ``item``. ``took_over``: when it last did, or 0."""

    item: IssueId
    took_over: Instant


@kind("take-over-asked")
class TakeOverAsked(FeatureInbound):
    """The operator wants this installation to go on. ``item``: where the other one was seen."""

    item: IssueId


@kind("stood-back")
class StoodBack(Fact):
    item: IssueId
    took_over: Instant


@kind("took-over")
class TookOver(Fact):
    at: Instant


def _stand_back(branch: State, fact: StoodBack, index: Index, now: Instant) -> None:
    RIVAL.put(branch, ROW, Rival(fact.item, fact.took_over), index)


def _take_over(branch: State, fact: TookOver, index: Index, now: Instant) -> None:
    RIVAL.discard(branch, ROW)
    TAKE_OVER.put(branch, ROW, TakeOver(fact.at, index), index)


FOLDS = (Fold(StoodBack, _stand_back), Fold(TookOver, _take_over))
