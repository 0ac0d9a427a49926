"""What GitHub permanently refused: kept with the item until it succeeds, so that it is not tried again."""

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
    """Note how GitHub refused ``action``, or that it is done."""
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
    """Names what may be decided on repeatedly at one item; ``None`` for what happens once, for its cause."""
    match action:
        case Desired():
            return action.what
        case Withdraw(_, comment):
            return f"withdraw {comment}"
        case _:
            return None
