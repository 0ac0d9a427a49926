"""Remembers the writes that GitHub permanently refused, to prevent pointless retries.

Each refusal is stored with its item until the write succeeds.
"""

from bot.record.action import Action, DesiredStateAction, WithdrawOwnComment
from bot.record.payload import PermanentWriteRefusal
from bot.state.model import State
from bot.state.pending import ActionRefusal


def find_last_refusal(state: State, action: Action) -> PermanentWriteRefusal | None:
    """Return GitHub's most recent refusal of ``action``, or ``None`` if there is none."""
    key = _get_refusal_key(action)
    refusals = state.refused_actions.get(action.item, ())
    return next((refusal.refused for refusal in refusals if refusal.what == key), None)


def record_refusal(branch: State, action: Action, refused: PermanentWriteRefusal | None) -> None:
    """Record GitHub's refusal of ``action``; ``None`` clears it."""
    old_refusals = branch.refused_actions.get(action.item, ())
    if refused is None and not old_refusals:
        return
    key = _get_refusal_key(action)
    refusals = tuple(refusal for refusal in old_refusals if refusal.what != key)
    if refused is not None and key is not None:
        refusals = (*refusals, ActionRefusal(key, refused))
    if refusals:
        branch.refused_actions = branch.refused_actions.set(action.item, refusals)
    elif old_refusals:
        branch.refused_actions = branch.refused_actions.delete(action.item)


def _get_refusal_key(action: Action) -> str | None:
    """Return the key that identifies a recurring action within its item; ``None`` for one that happens once
    per cause.
    """
    match action:
        case DesiredStateAction():
            return action.updated_property_key
        case WithdrawOwnComment(_, comment):
            return f"withdraw {comment}"
        case _:
            return None
