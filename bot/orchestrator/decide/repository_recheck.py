"""Asks GitHub when a webhook and the state disagree about its repository, since either may be the older one."""

from collections.abc import Awaitable, Callable

from bot.errors import Outage
from bot.github import reader
from bot.github.port import Call, Outcome
from bot.orchestrator.inputs.admission import selection_for
from bot.orchestrator.inputs.incoming_text import has_left, is_imported
from bot.orchestrator.inputs.needs import Asking, ask
from bot.record.inbound import Inbound, RepositoryChanged, Webhook
from bot.record.observed import VisibilitySeen
from bot.record.policy import Policy
from bot.state.imports import is_token_installation
from bot.state.model import Repository, State
from bot.vocabulary import InstallationId, RepoName


async def await_return(asking: Asking, inbound: Inbound, state: State) -> None:
    """For a webhook from a removed repository: if the repository is back, raise Outage until a survey records it."""
    assert isinstance(inbound, Webhook), "nothing else comes from a repository that left"
    home = inbound.source.repository
    installation = inbound.source.installation
    if home is None or installation is None or installation not in state.installations:
        return
    namesake = state.find_repository_by_name(home.name)
    if namesake is not None and namesake.snapshot.id != home.id:
        return

    async def send(call: Call) -> Outcome:
        return (await ask(asking, (call,)))[0]

    if await is_served(send, installation, home.name, state.policy):
        raise Outage(f"{home.name} has returned to the App, and ecos has not listed it yet")


async def is_served(
    send: Callable[[Call], Awaitable[Outcome]],
    installation: InstallationId,
    name: RepoName,
    policy: Policy,
) -> bool:
    """Ask GitHub whether ``installation`` reaches the repository, and ``policy`` selects it. Raises Outage."""
    found = reader.read_installation(await send(reader.repository_installation_call(name)))
    if found is None or found.id != installation:
        return False
    if (selection := selection_for(policy, installation)) is None:
        return True
    return reader.read_selected(await send(reader.repository_call(installation, name)), selection)


async def may_be_out_of_reach(
    send: Callable[[Call], Awaitable[Outcome]], installation: InstallationId, name: RepoName
) -> bool:
    """Ask whether a user's token lacks the whole repository; a 404 for something in it then says nothing.

    Raises Outage.
    """
    if not is_token_installation(installation):
        return False
    return reader.read_repository(await send(reader.repository_call(installation, name))) is None


async def visibility(asking: Asking, inbound: Inbound, state: State) -> VisibilitySeen | None:
    """Fetch the repository's visibility, if a webhook about something else contradicts the state."""
    known = _disputed(inbound, state)
    if known is None or known.installation is None:
        return None
    (outcome,) = await ask(
        asking, (reader.repository_call(known.installation, known.snapshot.name),)
    )
    found = reader.read_repository(outcome)
    return VisibilitySeen(found.visibility) if found and found.id == known.snapshot.id else None


def is_outdated(inbound: Inbound, asked: State, now: State) -> bool:
    """Whether the state ``now`` needs other lookups than the state ``asked`` did."""
    left = has_left(inbound, asked) is not has_left(inbound, now)
    return left or _disputed(inbound, asked) != _disputed(inbound, now)


def _disputed(inbound: Inbound, state: State) -> Repository | None:
    if not isinstance(inbound, Webhook) or isinstance(inbound, RepositoryChanged):
        return None
    shown = None if is_imported(inbound) else inbound.source.repository
    known = state.repositories.get(shown.id) if shown else None
    return known if shown and known and known.snapshot.visibility is not shown.visibility else None
