"""The branches of pull requests. ``features/branches`` writes the table."""

from bot.record.kind import Fact, kind
from bot.record.snapshots import Branches
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import IssueId, ItemState

BRANCHES = FeatureTable("branches", IssueId, Branches)
"""The branches of open pull requests, and of merged ones whose change is not on the default branch."""


@kind("branches-observed")
class BranchesObserved(Fact):
    """``branches`` is ``None`` once the change of ``item`` is on the default branch, or it was closed unmerged."""

    item: IssueId
    branches: Branches | None


def is_on_side_branch(item: IssueId, state: State) -> bool:
    """Whether ``item`` is merged, but its change has not reached the default branch."""
    branches = BRANCHES.of(state).get(item)
    known = state.items.get(item)
    return bool(branches and branches.base and known and known.state is ItemState.MERGED)


def has_change_of(pull: IssueId, other: IssueId, state: State) -> bool:
    """Whether ``other`` was merged into the branch of the open ``pull``, or into its base."""
    own = BRANCHES.of(state).get(pull)
    theirs = BRANCHES.of(state).get(other)
    if own is None or theirs is None or pull.repo != other.repo:
        return False
    return own.head in theirs.reached or own.base in theirs.reached


def based_on(pull: IssueId, state: State) -> list[IssueId]:
    """The open pull requests whose head is the base of ``pull``. Scans the table."""
    table = BRANCHES.of(state)
    if (own := table.get(pull)) is None or not own.base:
        return []
    same = (one for one, other in table.items() if one.repo == pull.repo and other.head == own.base)
    return sorted(one for one in same if (known := state.items.get(one)) and known.is_open_pull)
