"""Finds the repositories that use a library which a plan changes, and that have no work in that plan."""

from collections.abc import Collection, Sequence

from bot.basics.vocabulary import ChangeReach, IssueId, RepoId
from bot.state.feature_tables.uses import Use
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel


def find_followers(library: RepoId, uses: Sequence[Use]) -> set[RepoId]:
    """Find the repositories that get each merge of ``library`` at once, directly or through another such one."""

    def list_direct_followers(repo: RepoId) -> list[RepoId]:
        return [use.user for use in uses if use.library == repo and use.follows_branch]

    return set(find_reachable(library, list_direct_followers))


def list_outside_dependents(
    library: RepoId, inside: Collection[RepoId], uses: Sequence[Use], state: State
) -> list[RepoId]:
    """List the direct users and the followers of ``library`` that are neither ``inside`` nor archived."""
    dependents = find_followers(library, uses).union(use.user for use in uses if use.library == library)
    return [
        dependent
        for dependent in sorted(dependents)
        if dependent not in inside and not state.repositories[dependent].snapshot.archived
    ]


def select_reached_uses(library: RepoId, reach: ChangeReach, uses: Sequence[Use]) -> list[Use]:
    """Return ``uses`` without those of ``library`` through which a change with this ``reach`` cannot pass."""
    if reach is ChangeReach.ALL_USERS:
        return [*uses]
    return [use for use in uses if use.library != library or (reach is ChangeReach.CHECKOUTS and use.may_be_checkout)]


def list_open_work(plan: IssueId, work: WorkModel) -> list[IssueId]:
    """List the open issues and pull requests of ``plan``, without its sub-plans."""
    items = filter(work.is_open, sorted(find_contained_work(plan, work)))
    return [item for item in items if item not in work.masters]
