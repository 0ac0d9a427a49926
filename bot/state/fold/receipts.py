"""Registers the effects that the core's finished actions have on the tables of features.

A feature's own action has the method ``fold_done`` instead.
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


class ReceiptHandler[ActionT: Action](Record):
    """The callback that updates a feature's state when one of the core's actions, such as a reply, is done."""

    action: type[ActionT]
    """The class of the actions that this handler is for."""
    done: Callable[[State, PendingAction, Done, Index, Instant], None]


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
