"""The progress of each repository's import, and what ``ecos scan`` has read.

A scan has no App, so it makes up an installation for each owner. Their ids are negative, unlike GitHub's. A server
with a user's token does the same, with ids far above GitHub's.
"""

from collections.abc import Iterator

from bot.frozen import dataclass, replace
from bot.record.listed import ImportAdvanced, ImportBegun, Query, Relatives
from bot.state import deliveries
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import FOREVER, Index, InstallationId, Instant, Permission, RepoId, UserId

TOKENS = 2**52
ITEMS = "issues"
"""The name of the list of issues and pull requests."""


@dataclass(frozen=True, slots=True)
class Progress:
    """The import that entry ``since`` began. ``began``, ``at``: when it read its first and its last page.

    ``pages``: each started list, with the query of its next page. The other fields accumulate those of ``ImportStep``.
    """

    since: Index
    began: Instant
    at: Instant
    pages: tuple[tuple[str, Query | None], ...] = ()
    bodies: tuple[int, ...] = ()
    relatives: tuple[Relatives, ...] = ()

    @property
    def read(self) -> set[str]:
        """The lists that were read to their end."""
        return {what for what, onward in self.pages if onward is None}


@dataclass(frozen=True, slots=True)
class Scan:
    """All that changed before ``complete`` is known; 0 if only single issues were read.

    ``trusted``: the people who were found to have triage rights. ``plans``: the issues that were scanned alone since.
    """

    complete: Instant
    trusted: tuple[UserId, ...] = ()
    plans: tuple[int, ...] = ()


PROGRESS = FeatureTable("import-progress", RepoId, Progress, whole=True)
SCANS = FeatureTable("scans", RepoId, Scan, whole=True)
"""No rule reads ``SCANS`` or ``PROGRESS``, so changing them supersedes no decision."""


def scan_installation(owner: UserId) -> InstallationId:
    return InstallationId(-owner)


def token_installation(owner: UserId) -> InstallationId:
    return InstallationId(TOKENS + owner)


def is_of_token(installation: InstallationId) -> bool:
    return installation >= TOKENS


def is_scan(installation: InstallationId | None) -> bool:
    return installation is not None and installation < 0


def is_made_up(installation: InstallationId) -> bool:
    return is_scan(installation) or is_of_token(installation)


def outgrown(state: State, *, as_user: bool) -> list[InstallationId]:
    """The made-up installations that a server replaces: those of a scan and, with an App, those of a token."""
    return sorted(filter(is_scan if as_user else is_made_up, state.installations))


def scanned(state: State) -> bool:
    """Whether a scan filled this state, and no server has taken it over."""
    return any(map(is_scan, state.installations))


def with_unknown_rights(state: State) -> set[RepoId]:
    """The repositories with texts whose writers' rights a scan could not fetch."""
    statements = state.statements.items() if SCANS.of(state) else ()
    return {at.item.repo for at, one in statements if one.provenance.right is Permission.UNKNOWN}


def first_imports(state: State) -> Iterator[RepoId]:
    """The repositories that are being read for the first time."""
    for repo in state.imports:
        if repo not in state.changed and not state.is_cut_off(state.repositories[repo]):
            yield repo


def progress(state: State, repo: RepoId) -> Progress | None:
    """The progress of the running import of ``repo``, once it has read a page."""
    known = PROGRESS.of(state).get(repo)
    return known if known is not None and known.since == state.imports.get(repo) else None


def listed_until(state: State, repo: RepoId) -> Instant:
    """Ecos knows every item that ``repo`` had before this time."""
    home = state.repositories.get(repo)
    known = progress(state, repo)
    if home is None or home.installation is None:
        return Instant(0)
    if known is not None and ITEMS in known.read:
        return Instant(known.began - deliveries.LATE)
    if repo in state.imports:
        return state.changed.get(repo, Instant(0))
    if is_scan(home.installation):
        return SCANS.of(state)[repo].complete if repo in SCANS.of(state) else Instant(0)
    return FOREVER


def advance(branch: State, fact: ImportAdvanced, index: Index, now: Instant) -> None:
    if branch.imports.get(fact.repo) != fact.since:
        return
    known = progress(branch, fact.repo) or Progress(fact.since, now, now)
    step = fact.step
    pages = {**dict(known.pages), step.what: step.onward}
    advanced = replace(
        known,
        at=now,
        pages=tuple(pages.items()),
        bodies=known.bodies + step.bodies,
        relatives=known.relatives + step.relatives,
    )
    PROGRESS.put(branch, fact.repo, advanced, None)


def begin(branch: State, fact: ImportBegun, index: Index, now: Instant) -> None:
    deliveries.read_again_in(branch, fact.repo, fact.changed, index)


def start(branch: State, repo: RepoId, index: Index) -> None:
    """Begin the import of ``repo``, which has a new installation. After a scan, only what changed since is read."""
    known = branch.repositories.get(repo)
    scan = SCANS.of(branch).get(repo)
    after_scan = known is not None and is_scan(known.installation)
    complete = repo not in branch.imports or repo in branch.changed
    earlier = branch.changed.get(repo, FOREVER)
    end(branch, repo)
    branch.imports = branch.imports.set(repo, index)
    if after_scan and scan is None:  # The scan was interrupted, so its texts must be read again.
        SCANS.put(branch, repo, Scan(Instant(0)), None)
    elif after_scan and complete and scan is not None:
        branch.changed = branch.changed.set(repo, min(scan.complete, earlier))


def end(branch: State, repo: RepoId) -> None:
    if repo in branch.imports:
        branch.imports = branch.imports.delete(repo)
    if repo in branch.changed:
        branch.changed = branch.changed.delete(repo)
    PROGRESS.discard(branch, repo)
