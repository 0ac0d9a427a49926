"""The table of which repository uses which, as the manifests of the default branches say.

The queries skip repositories that the state lacks, so a viewer's state gives only what the viewer may see. Before a
thread names a user or a library, ask ``may_readers_know``.
"""

from collections import defaultdict
from collections.abc import Iterable

from bot.frozen import dataclass
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import PinKind, RepoId


@dataclass(frozen=True, slots=True)
class Use:
    """A project's direct dependency on one package of another repository."""

    user: RepoId
    library: RepoId
    package: str
    """The name of the package, or the path of the submodule."""
    kind: PinKind
    current: str = ""
    """The locked commit, or the locked or else lowest allowed version. It may be unknown."""
    ref: str = ""
    """The branch, tag or commit that a git requirement asks for, or ``HEAD`` for the default branch."""
    folder: str = ""
    """The project's folder in the user's repository, unless that is the root."""
    follows_branch: bool = False
    """Whether it takes the library's default branch without a lock entry, so that each merge there reaches it."""


@dataclass(frozen=True, slots=True)
class ManifestSummary:
    """What ecos keeps of the manifests on a repository's default branch."""

    uses: tuple[Use, ...] = ()


MANIFEST_SUMMARIES = FeatureTable("manifest-summaries", RepoId, ManifestSummary, whole=True)
"""The summary of each repository that was read. It is a cache, and changing it supersedes no decision."""


def list_uses(state: State) -> list[Use]:
    """List the uses among the repositories that ecos serves and reaches, ordered by user."""
    summaries = MANIFEST_SUMMARIES.of(state)
    uses = (use for repo in sorted(summaries) for use in summaries[repo].uses)
    return [use for use in uses if _is_served(state, use.user) and _is_served(state, use.library)]


def list_direct_uses(state: State, library: RepoId) -> list[Use]:
    """List the uses of ``library``. A user has one for each of its projects and each package."""
    return [use for use in list_uses(state) if use.library == library]


def find_users(state: State, libraries: Iterable[RepoId]) -> list[RepoId]:
    """Return the other repositories that use one of ``libraries`` at any depth, the nearest first."""
    users_by_library = defaultdict[RepoId, list[RepoId]](list)
    for use in list_uses(state):
        users_by_library[use.library].append(use.user)
    reached = list(libraries)
    library_count = len(reached)
    for repo in reached:  # The list grows meanwhile.
        reached += [user for user in dict.fromkeys(users_by_library[repo]) if user not in reached]
    return reached[library_count:]


def _is_served(state: State, repo: RepoId) -> bool:
    repository = state.repositories.get(repo)
    return repository is not None and repository.installation is not None and not repository.is_out_of_reach
