"""Lists the installations and their repositories on GitHub, and finds what the state does not know.

GitHub pages its lists by position, so a concurrent change may shift an element across a page boundary. A
repository that is missing from a list therefore counts as removed only after GitHub confirms that. With a
user's token such a repository only counts as out of reach, unless the policy leaves it out: see
``bot.state.reachability``.

An installation that the App has lost, as after ``ecos setup --replace``, counts as suspended until its account has
a new one. So its claims and notes are kept.
"""

from collections.abc import Awaitable, Callable, Iterable
from copy import replace
from functools import partial

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, InstallationId, Instant, RepoId, Visibility
from bot.github import reader
from bot.github.objects import NOBODY
from bot.github.port import Call, NoToken, Outcome
from bot.github.reader import FetchedInstallation, NotOffered
from bot.orchestrator.decide.repository_recheck import is_served
from bot.orchestrator.inputs.admission import (
    SURVEY_DELIVERY,
    filter_ecosystem_installations,
    get_repository_selection,
    list_kept_repositories,
)
from bot.orchestrator.inputs.name_lookup import list_served_owners
from bot.record.inbound import Actor, InstallationChange, InstallationChanged, RepositorySnapshot, Source
from bot.record.policy import RepositorySelection, is_repository_excluded_by_name
from bot.state.imports import (
    is_scan_installation,
    is_synthetic_installation,
    is_token_installation,
    list_obsolete_installations,
)
from bot.state.model import Account, Repository, State
from bot.state.reachability import list_retention_deadlines

MAX_REPOSITORIES_PER_ENTRY = 200
"""The maximum number of repositories in one log entry, which keeps the entry far below its size limit."""


class Found(Record):
    """One installation with its repositories, as GitHub lists it."""

    installation: FetchedInstallation
    repositories: tuple[RepositorySnapshot, ...]
    gone: tuple[RepoId, ...] = ()
    """Known repositories to which the installation certainly has no access any more."""
    unlisted: str | None = None
    """The reason why GitHub refuses to list the repositories, if it does. Then only webhooks reveal them."""
    out_of_reach: tuple[RepoId, ...] = ()
    """Known repositories that a user's token does not reach, as GitHub has just confirmed."""
    is_lost: bool = False
    """Whether GitHub neither lists this known installation any more nor gives a token for it."""


Send = Callable[[Call], Awaitable[Outcome]]


async def survey_installations(
    get_state: Callable[[], State], send: Send, *, complete: bool = False
) -> tuple[Found, ...]:
    """List the ecosystem's installations and their repositories.

    Raises Outage when GitHub cannot answer now. With ``complete``, it also raises when GitHub refuses an
    installation's list of repositories.
    """
    installations = await _fetch_all_pages(send, reader.build_installations_call(), reader.read_installations)
    surveyed: list[Found] = []
    for installation in filter_ecosystem_installations(installations or (), get_state()):
        listing = await _fetch_installation_repositories(send, installation, get_state(), complete)
        surveyed.append(await _drop_stale_repositories(send, listing, get_state()))
    all_repositories = {repository.id: repository for result in surveyed for repository in result.repositories}
    for position, result in enumerate(surveyed):
        if result.unlisted is None:
            gone = await _find_removed_repositories(send, result.installation, all_repositories, get_state())
            out_of_reach = [repo for repo in gone if await _is_out_of_reach(send, repo, get_state())]
            gone = tuple(repo for repo in gone if repo not in out_of_reach)
            surveyed[position] = replace(result, gone=gone, out_of_reach=tuple(out_of_reach))
    return *surveyed, *await _find_lost_installations(send, installations or (), get_state())


async def _find_lost_installations(send: Send, listed: Iterable[FetchedInstallation], state: State) -> list[Found]:
    """Return the known installations that are not ``listed`` and get no token, each as suspended."""
    lost = []
    for installation_id in sorted(set(state.installations) - {installation.id for installation in listed}):
        if is_synthetic_installation(installation_id):
            continue
        account = state.installations[installation_id]
        call = reader.build_installation_repositories_call(installation_id)
        if account.suspended or isinstance(await send(call), NoToken):
            installation = FetchedInstallation(installation_id, Actor(account.id, account.login), True, account.at)
            lost.append(Found(installation, (), is_lost=True))
    return lost


