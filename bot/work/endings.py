"""How an item ended: done, or dropped."""

from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.claims import marked
from bot.state.model import State
from bot.vocabulary import IssueId, ItemKind, ItemState
from bot.work.reasons import STATUS_OF, Status, Why


def ending(item: IssueId, state: State) -> Why | None:
    """How ``item`` ended; ``None`` while it is open, unknown, or on a side branch."""
    known = state.items.get(item)
    if known is None or known.state is ItemState.OPEN:
        return None
    if known.kind is ItemKind.PULL_REQUEST:
        if is_on_side_branch(item, state):
            return None
        return Why.MERGED if known.state is ItemState.MERGED else Why.UNMERGED
    return Why.NOT_PLANNED if marked(item, state).marks.not_planned else Why.COMPLETED


def is_done(item: IssueId, state: State) -> bool:
    return (why := ending(item, state)) is not None and STATUS_OF[why] is Status.DONE


def is_dropped(item: IssueId, state: State) -> bool:
    return (why := ending(item, state)) is not None and STATUS_OF[why] is Status.DROPPED
