"""The table of which repository uses which, as the manifests of the default branches say.

The queries skip repositories that the state lacks, so a viewer's state gives only what the viewer may see. Before a
thread names a user or a library, ask ``may_readers_know``.
"""

import re
from collections import defaultdict
from collections.abc import Container, Iterable

from bot.basics.record import Record
from bot.basics.vocabulary import PinKind, RepoId
from bot.state.model import State
from bot.state.tables import FeatureTable


class Use(Record):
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

    @property
    def may_be_checkout(self) -> bool:
        """Whether the user may get all files of the library, as with a submodule, which asks for no ``ref``."""
        return self.kind is PinKind.COMMIT and not (self.ref or self.follows_branch)


class ManifestSummary(Record):
    """What ecos keeps of the manifests on a repository's base."""

    uses: tuple[Use, ...] = ()
    packages: tuple[tuple[str, str], ...] = ()
    """The name and the version of each package that it offers. A version may be unknown."""
    words: tuple[int, ...] = ()
    """Short checksums of the manifests' words. They tell whether a new library may concern this repository."""
    default_branch: str = ""
    head: str | None = None
    """The newest commit of the base. It is read only if another repository pins a commit."""
    listing_digest: str = ""
    """A digest that changes with each push to the base."""
    files_digest: str = ""
    """A digest of the manifests, lock files and submodules."""
    uses_digest: str = ""
    """A digest of the files and the libraries from which ``uses`` was computed."""
    configured_base: str = ""
    """The branch that was read, if the policy named one."""


MANIFEST_SUMMARIES = FeatureTable("manifest-summaries", RepoId, ManifestSummary, whole=True)
"""The summary of each repository that was read. It is a cache, and changing it supersedes no decision."""


def list_uses(state: State) -> list[Use]:
    """List the uses among the repositories that ecos serves and reaches, ordered by user."""
    summaries = MANIFEST_SUMMARIES.of(state)
    uses = (use for repo in sorted(summaries) for use in summaries[repo].uses)
    served = (use for use in uses if is_served(state, use.user) and is_served(state, use.library))
    return [use for use in served if not _is_of_namesake(state, use)]


def find_users(state: State, libraries: Iterable[RepoId], among: Container[RepoId] | None = None) -> list[RepoId]:
    """Return the other repositories that use one of ``libraries`` at any depth, the nearest first.

    With ``among``, the uses of all other repositories are ignored.
    """
    dependents_by_library = defaultdict[RepoId, list[RepoId]](list)
    for use in list_uses(state):
        if among is None or use.user in among:
            dependents_by_library[use.library].append(use.user)
    reached = list(libraries)
    library_count = len(reached)
    for repo in reached:  # The list grows meanwhile.
        reached += [user for user in dict.fromkeys(dependents_by_library[repo]) if user not in reached]
    return reached[library_count:]


def list_unread_repositories(state: State) -> list[RepoId]:
    """List the served repositories whose manifests were never read, apart from archived ones."""
    summaries = MANIFEST_SUMMARIES.of(state)
    return [
        repo
        for repo, repository in sorted(state.repositories.items())
        if is_served(state, repo) and not repository.snapshot.archived and repo not in summaries
    ]


def find_newer_target(state: State, use: Use) -> str:
    """Return the version or commit of the library's default branch if the pin is behind that, and else ""."""
    version = _get_library_version(state, use)
    pinned = _parse_version(use.current if use.kind is PinKind.RELEASE else use.ref)
    if pinned and version:
        return version if pinned < _parse_version(version) else ""
    head = MANIFEST_SUMMARIES.of(state).get(use.library, ManifestSummary()).head or ""
    return head if use.kind is PinKind.COMMIT and not head.startswith(use.current) else ""


def _is_of_namesake(state: State, use: Use) -> bool:
    """Return whether ``use`` asks a registry for a series of versions that the library has not reached."""
    if use.kind is not PinKind.RELEASE:
        return False
    reached = _parse_version(_get_library_version(state, use))
    return bool(reached) and _parse_version(use.current)[:2] > reached[:2]


def _get_library_version(state: State, use: Use) -> str:
    library = MANIFEST_SUMMARIES.of(state).get(use.library)
    return dict(library.packages).get(use.package, "") if library else ""


def _parse_version(text: str) -> tuple[int, ...]:
    """Return the three numbers of a version or its tag, or nothing for any other text, such as a commit."""
    match = re.match(r"v?(\d{1,6})(?:$|\.(\d+)(?:\.(\d+))?)", text)
    return tuple(map(int, match.groups("0"))) if match else ()


def is_served(state: State, repo: RepoId) -> bool:
    repository = state.repositories.get(repo)
    return repository is not None and repository.installation is not None and not repository.is_out_of_reach