async def _fetch_installation_repositories(
    send: Send, installation: FetchedInstallation, state: State, complete: bool
) -> Found:
    """Return ``installation`` with those of its repositories that the policy selects.

    An installation for which GitHub gives no token counts as suspended, whatever the list says.
    """
    if installation.suspended:
        return Found(installation, ())
    call = reader.build_installation_repositories_call(installation.id)
    selection = get_repository_selection(state.policy, installation.id)
    parse_page = partial(reader.read_repositories, selection=selection, kept=list_kept_repositories(state))
    try:
        repositories = await _fetch_all_pages(send, call, parse_page)
    except NotOffered as refusal:
        if complete:
            raise
        return Found(installation, (), unlisted=str(refusal))
    if repositories is None:
        return Found(replace(installation, suspended=True), ())
    return Found(installation, tuple({repository.id: repository for repository in repositories}.values()))


async def _drop_stale_repositories(send: Send, surveyed: Found, state: State) -> Found:
    """Return ``surveyed`` without the repositories that have left the installation but are still listed.

    A list may be out of date, so GitHub is asked about each repository in it that the state knows to have
    left.
    """
    served_repositories = [
        repository
        for repository in surveyed.repositories
        if repository.id not in state.removed_repos
        or await is_served(send, surveyed.installation.id, repository.name, state)
    ]
    return replace(surveyed, repositories=tuple(served_repositories))


async def _fetch_all_pages[Element](
    send: Send, call: Call | None, parse_page: Callable[[Outcome], Iterable[Element]]
) -> list[Element] | None:
    """Return the elements of all pages of a list, or None if GitHub gives no token for it."""
    elements: list[Element] = []
    while call is not None:
        outcome = await send(call)
        if isinstance(outcome, NoToken):
            return None
        elements += parse_page(outcome)
        call = reader.build_next_page_call(call, outcome)
    return elements


async def _find_removed_repositories(
    send: Send, installation: FetchedInstallation, listed: dict[RepoId, RepositorySnapshot], state: State
) -> tuple[RepoId, ...]:
    """Return the unlisted repositories that ``installation`` does not serve any more, as GitHub confirms."""
    names_in_use = {snapshot.name.casefold() for snapshot in listed.values()}
    gone = []
    for repo, repository in sorted(state.repositories.items()):
        if repository.installation != installation.id or repo in listed or installation.suspended:
            continue
        name = repository.snapshot.name
        # If another repository has this name now, a request by name would ask about that one.
        if name.casefold() in names_in_use or not await is_served(send, installation.id, name, state):
            gone.append(repo)
    return tuple(gone)


async def _is_out_of_reach(send: Send, repo: RepoId, state: State) -> bool:
    """Return whether a repository that is not served any more only needs a token with wider access. Raises Outage."""
    repository = state.repositories.get(repo)
    if repository is None or repository.installation is None or not is_token_installation(repository.installation):
        return False
    if is_repository_excluded_by_name(state.policy.selection, repository.snapshot.name):
        return False
    outcome = await send(reader.build_repository_call(repository.installation, repository.snapshot.name))
    snapshot = reader.read_repository(outcome)
    if snapshot is None or snapshot.id != repo:
        return True
    selection = state.policy.selection or RepositorySelection()
    is_selected = reader.read_is_repository_selected(outcome, selection, list_kept_repositories(state))
    return snapshot.owner == repository.snapshot.owner and is_selected


def mark_overdue_as_gone(surveyed: Found, state: State, now: Instant) -> Found:
    """Return ``surveyed`` with the repositories that have been out of reach for too long, and still are,
    added to ``gone``.
    """
    deadlines = list_retention_deadlines(state)
    overdue = [repo for repo in surveyed.out_of_reach if deadlines.get(repo, FOREVER) <= now]
    return replace(surveyed, gone=(*surveyed.gone, *overdue))


