"""Lists the installations and their repositories on GitHub, and finds what the state does not know.

GitHub pages its lists by position, so a concurrent change may shift an element across a page boundary. A repository
that is missing from a list therefore counts as removed only after GitHub confirms that. With a user's token it is
then only out of reach, unless the policy leaves it out: see ``bot.state.reach``.
"""

from collections.abc import Awaitable, Callable, Iterable
from dataclasses import replace
from functools import partial
from typing import TypeVar

from bot.errors import Outage
from bot.frozen import dataclass
from bot.github import reader
from bot.github.objects import NOBODY
from bot.github.port import Call, NoToken, Outcome
from bot.github.reader import InstallationRead, NotOffered
from bot.orchestrator.decide.repository_recheck import is_served
from bot.orchestrator.inputs.admission import SURVEYED, of_the_ecosystem, selection_for
from bot.orchestrator.inputs.name_lookup import served
from bot.record.inbound import (
    Actor,
    InstallationChange,
    InstallationChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.policy import Policy, RepositorySelection, is_left_out_by_name
from bot.state.imports import (
    is_scan_installation,
    is_synthetic_installation,
    is_token_installation,
    list_obsolete_installations,
)
from bot.state.model import Repository, State
from bot.state.reach import list_retention_deadlines
from bot.vocabulary import FOREVER, InstallationId, Instant, RepoId, Visibility

CHUNK = 200
"""Repositories of one entry, so that it stays far below the limit of an entry."""


@dataclass(frozen=True, slots=True)
class Found:
    """One installation as GitHub lists it. ``gone``: known repositories that it certainly has no access to any more.

    ``unlisted``: why GitHub does not list its repositories, if so; then webhooks alone name them.
    """

    installation: InstallationRead
    repositories: tuple[RepositorySnapshot, ...]
    gone: tuple[RepoId, ...] = ()
    unlisted: str | None = None
    out_of_reach: tuple[RepoId, ...] = ()
    """Known repositories that a user's token does not reach, as GitHub has just confirmed."""


Listed = TypeVar("Listed")
Send = Callable[[Call], Awaitable[Outcome]]


async def survey(
    state: Callable[[], State], send: Send, *, complete: bool = False
) -> tuple[Found, ...]:
    """List the ecosystem's installations and their repositories. Raises Outage when GitHub cannot answer now and, if
    ``complete``, when it refuses an installation's list of repositories.
    """
    installations = await _pages(send, reader.installations_call(), reader.read_installations)
    listed: list[Found] = []
    for installation in of_the_ecosystem(installations or (), state()):
        held = await _listed(send, installation, state().policy, complete)
        listed.append(await _without_stale(send, held, state()))
    everywhere = {one.id: one for found in listed for one in found.repositories}
    for place, found in enumerate(listed):
        if found.unlisted is None:
            gone = await _gone(send, found.installation, everywhere, state())
            hidden = [repo for repo in gone if await _is_out_of_reach(send, repo, state())]
            gone = tuple(repo for repo in gone if repo not in hidden)
            listed[place] = replace(found, gone=gone, out_of_reach=tuple(hidden))
    return tuple(listed)


async def _listed(
    send: Send, installation: InstallationRead, policy: Policy, complete: bool
) -> Found:
    """An installation with the repositories that ``policy`` selects.

    One that gives no token counts as suspended, whatever the list says.
    """
    if installation.suspended:
        return Found(installation, ())
    call = reader.installation_repositories_call(installation.id)
    read = partial(reader.read_repositories, selection=selection_for(policy, installation.id))
    try:
        repositories = await _pages(send, call, read)
    except NotOffered as refusal:
        if complete:
            raise
        return Found(installation, (), unlisted=str(refusal))
    if repositories is None:
        return Found(replace(installation, suspended=True), ())
    return Found(installation, tuple({one.id: one for one in repositories}.values()))


async def _without_stale(send: Send, found: Found, state: State) -> Found:
    """A list may be out of date, so GitHub is asked about each repository in it that has left."""
    kept = [
        one
        for one in found.repositories
        if one.id not in state.left
        or await is_served(send, found.installation.id, one.name, state.policy)
    ]
    return replace(found, repositories=tuple(kept))


async def _pages(
    send: Send, call: Call | None, read: Callable[[Outcome], Iterable[Listed]]
) -> list[Listed] | None:
    """Everything in a list; ``None`` if GitHub gives no token for it."""
    found: list[Listed] = []
    while call is not None:
        outcome = await send(call)
        if isinstance(outcome, NoToken):
            return None
        found += read(outcome)
        call = reader.next_page(call, outcome)
    return found


async def _gone(
    send: Send,
    installation: InstallationRead,
    listed: dict[RepoId, RepositorySnapshot],
    state: State,
) -> tuple[RepoId, ...]:
    """The unlisted repositories that ``installation`` does not serve any more, as GitHub confirms."""
    taken = {one.name.folded() for one in listed.values()}
    gone = []
    for repo, known in sorted(state.repositories.items()):
        if known.installation != installation.id or repo in listed or installation.suspended:
            continue
        name = known.snapshot.name
        # If another repository has this name now, a request by name would ask about that one.
        if name.folded() in taken or not await is_served(send, installation.id, name, state.policy):
            gone.append(repo)
    return tuple(gone)


async def _is_out_of_reach(send: Send, repo: RepoId, state: State) -> bool:
    """Whether a repository that is not served any more only lacks a wider token. Raises Outage."""
    home = state.repositories.get(repo)
    if home is None or home.installation is None or not is_token_installation(home.installation):
        return False
    if is_left_out_by_name(state.policy.selection, home.snapshot.name):
        return False
    outcome = await send(reader.repository_call(home.installation, home.snapshot.name))
    shown = reader.read_repository(outcome)
    if shown is None or shown.id != repo:
        return True
    selection = state.policy.selection or RepositorySelection()
    return shown.owner == home.snapshot.owner and reader.read_selected(outcome, selection)


def give_up_overdue(found: Found, state: State, now: Instant) -> Found:
    """Count as gone what has been out of reach for too long, and still is."""
    deadlines = list_retention_deadlines(state)
    overdue = [repo for repo in found.out_of_reach if deadlines.get(repo, FOREVER) <= now]
    return replace(found, gone=(*found.gone, *overdue))


def news(found: Found, state: State) -> tuple[InstallationChanged, ...]:
    """What the state does not know of ``found`` yet, in pieces that fit into an entry each."""
    id_ = found.installation.id
    known = state.repositories
    added = [
        repository
        for repository in found.repositories
        if repository.id not in known
        or known[repository.id].installation != id_
        or known[repository.id].is_out_of_reach
        or not is_same(known[repository.id].snapshot, repository)
    ]
    removed = tuple(
        repo for repo in found.gone if repo in known and known[repo].installation == id_
    )
    lost = tuple(repo for repo in found.out_of_reach if not state.is_out_of_reach(repo))
    if not added and not removed and not lost and _known(found.installation, state):
        return ()
    chunks = [added[at : at + CHUNK] for at in range(0, len(added), CHUNK)] or [[]]
    first, *others = (_changed(found.installation, tuple(chunk)) for chunk in chunks)
    return replace(first, removed=removed, out_of_reach=lost), *others


def await_app(found: Iterable[Found], state: State) -> None:
    """Raise Outage while the App is missing for an owner that a token served: its claims and notes would be lost."""
    installed = {one.installation.account.id for one in found if one.repositories}
    for id_, account in sorted(state.installations.items()):
        by_token = is_synthetic_installation(id_) and not is_scan_installation(id_)
        if by_token and account.id not in installed and account.login.casefold() in served(state):
            raise Outage(
                f"the App has no repository of {account.login}, which was served with a token: "
                "install it there, or take that owner out of ecosystem.yml"
            )


def taken_over(state: State, *, as_user: bool) -> list[InstallationChanged]:
    """Remove the made-up installations of a scan or a token, with the repositories that were not taken over.

    Public repositories that were only mentioned stay, since the App can read them too.
    """

    def goes(known: Repository, installation: InstallationId) -> bool:
        hidden = known.installation is None and known.snapshot.visibility is not Visibility.PUBLIC
        return hidden or known.installation == installation

    return [
        InstallationChanged(
            Source(SURVEYED, id_, None, NOBODY),
            id_,
            Actor(account.id, account.login),
            InstallationChange.DELETED,
            removed=tuple(
                sorted(repo for repo, one in state.repositories.items() if goes(one, id_))
            ),
        )
        for id_, account in sorted(state.installations.items())
        if id_ in list_obsolete_installations(state, as_user=as_user)
    ]


def _known(installation: InstallationRead, state: State) -> bool:
    """Whether the state knows the installation and its suspension, or something newer than the list."""
    known = state.installations.get(installation.id)
    if known is None or known.login != installation.account.login:
        return False
    return known.suspended == installation.suspended or installation.at < known.at


def is_same(known: RepositorySnapshot, seen: RepositorySnapshot) -> bool:
    """Compares without the enterprise, which lists do not contain."""
    return (
        known.name == seen.name
        and known.visibility is seen.visibility
        and known.archived == seen.archived
    )


def _changed(
    installation: InstallationRead, added: tuple[RepositorySnapshot, ...]
) -> InstallationChanged:
    source = Source(SURVEYED, installation.id, None, NOBODY)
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
