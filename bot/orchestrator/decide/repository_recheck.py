"""Asks GitHub when a webhook and the state disagree about its repository, since either may be the older one."""

from collections.abc import Awaitable, Callable

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, RepoName
from bot.github import reader
from bot.github.port import Call, Outcome
from bot.orchestrator.inputs.admission import get_repository_selection, list_kept_repositories
from bot.orchestrator.inputs.decision_needs import GatherSources, ask_github
from bot.orchestrator.inputs.incoming_text import is_from_removed_source, is_imported
from bot.record.inbound import Inbound, RepositoryChanged, Webhook
from bot.record.observed import VisibilitySeen
from bot.state.imports import is_token_installation
from bot.state.model import Repository, State


async def raise_if_repository_returned(asking: GatherSources, inbound: Inbound, state: State) -> None:
    """Raise Outage if a webhook comes from a removed repository that ecos serves again.

    So the webhook is retried until a survey has recorded the repository.
    """
    assert isinstance(inbound, Webhook), "nothing else comes from a repository that left"
    repository = inbound.source.repository
    installation = inbound.source.installation
    if repository is None or installation is None or installation not in state.installations:
        return
    namesake = state.find_repository_by_name(repository.name)
    if namesake is not None and namesake.snapshot.id != repository.id:
        return

    async def send(call: Call) -> Outcome:
        return (await ask_github(asking, (call,)))[0]

    if await is_served(send, installation, repository.name, state):
        raise Outage(f"{repository.name} has returned to the App, and ecos has not listed it yet")


async def is_served(
    send: Callable[[Call], Awaitable[Outcome]], installation: InstallationId, name: RepoName, state: State
) -> bool:
    """Ask GitHub whether ``installation`` reaches the repository, and the policy selects it. Raises Outage."""
    actual_installation = reader.read_installation(await send(reader.build_repository_installation_call(name)))
    if actual_installation is None or actual_installation.id != installation:
        return False
    if (selection := get_repository_selection(state.policy, installation)) is None:
        return True
    outcome = await send(reader.build_repository_call(installation, name))
    return reader.read_is_repository_selected(outcome, selection, list_kept_repositories(state))


async def may_be_out_of_reach(
    send: Callable[[Call], Awaitable[Outcome]], installation: InstallationId, name: RepoName
) -> bool:
    """Ask GitHub whether a user's token cannot see the repository at all. Raises Outage.

    If so, a 404 for something in the repository says nothing about that thing.
    """
    if not is_token_installation(installation):
        return False
    return reader.read_repository(await send(reader.build_repository_call(installation, name))) is None


async def recheck_visibility(asking: GatherSources, inbound: Inbound, state: State) -> VisibilitySeen | None:
    """Fetch the visibility of a webhook's repository, if a webhook about something else contradicts the state
    about it.
    """
    stored = _find_disputed_repository(inbound, state)
    if stored is None or stored.installation is None:
        return None
    (outcome,) = await ask_github(asking, (reader.build_repository_call(stored.installation, stored.snapshot.name),))
    fetched = reader.read_repository(outcome)
    return VisibilitySeen(fetched.visibility) if fetched and fetched.id == stored.snapshot.id else None


def are_lookups_outdated(inbound: Inbound, gathered_state: State, current_state: State) -> bool:
    """Return whether ``inbound`` needs other lookups in ``current_state`` than it did in ``gathered_state``."""
    removal_changed = is_from_removed_source(inbound, gathered_state) is not is_from_removed_source(
        inbound, current_state
    )
    return removal_changed or _find_disputed_repository(inbound, gathered_state) != _find_disputed_repository(
        inbound, current_state
    )


def _find_disputed_repository(inbound: Inbound, state: State) -> Repository | None:
    """Return the stored repository if the webhook reports another visibility for it, or else ``None``."""
    if not isinstance(inbound, Webhook) or isinstance(inbound, RepositoryChanged):
        return None
    reported = None if is_imported(inbound) else inbound.source.repository
    stored = state.repositories.get(reported.id) if reported else None
    return stored if reported and stored and stored.snapshot.visibility is not reported.visibility else None
