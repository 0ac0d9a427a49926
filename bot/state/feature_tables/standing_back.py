"""Whether this installation leaves GitHub to another one. ``features/standing_back`` writes these tables."""

from bot.errors import UserMistake
from bot.frozen import dataclass
from bot.record.action import ActionId, Actions, Desired, React, Reaction, Reply
from bot.record.link import Origin
from bot.state.model import State
from bot.state.pending import Pending
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, Index, Instant, IssueId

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


@dataclass(frozen=True, slots=True)
class KeptAnswer:
    """What was left undone of the answer to the commands at ``origin``, which entry ``decided`` has decided.

    ``replies``: the ids of its replies. Another installation that polls gives its own the same ids.
    """

    origin: Origin
    decided: Index
    actions: Actions
    replies: tuple[ActionId, ...]


KEPT_ANSWERS = FeatureTable("kept-answers", str, KeptAnswer, item=lambda _, kept: kept.origin.item)
"""By the cause of the decision."""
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


def is_left_to_rival(pending: Pending, state: State) -> bool:
    """Tell whether ``pending`` would repeat what another installation does, or did before a take-over."""
    is_older = pending.place[0] < find_take_over(state).index
    return stands_back(state) or (is_older and not isinstance(pending.action, Desired))


def keep_answer(branch: State, action: ActionId, index: Index) -> None:
    """Keep ``action`` if it is left to another installation and answers a command: that one may never answer."""
    pending = branch.outbox[action]
    is_done = pending.settle_at is not None
    if is_done or isinstance(pending.action, Desired) or not is_left_to_rival(pending, branch):
        return
    if pending.cause not in KEPT_ANSWERS.of(branch):
        answer = _collect_answer(pending.cause, branch)
        if answer is not None:
            KEPT_ANSWERS.put(branch, pending.cause, answer, index)


def _collect_answer(cause: str, state: State) -> KeptAnswer | None:
    """Collect the waiting actions of ``cause``, if its 🚀 or 😕 is among them."""
    waiting = sorted(
        (pending.place, action, pending.action)
        for action, pending in state.outbox.items()
        if pending.cause == cause and pending.settle_at is None
        if not isinstance(pending.action, Desired)
    )
    actions = Actions(*(action for _, _, action in waiting))
    replies = tuple(name for _, name, action in waiting if isinstance(action, Reply))
    for (decided, _), _, action in waiting:
        if isinstance(action, React) and action.reaction is not Reaction.EYES:
            origin = Origin(action.item, action.comment or CommentId(0))
            return KeptAnswer(origin, decided, actions, replies)
    return None
