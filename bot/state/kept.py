"""The aspects that ecos keeps up to date on items, such as a label. Each feature declares a row for its own."""

from collections.abc import Callable
from typing import Any

from bot.frozen import dataclass
from bot.record.action import Aspect
from bot.record.payload import Done
from bot.registry import Registry, derived
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import CommentId, IssueId


@dataclass(frozen=True, slots=True)
class Kept:
    """``stands``: whether the aspect exists on GitHub after a receipt; ``None`` for unchanged.

    ``comment``: the aspect is a comment; an edit that a later one includes is counted as saved. ``body``: the aspect
    is, or will be, in the bodies of the items in this table.
    """

    aspect: Aspect
    stands: Callable[[Done], bool | None]
    comment: bool = False
    body: FeatureTable[IssueId, Any] | None = None


KEPT = Registry[Kept]()


@derived
def kept() -> dict[Aspect, Kept]:
    return {row.aspect: row for row in KEPT.rows}


def writes_body(item: IssueId, state: State) -> bool:
    """Whether something that ecos keeps up to date is in the body of ``item``, or will be."""
    return any(
        item in row.body.of(state) or (item, row.aspect) in state.own
        for row in kept().values()
        if row.body is not None
    )


def own_comment(item: IssueId, state: State) -> CommentId | None:
    """The comment that ecos keeps up to date at ``item``."""
    every = (state.own.get((item, aspect)) for aspect in kept())
    return next((one.comment for one in every if one and one.comment is not None), None)
