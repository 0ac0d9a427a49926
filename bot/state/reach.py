"""Repositories that a user's token does not reach any more.

GitHub answers alike for a deleted repository and for one that a token lacks. So such a repository stays in the state
as it is, but no reader sees it, and nothing is read or written there, until it returns or its time is over.
"""

from immutables import Map

from bot.frozen import replace
from bot.record.fact import ReachChanged
from bot.state import graph, keys
from bot.state.model import Absence, State
from bot.state.pending import Pending, Waiting
from bot.vocabulary import DAY, Duration, Index, Instant, RepoId

KEPT = Duration(30 * DAY)
"""How long a repository may be out of reach. The first survey after that which does not find it either erases it."""


_last_found: tuple[object, frozenset[RepoId]] = None, frozenset()
"""The table of repositories that was searched last, and the result. Nearly every decision asks."""


def find_out_of_reach(state: State) -> frozenset[RepoId]:
    """Return the repositories that are out of reach."""
    global _last_found  # noqa: PLW0603 a cache
    table, found = _last_found
    # Only a Map can be cached by identity, since other tables change in place.
    if table is not state.repositories or not isinstance(table, Map):
        found = frozenset(list_deadlines(state))
        _last_found = state.repositories, found
    return found


def list_deadlines(state: State) -> dict[RepoId, Instant]:
    """Return the repositories that are out of reach, each with the time until which it is kept."""
    return {
        repo: Instant(home.absence.began + KEPT)
        for repo, home in state.repositories.items()
        if home.absence is not None and home.is_out_of_reach
    }


def is_set_aside(pending: Pending, state: State) -> bool:
    """Whether the action writes in a repository that is out of reach, or on a relation with one."""
    return any(map(state.is_out_of_reach, pending.action.repositories))


def awaits_return(waiting: Waiting, state: State) -> bool:
    """Whether the cause comes from a repository that is out of reach."""
    return waiting.repo is not None and state.is_out_of_reach(waiting.repo)


def change_reach(branch: State, fact: ReachChanged, index: Index, now: Instant) -> None:
    """Begin or end the absence of a repository. After it, polling must go back to where it had stopped there."""
    home = branch.repositories[fact.repo]
    if not fact.reached:
        absence = Absence(now, read_until=branch.reconciled)
    else:
        assert home.absence is not None, "only a repository that was out of reach returns"
        absence = replace(home.absence, ended=now)
        branch.reconciled = min(branch.reconciled, absence.read_until)
    branch.repositories = branch.repositories.set(fact.repo, replace(home, absence=absence))
    graph.bump(branch, keys.REPOSITORIES, index)
