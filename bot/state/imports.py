"""Tracks the progress of each repository's import, and what ``ecos scan`` has read.

A scan has no App, so it makes up a synthetic installation for each owner. The ids of these are negative,
unlike GitHub's. A server with a user's token does the same, with ids far above GitHub's.
"""

from collections.abc import Iterator

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DAY, FOREVER, Index, InstallationId, Instant, Permission, RepoId, UserId
from bot.record.import_pages import ImportAdvanced, ImportBegun, Query, RelationSummary
from bot.state import deliveries
from bot.state.model import State
from bot.state.tables import FeatureTable

TOKEN_INSTALLATION_ID_BASE = 2**52
"""The number that is added to an owner's id to give the id of the synthetic installation for a user's token."""
ITEM_LIST_NAME = "issues"
"""The name under which an import tracks GitHub's list of issues and pull requests."""
MAX_SHORT_IMPORT_MS = 7 * DAY
"""An import of the changes of at most this period dates its links well enough."""


class ImportProgress(Record):
    """How far the running import of one repository has got."""

    since: Index
    """The index of the log entry that began the import."""
    began: Instant
    """When the import read its first page."""
    at: Instant
    """When the import read its latest page."""
    pages: tuple[tuple[str, Query | None], ...] = ()
    """Each list that the import has started to read, with the query of its next page, or None after the last page."""
    bodies: tuple[int, ...] = ()
    """The numbers of the items whose text may mention others, accumulated from each ``ImportProgressAfterPage``."""
    relatives: tuple[RelationSummary, ...] = ()
    """What the lists said about the relations of issues, accumulated from each ``ImportProgressAfterPage``."""

    @property
    def finished_lists(self) -> set[str]:
        """The names of the lists that were read to their end."""
        return {list_name for list_name, next_page in self.pages if next_page is None}


class Scan(Record):
    """What ``ecos scan`` has read of one repository."""

    complete: Instant
    """All changes before this time are known. It is 0 if only single issues were read."""
    trusted: tuple[UserId, ...] = ()
    """The people who were found to have triage rights."""
    plans: tuple[int, ...] = ()
    """The numbers of the issues that were scanned on their own since ``complete``."""


IMPORT_PROGRESS = FeatureTable("import-progress", RepoId, ImportProgress, whole=True)
"""The progress of each running import. No rule reads this table, so changing it supersedes no decision."""
SCANS = FeatureTable("scans", RepoId, Scan, whole=True)
"""What a scan has read of each repository. No rule reads this table, so changing it supersedes no decision."""
LONG_IMPORT_ENDS = FeatureTable("long-import-ends", RepoId, Instant, whole=True)
"""When the last import of each repository ended that read more than recent changes. No rule reads this table."""


def make_scan_installation_id(owner: UserId) -> InstallationId:
    """Return the id of the synthetic installation that a scan uses for ``owner``."""
    return InstallationId(-owner)


def make_token_installation_id(owner: UserId) -> InstallationId:
    """Return the id of the synthetic installation that a server with a user's token uses for ``owner``."""
    return InstallationId(TOKEN_INSTALLATION_ID_BASE + owner)


def is_token_installation(installation: InstallationId) -> bool:
    return installation >= TOKEN_INSTALLATION_ID_BASE


def is_scan_installation(installation: InstallationId | None) -> bool:
    return installation is not None and installation < 0


def is_synthetic_installation(installation: InstallationId) -> bool:
    """Return whether ecos made up ``installation`` for a scan or a user's token, rather than getting it from GitHub."""
    return is_scan_installation(installation) or is_token_installation(installation)


def list_obsolete_installations(state: State, *, as_user: bool) -> list[InstallationId]:
    """List the synthetic installations that a server replaces.

    These are the installations of a scan and, if the server runs as an App and not ``as_user``, those of a
    token.
    """
    return sorted(filter(is_scan_installation if as_user else is_synthetic_installation, state.installations))


def is_filled_by_scan(state: State) -> bool:
    """Return whether a scan filled this state, and no server has taken it over."""
    return any(map(is_scan_installation, state.installations))


def find_repos_with_unknown_rights(state: State) -> set[RepoId]:
    """Return the repositories that have texts whose writers' rights a scan could not fetch."""
    statements = state.statements.items() if SCANS.of(state) else ()
    return {origin.item.repo for origin, statement in statements if statement.provenance.right is Permission.UNKNOWN}


