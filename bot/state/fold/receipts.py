"""The effects of a finished action on the state, besides the outbox. For refreshes, see ``kept``."""

from collections.abc import Callable
from typing import Any, Generic, TypeVar

from bot.frozen import dataclass
from bot.record.action import Action
from bot.record.payload import Done
from bot.registry import Registry, derived
from bot.state.model import State
from bot.state.pending import Pending
from bot.vocabulary import Index, Instant

Wanted = TypeVar("Wanted", bound=Action)


def _nothing(branch: State, *ended: object) -> None:
    """Change nothing else."""


@dataclass(frozen=True, slots=True)
class Receipt(Generic[Wanted]):
    """The folds for when an ``action`` is ``done``, and for when it is permanently ``refused`` with a reason."""

    action: type[Wanted]
    done: Callable[[State, Pending, Done, Index, Instant], None] = _nothing
    refused: Callable[[State, Wanted, str, Index], None] = _nothing


RECEIPTS = Registry[Receipt[Any]]()


@derived
def _by_action() -> dict[type[Action], tuple[Receipt[Any], ...]]:
    rows = RECEIPTS.rows
    return {one.action: tuple(row for row in rows if row.action is one.action) for one in rows}


def receipts(action: Action) -> tuple[Receipt[Any], ...]:
    """The rows for the class of ``action``; most have none."""
    return _by_action().get(type(action), ())
