"""Writes that GitHub permanently refused. Each is kept with its item until it succeeds, to prevent retries."""

from bot.record.action import Action, Desired, Withdraw
from bot.record.payload import Refused
from bot.state.model import State
from bot.state.pending import Refusal


def last_refusal(state: State, action: Action) -> Refused | None:
    """How GitHub refused ``action`` the last time, if it did."""
    what = _what(action)
    known = state.refused.get(action.item, ())
    return next((one.refused for one in known if one.what == what), None)


def keep(branch: State, action: Action, refused: Refused | None) -> None:
    """Record GitHub's refusal of ``action``; ``None`` clears it."""
    before = branch.refused.get(action.item, ())
    if refused is None and not before:
        return
    what = _what(action)
    kept = tuple(one for one in before if one.what != what)
    if refused is not None and what is not None:
        kept = (*kept, Refusal(what, refused))
    if kept:
        branch.refused = branch.refused.set(action.item, kept)
    elif before:
        branch.refused = branch.refused.delete(action.item)


def _what(action: Action) -> str | None:
    """The key of an action that may recur at one item; ``None`` for an action that happens once per cause."""
    match action:
        case Desired():
            return action.what
        case Withdraw(_, comment):
            return f"withdraw {comment}"
        case _:
            return None
