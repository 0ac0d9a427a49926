"""Tracks the repositories that a user's token can no longer reach.

GitHub gives the same answer for a deleted repository and for one that a token lacks access to. So such a
repository stays in the state as it is, until it returns or its retention time is over. Meanwhile no reader
sees it, and nothing is read or written there.
"""

from bot.basics.persistent_map import Map
from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, RepoId
from bot.record.fact import RepositoryAccessChanged
from bot.state import graph, keys
from bot.state.model import Absence, State
from bot.state.pending import PendingAction, WaitingCause

UNREACHABLE_RETENTION = Duration(30 * DAY)
"""How long a repository is kept while it is out of reach.

After that time, the first survey that does not find the repository either erases it.
"""


_unreachable_cache: tuple[object, frozenset[RepoId]] = None, frozenset()
"""The table of repositories that was searched last, and the unreachable ones in it. Nearly every decision
needs them.
"""


def find_unreachable_repos(state: State) -> frozenset[RepoId]:
    """Return the repositories that are out of reach."""
    global _unreachable_cache  # noqa: PLW0603 a cache
    table, unreachable = _unreachable_cache
    # Only a Map can be cached by identity, since other tables change in place.
    if table is not state.repositories or not isinstance(table, Map):
        unreachable = frozenset(list_retention_deadlines(state))
        _unreachable_cache = state.repositories, unreachable
    return unreachable


def list_retention_deadlines(state: State) -> dict[RepoId, Instant]:
    """Return the repositories that are out of reach, each with the time until which it is kept."""
    return {
        repo: Instant(repository.absence.began + UNREACHABLE_RETENTION)
        for repo, repository in state.repositories.items()
        if repository.absence is not None and repository.is_out_of_reach
    }


def is_action_out_of_reach(pending: PendingAction, state: State) -> bool:
    """Return whether the action writes in a repository that is out of reach, or changes a relation with one."""
    return any(map(state.is_out_of_reach, pending.action.required_repositories))


def is_cause_out_of_reach(waiting: WaitingCause, state: State) -> bool:
    """Return whether the waiting cause comes from a repository that is out of reach."""
    return waiting.repo is not None and state.is_out_of_reach(waiting.repo)


def apply_reach_change(branch: State, fact: RepositoryAccessChanged, index: Index, now: Instant) -> None:
    """Record that a repository has gone out of reach, or has returned.

    After its return, polling must go back to the time at which it had stopped there.
    """
    repository = branch.repositories[fact.repo]
    if not fact.reached:
        absence = Absence(now, read_until=branch.reconciled_until)
    else:
        assert repository.absence is not None, "only a repository that was out of reach returns"
        absence = replace(repository.absence, ended=now)
        branch.reconciled_until = min(branch.reconciled_until, absence.read_until)
    branch.repositories = branch.repositories.set(fact.repo, replace(repository, absence=absence))
    graph.bump_version(branch, keys.REPOSITORIES, index)


def is_importing(state: State) -> bool:
    """Return whether an import is unfinished, other than that of a repository that is out of reach."""
    return not all(map(state.is_out_of_reach, state.imports))
