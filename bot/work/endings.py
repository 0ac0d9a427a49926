"""Determines whether an item has ended as done or as dropped."""

from bot.basics.vocabulary import IssueId, ItemKind, ItemState, Relation, RepoId
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.drops import DROPS, is_reverted
from bot.state.feature_tables.reverts import is_restored
from bot.state.feature_tables.stated_reverts import STATED_REVERTS
from bot.state.model import State
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.reverts import is_revert_settled, list_reverted_solutions, list_reverts_in_effect


def get_end_reason(item: IssueId, state: State) -> ReasonKind | None:
    """Return how ``item`` ended, or None while it counts as open, is unknown, or is merged only into a side branch."""
    snapshot = state.items.get(item)
    if snapshot is None:
        return None
    if snapshot.state is ItemState.OPEN:
        return _find_early_end(item, state)
    if is_reverted(item, state):
        return ReasonKind.REVERTED
    if snapshot.kind is ItemKind.PULL_REQUEST:
        if is_on_side_branch(item, state):
            return None
        if list_reverts_in_effect(item, state):
            return ReasonKind.REVERTED if is_revert_settled(item, state) else None
        return ReasonKind.MERGED if snapshot.state is ItemState.MERGED else ReasonKind.UNMERGED
    # A revert closes an open issue as not planned, and GitHub changes no reason of a closed issue.
    if get_stored_marks(item, state).marks.not_planned and not is_restored(item, state):
        return ReasonKind.NOT_PLANNED
    return None if list_reverted_solutions(item, state) else ReasonKind.COMPLETED


def is_open(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is open on GitHub, and is neither left out of its batch nor dropped with its plan."""
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.state is ItemState.OPEN and _find_early_end(item, state) is None


def is_open_by_revert(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is closed or merged on GitHub, but counts as open, since a person has reverted it."""
    snapshot = state.items.get(item)
    if snapshot is None or snapshot.state is ItemState.OPEN or not STATED_REVERTS.of(state):
        return False
    return get_end_reason(item, state) is None and not is_on_side_branch(item, state)


def counts_as_open(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is open or reverted work. Only what :func:`is_open` can be started, merged or closed."""
    return is_open(item, state) or is_open_by_revert(item, state)


def is_left_out(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is open on GitHub, and its batch goes on without it."""
    return get_end_reason(item, state) in (ReasonKind.LEFT_OUT_ARCHIVED, ReasonKind.LEFT_OUT_NO_PULLS)


def _find_early_end(item: IssueId, state: State) -> ReasonKind | None:
    """Return why ``item`` has ended although it is open on GitHub, or None."""
    # To close a large plan takes minutes, in which no agent may go on with it.
    if is_reverted(item, state):
        return ReasonKind.REVERTED
    if (drop := DROPS.of(state).get(item)) and drop.plan:
        return ReasonKind.NOT_PLANNED
    return _find_reason_left_out(item, state)


def _find_reason_left_out(item: IssueId, state: State) -> ReasonKind | None:
    """Return why ``item`` can never be merged, if it is an issue of a batch or the pull request of one."""
    reason = find_reason_to_leave_out(item.repo, state)
    if reason is None or item in BATCH_ISSUES.of(state):
        return reason
    closed = (
        link.target for link in state.links_of.get(item, ()) if link.source == item and link.relation is Relation.CLOSES
    )
    return reason if any(issue in BATCH_ISSUES.of(state) for issue in closed) else None


def find_reason_to_leave_out(repo: RepoId, state: State) -> ReasonKind | None:
    """Return why a batch goes on without ``repo``, or None if a pull request can be merged there."""
    repository = state.repositories.get(repo)
    return find_obstacle_to_merges(repository.snapshot) if repository else None


def find_obstacle_to_merges(repository: RepositorySnapshot) -> ReasonKind | None:
    """Return why no pull request can be merged in ``repository``, or None if one can."""
    if repository.archived:
        return ReasonKind.LEFT_OUT_ARCHIVED
    return None if repository.has_pull_requests else ReasonKind.LEFT_OUT_NO_PULLS


def is_done(item: IssueId, state: State) -> bool:
    """Return whether ``item`` was completed or merged, and is neither reverted nor just on a side branch."""
    return (reason := get_end_reason(item, state)) is not None and STATUS_BY_REASON[reason] is WorkStatus.DONE


def is_dropped(item: IssueId, state: State) -> bool:
    """Return whether ``item`` is left out, reverted, or closed as not planned, as a duplicate or without a merge."""
    return (reason := get_end_reason(item, state)) is not None and STATUS_BY_REASON[reason] is WorkStatus.DROPPED
