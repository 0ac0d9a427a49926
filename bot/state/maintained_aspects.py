"""The registry of the aspects that ecos keeps up to date on items, such as a label or a comment.

Each feature declares a row for its own aspect.
"""

from collections.abc import Callable
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import CommentId, IssueId
from bot.record.action import Aspect
from bot.record.payload import Done
from bot.state.model import State
from bot.state.tables import FeatureTable


class MaintainedAspect(Record):
    """A feature's declaration of something that ecos keeps up to date on items, such as a label or a comment."""

    aspect: Aspect
    stands: Callable[[Done], bool | None]
    """A function that tells from a receipt whether the aspect now exists on GitHub. It returns None for no change."""
    comment: bool = False
    """Whether the aspect is a comment. An edit of it that a later edit includes is then counted as saved."""
    body: FeatureTable[IssueId, Any] | None = None
    """The table of the items in whose bodies the aspect is or will be, if it is written into bodies."""


MAINTAINED_ASPECTS = Registry[MaintainedAspect]()


@cache_until_registries_change
def get_maintained_aspects() -> dict[Aspect, MaintainedAspect]:
    """Return the declaration of each aspect that ecos keeps up to date."""
    return {row.aspect: row for row in MAINTAINED_ASPECTS.rows}


def maintains_part_of_body(item: IssueId, state: State) -> bool:
    """Return whether something that ecos keeps up to date is in the body of ``item``, or will be."""
    return any(
        item in row.body.of(state) or (item, row.aspect) in state.written_aspects
        for row in get_maintained_aspects().values()
        if row.body is not None
    )


def find_maintained_comment(item: IssueId, state: State) -> CommentId | None:
    """Return the id of the comment that ecos keeps up to date at ``item``, or None if there is none."""
    written_aspects = (state.written_aspects.get((item, aspect)) for aspect in get_maintained_aspects())
    return next((written.comment for written in written_aspects if written and written.comment is not None), None)