def find_repos_in_first_import(state: State) -> Iterator[RepoId]:
    """Yield the repositories that are being imported for the first time, except those that GitHub denies access to."""
    for repo in state.imports:
        if repo not in state.import_changes_since and not state.is_inaccessible(state.repositories[repo]):
            yield repo


def get_import_progress(state: State, repo: RepoId) -> ImportProgress | None:
    """Return the progress of the running import of ``repo``, or None if there is none or it has read no page yet."""
    import_progress = IMPORT_PROGRESS.of(state).get(repo)
    return import_progress if import_progress is not None and import_progress.since == state.imports.get(repo) else None


def get_items_known_until(state: State, repo: RepoId) -> Instant:
    """Return a time such that ecos knows every item that ``repo`` had before it."""
    repository = state.repositories.get(repo)
    import_progress = get_import_progress(state, repo)
    if repository is None or repository.installation is None:
        return Instant(0)
    if import_progress is not None and ITEM_LIST_NAME in import_progress.finished_lists:
        return Instant(import_progress.began - deliveries.MAX_WEBHOOK_DELAY)
    if repo in state.imports:
        return state.import_changes_since.get(repo, Instant(0))
    if is_scan_installation(repository.installation):
        return SCANS.of(state)[repo].complete if repo in SCANS.of(state) else Instant(0)
    return FOREVER


def get_link_times_known_since(state: State, repo: RepoId) -> Instant:
    """Return the time after which the links of ``repo`` have the time at which they were made.

    An imported link has the time of its item's last update instead, which may be years later.
    """
    if is_reading_history(state, repo):
        return FOREVER
    return LONG_IMPORT_ENDS.of(state).get(repo, Instant(0))


def is_reading_history(state: State, repo: RepoId) -> bool:
    """Return whether ``repo`` is known from a scan, or its running import reads more than recent changes."""
    if repo in SCANS.of(state):
        return True
    changed_since = state.import_changes_since.get(repo, 0)
    return repo in state.imports and changed_since < state.recorded_at - MAX_SHORT_IMPORT_MS


def record_import_step(branch: State, fact: ImportAdvanced, index: Index, now: Instant) -> None:
    """Add a page that was read to the progress of its import, unless that import has ended or begun again."""
    if branch.imports.get(fact.repo) != fact.since:
        return
    previous = get_import_progress(branch, fact.repo) or ImportProgress(fact.since, now, now)
    step = fact.step
    pages = {**dict(previous.pages), step.what: step.onward}
    advanced = replace(
        previous,
        at=now,
        pages=tuple(pages.items()),
        bodies=previous.bodies + step.bodies,
        relatives=previous.relatives + step.relatives,
    )
    IMPORT_PROGRESS.put(branch, fact.repo, advanced, None)


def begin_reimport(branch: State, fact: ImportBegun, index: Index, now: Instant) -> None:
    """Apply an ``ImportBegun`` fact by scheduling an import of the repository's recent changes."""
    deliveries.schedule_repository_reimport(branch, fact.repo, fact.changed, index)


def start_first_import(branch: State, repo: RepoId, index: Index) -> None:
    """Begin the import of ``repo``, which has a new installation.

    After a scan, only what has changed since the scan is read.
    """
    repository = branch.repositories.get(repo)
    scan = SCANS.of(branch).get(repo)
    was_scanned = repository is not None and is_scan_installation(repository.installation)
    was_fully_read = repo not in branch.imports or repo in branch.import_changes_since
    pending_since = branch.import_changes_since.get(repo, FOREVER)
    end_import(branch, repo)
    branch.imports = branch.imports.set(repo, index)
    if was_scanned and scan is None:  # The scan was interrupted, so its texts must be read again.
        SCANS.put(branch, repo, Scan(Instant(0)), None)
    elif was_scanned and was_fully_read and scan is not None:
        branch.import_changes_since = branch.import_changes_since.set(repo, min(scan.complete, pending_since))


def end_import(branch: State, repo: RepoId) -> None:
    """Remove the running import of ``repo`` and its progress from the state, if there is one."""
    if repo in branch.imports:
        branch.imports = branch.imports.delete(repo)
    if repo in branch.import_changes_since:
        branch.import_changes_since = branch.import_changes_since.delete(repo)
    IMPORT_PROGRESS.discard(branch, repo)
