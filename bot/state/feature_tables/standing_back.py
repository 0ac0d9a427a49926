"""The tables of whether this installation of ecos stands back, and leaves writing on GitHub to another one.

``features/upkeep/standing_back`` writes these tables.
"""

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, Instant, IssueId
from bot.record.action import ActionId, Actions, DesiredStateAction, React, Reaction, Reply
from bot.record.link import Origin
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.state.tables import FeatureTable

STANDING_BACK_MESSAGE = (
    "another installation of ecos writes with the same account, so this one writes nothing on GitHub and gives "
    "no work to agents; to go on here instead, run `ecos takeover`"
)
SINGLE_ROW_KEY = "installation"
"""The key of the only row in the tables ``RIVAL`` and ``TAKE_OVER``."""


class RivalInstallation(Record):
    """Another installation of ecos that writes with the same account, and that goes on while this one stands back."""

    item: IssueId
    """The item at which the other installation was seen."""
    took_over: Instant
    """When the other installation took over, or 0 if it never did."""
    lot: int = 0
    """The lot of the other installation: a number that identifies its start."""


class TakeOver(Record):
    """The record that this installation took over the writing on GitHub from another one."""

    at: Instant
    index: Index
    displaced: int = 0
    """The lot of the installation from which this one took over."""


class KeptAnswer(Record):
    """The actions in answer to a text's commands that were left undone, because they were left to another
    installation.
    """

    origin: Origin
    """The place of the text that has the commands."""
    decided: Index
    """The index of the log entry that decided the answer."""
    actions: Actions
    replies: tuple[ActionId, ...]
    """The action ids of the answer's replies. Another installation that polls gives its own replies the same ids."""


KEPT_ANSWERS = FeatureTable("kept-answers", str, KeptAnswer, item=lambda _, kept: kept.origin.item)
"""The answers that were left undone, keyed by the cause of their decision."""
RIVAL = FeatureTable("rival", str, RivalInstallation, whole=True)
TAKE_OVER = FeatureTable("take-over", str, TakeOver, whole=True)


def find_rival(state: State) -> RivalInstallation | None:
    """Return the other installation for which this one stands back, or None if there is none."""
    return RIVAL.of(state).get(SINGLE_ROW_KEY)


def is_standing_back(state: State) -> bool:
    """Return whether this installation leaves the writing on GitHub to another one."""
    return find_rival(state) is not None


def require_not_standing_back(state: State) -> None:
    """Raise UserMistake if this installation stands back."""
    if is_standing_back(state):
        raise UserMistake(STANDING_BACK_MESSAGE)


def find_take_over(state: State) -> TakeOver:
    """Return the last take-over by this installation. If there was none, the result has a time and an index of 0."""
    return TAKE_OVER.of(state).get(SINGLE_ROW_KEY) or TakeOver(Instant(0), Index(0))


def is_left_to_rival(pending: PendingAction, state: State) -> bool:
    """Return whether the action ``pending`` would repeat what another installation does, or did before a take-over."""
    is_older = pending.place[0] < find_take_over(state).index
    return is_standing_back(state) or (is_older and not isinstance(pending.action, DesiredStateAction))


def keep_undone_answer(branch: State, action: ActionId, index: Index) -> None:
    """Save the answer to a command that ``action`` is part of, if the action is left to another installation.

    The other installation may never answer the command.
    """
    pending = branch.outbox[action]
    is_done = pending.settle_at is not None
    if is_done or isinstance(pending.action, DesiredStateAction) or not is_left_to_rival(pending, branch):
        return
    if pending.cause not in KEPT_ANSWERS.of(branch):
        answer = _collect_answer(pending.cause, branch)
        if answer is not None:
            KEPT_ANSWERS.put(branch, pending.cause, answer, index)


def _collect_answer(cause: str, state: State) -> KeptAnswer | None:
    """Collect the pending actions of ``cause`` as an answer, or return None unless its 🚀 or 😕 reaction is
    among them.
    """
    waiting_actions = sorted(
        (pending.place, action, pending.action)
        for action, pending in state.outbox.items()
        if pending.cause == cause and pending.settle_at is None
        if not isinstance(pending.action, DesiredStateAction)
    )
    actions = Actions(*(action for _, _, action in waiting_actions))
    replies = tuple(action_id for _, action_id, action in waiting_actions if isinstance(action, Reply))
    for (decided, _), _, action in waiting_actions:
        if isinstance(action, React) and action.reaction is not Reaction.EYES:
            origin = Origin(action.item, action.comment or CommentId(0))
            return KeptAnswer(origin, decided, actions, replies)
    return None