def build_installation_changes(surveyed: Found, state: State) -> tuple[InstallationChanged, ...]:
    """Return what the state does not know of ``surveyed`` yet, split into changes that each fit into one log entry."""
    installation_id = surveyed.installation.id
    stored = state.repositories
    added = [
        repository
        for repository in surveyed.repositories
        if repository.id not in stored
        or stored[repository.id].installation != installation_id
        or stored[repository.id].is_out_of_reach
        or not has_same_listed_fields(stored[repository.id].snapshot, repository)
    ]
    removed = tuple(repo for repo in surveyed.gone if repo in stored and stored[repo].installation == installation_id)
    newly_out_of_reach = tuple(repo for repo in surveyed.out_of_reach if not state.is_out_of_reach(repo))
    if (
        not added
        and not removed
        and not newly_out_of_reach
        and _is_installation_up_to_date(surveyed.installation, state)
    ):
        return ()
    chunks = [
        added[start : start + MAX_REPOSITORIES_PER_ENTRY] for start in range(0, len(added), MAX_REPOSITORIES_PER_ENTRY)
    ] or [[]]
    first, *others = (_build_change(surveyed.installation, tuple(chunk)) for chunk in chunks)
    return replace(first, removed=removed, out_of_reach=newly_out_of_reach), *others


def require_app_for_token_owners(surveyed: Iterable[Found], state: State) -> None:
    """Raise Outage while the App is not installed for an owner that was served with a token before.

    That owner's claims and notes would be lost otherwise.
    """
    installed = {result.installation.account.id for result in surveyed if result.repositories}
    for installation_id, account in sorted(state.installations.items()):
        by_token = is_synthetic_installation(installation_id) and not is_scan_installation(installation_id)
        if by_token and account.id not in installed and account.login.casefold() in list_served_owners(state):
            raise Outage(
                f"the App has no repository of {account.login}, which was served with a token: "
                "install it there, or take that owner out of ecosystem.yml"
            )


def build_take_over_removals(state: State, *, as_user: bool) -> list[InstallationChanged]:
    """Return the changes that remove the installations of a scan, a token or an earlier App after a take-over.

    The repositories that were not taken over are removed with them. Public repositories that were only
    mentioned stay, since the App can read them too.
    """

    def should_remove(repository: Repository, installation: InstallationId) -> bool:
        is_unreadable = repository.installation is None and repository.snapshot.visibility is not Visibility.PUBLIC
        return is_unreadable or repository.installation == installation

    return [
        InstallationChanged(
            Source(SURVEY_DELIVERY, installation_id, None, NOBODY),
            installation_id,
            Actor(account.id, account.login),
            InstallationChange.DELETED,
            removed=tuple(
                sorted(
                    repo
                    for repo, repository in state.repositories.items()
                    if should_remove(repository, installation_id)
                )
            ),
        )
        for installation_id, account in sorted(state.installations.items())
        if installation_id in list_obsolete_installations(state, as_user=as_user) or _is_replaced(account, state)
    ]


def _is_replaced(account: Account, state: State) -> bool:
    """Return whether the installation of ``account`` is suspended, and another one serves that account.

    An App has only one installation for each account, so the suspended one no longer exists.
    """
    if not account.suspended:
        return False
    successors = {
        installation_id
        for installation_id, other in state.installations.items()
        if other.id == account.id and not other.suspended
    }
    return any(repository.installation in successors for repository in state.repositories.values())


def _is_installation_up_to_date(installation: FetchedInstallation, state: State) -> bool:
    """Return whether the state knows the installation and whether it is suspended, or has newer data than the list."""
    stored = state.installations.get(installation.id)
    if stored is None or stored.login != installation.account.login:
        return False
    return stored.suspended == installation.suspended or installation.at < stored.at


def has_same_listed_fields(stored: RepositorySnapshot, listed: RepositorySnapshot) -> bool:
    """Return whether two snapshots of a repository have the same name, visibility and settings.

    The enterprise is not compared, since lists do not contain it.
    """
    return (
        stored.name == listed.name
        and stored.visibility is listed.visibility
        and stored.archived == listed.archived
        and stored.has_pull_requests == listed.has_pull_requests
    )


def _build_change(installation: FetchedInstallation, added: tuple[RepositorySnapshot, ...]) -> InstallationChanged:
    source = Source(SURVEY_DELIVERY, installation.id, None, NOBODY)
    change = InstallationChange.REPOSITORIES
    return InstallationChanged(
        source,
        installation.id,
        installation.account,
        change,
        added,
        suspended=installation.suspended,
        at=installation.at,
    )
