"""Registers the effects that a finished action has on the state, apart from those on the outbox.

For the effects of refreshes, see ``bot/state/maintained_aspects.py``.
"""

from collections.abc import Callable
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import Index, Instant
from bot.record.action import Action
from bot.record.payload import Done
from bot.state.model import State
from bot.state.pending import PendingAction


def _do_nothing(branch: State, *ignored: object) -> None:
    """Leave the state unchanged. This is the default for the callbacks of a ``ReceiptHandler``."""


class ReceiptHandler[ActionT: Action](Record):
    """The callbacks that update the state when an action of one class ends."""

    action: type[ActionT]
    """The class of the actions that this handler is for."""
    done: Callable[[State, PendingAction, Done, Index, Instant], None] = _do_nothing
    """Called when the action is done."""
    refused: Callable[[State, ActionT, str, Index], None] = _do_nothing
    """Called with the reason when GitHub has permanently refused the action."""


RECEIPT_HANDLERS = Registry[ReceiptHandler[Any]]()


@cache_until_registries_change
def _group_handlers_by_action() -> dict[type[Action], tuple[ReceiptHandler[Any], ...]]:
    handlers = RECEIPT_HANDLERS.rows
    return {
        handler.action: tuple(other for other in handlers if other.action is handler.action) for handler in handlers
    }


def get_receipt_handlers(action: Action) -> tuple[ReceiptHandler[Any], ...]:
    """Return the receipt handlers for the class of ``action``. Most classes have none."""
    return _group_handlers_by_action().get(type(action), ())
