"""Which webhooks are handled: those of the policy's owners or, without a policy, of the first installation's owner.

If the policy selects repositories, only webhooks from those are handled.
"""

from collections.abc import Iterable

from bot.github.reader import InstallationRead
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.incoming_text import source_of
from bot.record.inbound import (
    Actor,
    Inbound,
    InstallationChanged,
    RepositoryChange,
    RepositoryChanged,
)
from bot.record.policy import Policy, RepositoryCandidate, RepositorySelection, is_selected
from bot.state.imports import is_token_installation
from bot.state.model import State
from bot.vocabulary import DeliveryId, InstallationId

SURVEYED = DeliveryId("survey")
"""In place of a delivery, for what a survey found."""


def admitted(inbound: Inbound, state: State, shown: RepositoryCandidate | None = None) -> bool:
    """Whether the event belongs to the ecosystem. ``shown``: its repository, as its webhook describes it."""
    return _is_of_an_owner(inbound, state) and (
        shown is None or is_selected(state.policy.selection, shown) or _is_followed(inbound, state)
    )


def selection_for(
    policy: Policy, installation: InstallationId | None
) -> RepositorySelection | None:
    """``None``: every repository. Without ``select`` an App has those that it is installed in, and a user's token,
    which reaches all, gets the defaults.
    """
    if (
        policy.selection is None
        and installation is not None
        and is_token_installation(installation)
    ):
        return RepositorySelection()
    return policy.selection


def awaits_survey(inbound: Inbound, state: State) -> bool:
    """Whether ``inbound`` adds repositories that may not be selected: it has only their names."""
    return (
        state.policy.selection is not None
        and isinstance(inbound, InstallationChanged)
        and bool(inbound.added)
        and inbound.source.delivery != SURVEYED
    )


def reselects(inbound: Inbound, state: State) -> bool:
    """Whether a survey may select other repositories after ``inbound``."""
    changed = isinstance(inbound, RepositoryChanged) and inbound.readers is None
    return (changed and state.policy.selection is not None) or awaits_survey(inbound, state)


def _is_followed(inbound: Inbound, state: State) -> bool:
    """Whether the repository of ``inbound`` is deleted, or still served: only a survey removes it."""
    source = source_of(inbound)
    known = state.repositories.get(source.repository.id) if source and source.repository else None
    deleted = isinstance(inbound, RepositoryChanged) and inbound.change is RepositoryChange.DELETED
    return deleted or (known is not None and known.installation is not None)


def _is_of_an_owner(inbound: Inbound, state: State) -> bool:
    """While no owner is known, any owner is admitted."""
    listed = name_lookup.served(state)
    source = source_of(inbound)
    if source is not None and _is_known(source.installation, listed, state):
        return True
    if isinstance(inbound, InstallationChanged):
        return not listed or (
            inbound.account.login.casefold() in listed and not _is_taken(inbound.account, state)
        )
    repository = source.repository if source else None
    return not listed or repository is None or repository.name.owner.casefold() in listed


def of_the_ecosystem(
    installations: Iterable[InstallationRead], state: State
) -> tuple[InstallationRead, ...]:
    """The installations of the ecosystem's owners, oldest first. The default owner is the oldest one's."""
    by_age = sorted({one.id: one for one in installations}.values(), key=lambda one: one.id)
    first = {one.account.login.casefold() for one in by_age[:1]}
    owners = name_lookup.served(state)
    listed = owners or first
    return tuple(
        one
        for one in by_age
        if (one.account.login.casefold() in listed and not _is_taken(one.account, state))
        or _is_known(one.id, owners, state)
    )


def _is_taken(account: Actor, state: State) -> bool:
    """Whether another known account had this login last: it was renamed, and the event for that has not arrived yet."""
    login = account.login.casefold()
    return any(
        known.login.casefold() == login and known.id != account.id
        for known in state.installations.values()
    )


def _is_known(installation: InstallationId | None, owners: frozenset[str], state: State) -> bool:
    """Whether the installation is known and its owner, who may have another login today, belongs to the ecosystem."""
    known = state.installations.get(installation) if installation is not None else None
    return known is not None and known.login.casefold() in owners
