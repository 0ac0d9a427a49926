"""Determines whether an item has ended as done or as dropped."""

from bot.basics.vocabulary import IssueId, ItemKind, ItemState
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus


def get_end_reason(item: IssueId, state: State) -> ReasonKind | None:
    """Return how ``item`` ended, or None while it is open, unknown, or merged only into a side branch."""
    snapshot = state.items.get(item)
    if snapshot is None or snapshot.state is ItemState.OPEN:
        return None
    if snapshot.kind is ItemKind.PULL_REQUEST:
        if is_on_side_branch(item, state):
            return None
        return ReasonKind.MERGED if snapshot.state is ItemState.MERGED else ReasonKind.UNMERGED
    return ReasonKind.NOT_PLANNED if get_stored_marks(item, state).marks.not_planned else ReasonKind.COMPLETED


def is_done(item: IssueId, state: State) -> bool:
    """Return whether ``item`` was closed as completed, or was merged and is not just on a side branch."""
    return (reason := get_end_reason(item, state)) is not None and STATUS_BY_REASON[reason] is WorkStatus.DONE


def is_dropped(item: IssueId, state: State) -> bool:
    """Return whether ``item`` was closed as not planned, as a duplicate, or without being merged."""
    return (reason := get_end_reason(item, state)) is not None and STATUS_BY_REASON[reason] is WorkStatus.DROPPED
