"""Works out which pull requests that were merged before an import still wait on a side branch.

Many projects bring changes to the default branch in ways that no pull request shows: they push, or cut a
release branch from ``dev``. Their history must not look unfinished. All functions are pure.
"""

from collections.abc import Collection, Mapping
from operator import attrgetter

from bot.basics.vocabulary import DAY, Instant, IssueId
from bot.record.snapshots import Branches

MAX_SIDE_BRANCH_WAIT = 30 * DAY
"""A branch that has kept a change for longer than this is assumed to be delivered without pull requests."""


def trace_merged_changes(merges: Mapping[IssueId, Branches]) -> dict[IssueId, Branches]:
    """Return which branches the change of each merged pull request has reached after all of ``merges``."""
    bases = {merge.base for merge in merges.values() if merge.base}
    carriers = [merge for merge in merges.values() if merge.head in bases]
    carriers.sort(key=attrgetter("merged_at"))
    changes = dict(merges)
    for pull in merges:
        for carrier in carriers:
            changes[pull] = changes[pull].apply_later_merge(carrier) or changes[pull]
    return changes


def find_pulls_on_side_branches(
    changes: Mapping[IssueId, Branches], open_pulls: Collection[Branches], now: Instant
) -> set[IssueId]:
    """Return the pull requests whose change is on a side branch that is young, or is about to be merged."""
    proposed = _find_proposed_branches(open_pulls)
    old_branches = {
        branch
        for change in changes.values()
        for branch, since in change.reached_side_branches.items()
        if now - since > MAX_SIDE_BRANCH_WAIT
    }
    return {
        pull
        for pull, change in changes.items()
        if change.base
        if old_branches.isdisjoint(change.reached_side_branches)
        or not proposed.isdisjoint(change.reached_side_branches)
    }


def _find_proposed_branches(open_pulls: Collection[Branches]) -> set[str]:
    """Return the branches from which a chain of open pull requests leads to the default branch."""
    branches = {""}  # the default branch
    while heads := {pull.head for pull in open_pulls if pull.base in branches} - branches:
        branches |= heads
    return branches
