"""Whether this installation leaves GitHub to another one. ``features/standing_back`` writes these tables."""

from bot.errors import UserMistake
from bot.frozen import dataclass
from bot.record.action import Actions
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId

STANDS_BACK = (
    "another installation of ecos writes with the same account, so this one writes nothing on GitHub and gives "
    "no work to agents; to go on here instead, run `ecos takeover`"
)
ROW = "installation"
"""The only key of ``RIVAL`` and ``TAKE_OVER``."""


@dataclass(frozen=True, slots=True)
class Rival:
    """The installation that goes on: where it was seen, when it had taken over, or 0, and the lot of its start."""

    item: IssueId
    took_over: Instant
    lot: int = 0


@dataclass(frozen=True, slots=True)
class TakeOver:
    """``displaced``: the lot of the installation from which it took over."""

    at: Instant
    index: Index
    displaced: int = 0


@kind("answer-kept")
class AnswerKept(Fact):
    """``actions`` answer the commands that were ``written`` at ``origin``, unless another installation does."""

    origin: Origin
    written: Instant
    actions: Actions


@dataclass(frozen=True, slots=True)
class KeptAnswer:
    """As in ``AnswerKept``. If an edit has added commands, it has the actions for all of them."""

    written: Instant
    actions: Actions


KEPT_ANSWERS = FeatureTable("kept-answers", Origin, KeptAnswer, item=lambda origin, _: origin.item)
RIVAL = FeatureTable("rival", str, Rival, whole=True)
TAKE_OVER = FeatureTable("take-over", str, TakeOver, whole=True)


def find_rival(state: State) -> Rival | None:
    return RIVAL.of(state).get(ROW)


def stands_back(state: State) -> bool:
    return find_rival(state) is not None


def require_writer(state: State) -> None:
    """Raise UserMistake if this installation stands back."""
    if stands_back(state):
        raise UserMistake(STANDS_BACK)


def find_take_over(state: State) -> TakeOver:
    """Find the last take-over of this installation. Without one, its time and index are 0."""
    return TAKE_OVER.of(state).get(ROW) or TakeOver(Instant(0), Index(0))


def is_left_to_rival(written: Instant, is_overdue: bool, state: State) -> bool:
    """Tell whether another installation answers what was ``written`` then.

    ``is_overdue``: GitHub shows no answer, although a running installation would have given one by now.
    """
    return stands_back(state) or (written < find_take_over(state).at and not is_overdue)
