"""Adoption: whether ecos may write on its own initiative in a repository, or only observes and answers commands.

Pure. Unless the policy or a feature's table allows writing, ecos observes: one comment shows what it would do.
Refreshes are still decided there, but write nothing yet.
"""

from bot.registry import Registry
from bot.state import repo_settings
from bot.state.feature_tables.adoption import ADOPTION_STOPS, find_adoption_stop
from bot.state.model import Repository, State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, InstallationId, IssueId, RepoId

ALLOWED = Registry[FeatureTable[InstallationId, Index]]()


def adopted(repo: RepoId, state: State) -> bool:
    """Whether ecos is adopted in ``repo``, where it must be installed."""
    known = state.repositories.get(repo)
    return known is not None and _adopted(known, state)


def changed(before: State, after: State) -> bool:
    """Whether an adoption began or ended somewhere."""
    if before.tables is after.tables:
        return False
    stopped = ADOPTION_STOPS.of(before) is not ADOPTION_STOPS.of(after)
    return stopped or any(table.of(before) is not table.of(after) for table in ALLOWED.rows)


def last_change(state: State) -> Index | None:
    """The last entry by which an adoption began or ended somewhere."""
    began = (since for table in ALLOWED.rows for since in table.of(state).values())
    return max((*began, *(one.since for one in ADOPTION_STOPS.of(state).values())), default=None)


def listed(owner: str, state: State) -> bool:
    """Whether the policy says that ``owner`` has adopted ecos, under its current or a former login."""
    named = {one.casefold() for one in state.policy.adopted}
    accounts = (one for one in state.installations.values() if one.login == owner)
    return owner.casefold() in named or any(
        not named.isdisjoint(account.former) for account in accounts
    )


def proposal(state: State) -> IssueId | None:
    """Where ecos shows what it would do: the first master issue where it is installed and was never adopted."""
    for item in repo_settings.list_masters_in_order(state):
        known = state.repositories[item.repo]
        observes = known.installation is not None and not _adopted(known, state)
        if observes and find_adoption_stop(item.repo, state) is None:
            return item
    return None


def adopted_by(owner: str, installation: InstallationId | None, state: State) -> bool:
    """Whether a command or the policy allows ecos to write there. The operator's stop overrides the policy."""
    if any(installation in table.of(state) for table in ALLOWED.rows):
        return True
    stop = None if installation is None else ADOPTION_STOPS.of(state).get(installation)
    return listed(owner, state) and not (stop and stop.by_operator)


def _adopted(known: Repository, state: State) -> bool:
    return adopted_by(known.snapshot.name.owner, known.installation, state)
