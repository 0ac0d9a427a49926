"""Tells whether ecos is adopted in a repository, which means that it may write there on its own initiative.

Unless the policy or a feature's table allows writing, ecos only observes and answers commands, and one
comment shows what it would do. Refreshes are still decided in such a repository, but they write nothing yet.
All functions are pure.
"""

from bot.basics.registry import Registry
from bot.basics.vocabulary import Index, InstallationId, IssueId, RepoId
from bot.state import repo_settings
from bot.state.feature_tables.adoption import ADOPTION_STOPS, find_adoption_stop
from bot.state.model import Repository, State
from bot.state.tables import FeatureTable

ADOPTION_TABLES = Registry[FeatureTable[InstallationId, Index]]()
"""The features' tables that say in which installations ecos is adopted, and since which log entry."""


def is_adopted(repo: RepoId, state: State) -> bool:
    """Return whether ecos is adopted in ``repo``, where it must be installed."""
    repository = state.repositories.get(repo)
    return repository is not None and _is_repository_adopted(repository, state)


def has_adoption_changed(before: State, after: State) -> bool:
    """Return whether an adoption began or ended anywhere between the two states."""
    if before.tables is after.tables:
        return False
    has_stop_changed = ADOPTION_STOPS.of(before) is not ADOPTION_STOPS.of(after)
    return has_stop_changed or any(table.of(before) is not table.of(after) for table in ADOPTION_TABLES.rows)


def find_last_adoption_change(state: State) -> Index | None:
    """Return the index of the last log entry by which an adoption began or ended anywhere, or None."""
    start_indexes = (since for table in ADOPTION_TABLES.rows for since in table.of(state).values())
    return max((*start_indexes, *(stop.since for stop in ADOPTION_STOPS.of(state).values())), default=None)


def is_adopted_in_policy(owner: str, state: State) -> bool:
    """Return whether the policy says that ``owner`` has adopted ecos, under its current or a former login."""
    adopted_logins = {login.casefold() for login in state.policy.adopted}
    accounts = (installation for installation in state.installations.values() if installation.login == owner)
    return owner.casefold() in adopted_logins or any(
        not adopted_logins.isdisjoint(account.former) for account in accounts
    )


def find_adoption_issue(state: State) -> IssueId | None:
    """Return the issue on which ecos shows what it would do if it were adopted, or None.

    This is the first master issue in a repository where ecos is installed and was never adopted.
    """
    for item in repo_settings.list_sorted_masters(state):
        repository = state.repositories[item.repo]
        only_observes = repository.installation is not None and not _is_repository_adopted(repository, state)
        if only_observes and find_adoption_stop(item.repo, state) is None:
            return item
    return None


def is_adopted_by_owner(owner: str, installation: InstallationId | None, state: State) -> bool:
    """Return whether a command or the policy allows ecos to write in this installation of ``owner``.

    A stop by the operator overrides the policy.
    """
    if any(installation in table.of(state) for table in ADOPTION_TABLES.rows):
        return True
    stop = None if installation is None else ADOPTION_STOPS.of(state).get(installation)
    return is_adopted_in_policy(owner, state) and not (stop and stop.by_operator)


def _is_repository_adopted(repository: Repository, state: State) -> bool:
    return is_adopted_by_owner(repository.snapshot.name.owner, repository.installation, state)
