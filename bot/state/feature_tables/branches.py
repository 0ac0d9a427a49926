"""The table of the head and base branches of pull requests. ``features/pulls/branches`` writes it."""

from bot.basics.vocabulary import Index, Instant, IssueId, ItemState, RepoId
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Branches
from bot.state.base_branches import is_side_branch
from bot.state.model import State
from bot.state.tables import FeatureTable

BRANCHES = FeatureTable("branches", IssueId, Branches)
"""The branches of open pull requests, and of merged ones whose change is only on side branches."""


@kind("branches-observed")
class BranchesObserved(Fact):
    """The fact that the pull request ``item`` has these branches."""

    item: IssueId
    branches: Branches | None
    """The branches, or None once the pull request's change has left the side branches or it was closed unmerged."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.branches is None:
            BRANCHES.drop(branch, self.item, index)
        else:
            BRANCHES.put(branch, self.item, self.branches, index)

    def describe(self, log: LogFormatter) -> str:
        name = log.format_item(self.item)
        branches = self.branches
        if branches is None:
            return f"{name} waits on no branch any more"
        target = "another branch than the default one" if branches.base else "the default branch"
        return f"{name} is {'merged' if branches.merged_at else 'to be merged'} into {target}"


def find_base(pull: IssueId, state: State) -> str | None:
    """Return the base branch of ``pull`` as ``Branches`` has it, or ``None`` if that is not known."""
    branches = BRANCHES.of(state).get(pull)
    return branches.base if branches else None


def is_same_base(first: str | None, second: str | None) -> bool:
    """Return whether two base branches are the same. One that is not known may be any."""
    return first is None or second is None or first == second


def has_only_side_branches(branches: Branches, repo: RepoId, state: State) -> bool:
    """Return whether a pull request with ``branches`` leads neither into the base nor into the default branch."""
    return all(is_side_branch(digest, repo, state) for digest in (branches.base, *dict(branches.onward)))


def goes_into_side_branch(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is known to go, or to have gone, only into a side branch."""
    branches = BRANCHES.of(state).get(pull)
    return branches is not None and has_only_side_branches(branches, pull.repo, state)


def is_on_side_branch(item: IssueId, state: State) -> bool:
    """Return whether the pull request ``item`` is merged, but has reached neither the base nor the default branch."""
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.state is ItemState.MERGED and goes_into_side_branch(item, state)


def contains_change_of(pull: IssueId, other: IssueId, state: State) -> bool:
    """Return whether the pull request ``other`` was merged into the head or base branch of the open ``pull``."""
    own_branches = BRANCHES.of(state).get(pull)
    other_branches = BRANCHES.of(state).get(other)
    if own_branches is None or other_branches is None or pull.repo != other.repo:
        return False
    return (
        own_branches.head in other_branches.reached_side_branches
        or own_branches.base in other_branches.reached_side_branches
    )


def list_base_pulls(pull: IssueId, state: State) -> list[IssueId]:
    """List the open pull requests that ``pull`` is stacked on: their head branch is its base. It scans the table."""
    table = BRANCHES.of(state)
    if (own_branches := table.get(pull)) is None or not is_side_branch(own_branches.base, pull.repo, state):
        return []
    candidates = (
        candidate
        for candidate, branches in table.items()
        if candidate.repo == pull.repo and branches.head == own_branches.base
    )
    return sorted(
        candidate for candidate in candidates if (snapshot := state.items.get(candidate)) and snapshot.is_open_pull
    )
