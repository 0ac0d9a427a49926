"""Decides which webhooks are handled: those of the policy's owners or, without a policy, of the first
installation's owner.

If the policy selects repositories, only webhooks from those are handled.
"""

from collections.abc import Callable, Iterable

from bot.basics.registry import Registry
from bot.basics.vocabulary import DeliveryId, InstallationId, RepoId
from bot.github.reader import FetchedInstallation
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.incoming_text import get_inbound_source
from bot.record.inbound import Actor, Inbound, InstallationChanged, RepositoryChange, RepositoryChanged
from bot.record.policy import Policy, RepositoryCandidate, RepositorySelection, is_selected
from bot.state.imports import is_token_installation
from bot.state.model import State

SURVEY_DELIVERY = DeliveryId("survey")
"""The placeholder delivery id of the inbounds that a survey makes."""
REPOSITORY_KEEPERS = Registry[Callable[[State], Iterable[RepoId]]]()
"""Functions that list the repositories of unfinished work. To forget one would take that work along."""


def is_admitted(inbound: Inbound, state: State, candidate: RepositoryCandidate | None = None) -> bool:
    """Return whether the event belongs to the ecosystem. ``candidate`` is its repository, as its webhook
    describes it.
    """
    return _is_from_served_owner(inbound, state) and (
        candidate is None
        or is_selected(state.policy.selection, candidate)
        or _is_deleted_or_still_served(inbound, state)
    )


def get_repository_selection(policy: Policy, installation: InstallationId | None) -> RepositorySelection | None:
    """Return which repositories ecos serves in ``installation``; ``None`` means all of them.

    Without ``select`` in the policy, an App serves the repositories that it is installed in. A user's token,
    which reaches all repositories, gets the default selection.
    """
    if policy.selection is None and installation is not None and is_token_installation(installation):
        return RepositorySelection()
    return policy.selection


def list_kept_repositories(state: State) -> set[RepoId]:
    """List the repositories that stay served if they are archived, even if the policy selects no archived ones."""
    return {repo for list_repos in REPOSITORY_KEEPERS.rows for repo in list_repos(state)}


def must_await_survey(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` adds repositories that the policy may not select.

    The event has only their names, so a survey must find out.
    """
    return (
        state.policy.selection is not None
        and isinstance(inbound, InstallationChanged)
        and bool(inbound.added)
        and inbound.source.delivery != SURVEY_DELIVERY
    )


def may_change_selection(inbound: Inbound, state: State) -> bool:
    """Return whether a survey may select other repositories after ``inbound``."""
    is_repository_change = isinstance(inbound, RepositoryChanged) and inbound.readers is None
    return (is_repository_change and state.policy.selection is not None) or must_await_survey(inbound, state)


def _is_deleted_or_still_served(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` deletes its repository, or ecos still serves it. Only a survey ends the service."""
    source = get_inbound_source(inbound)
    repository = state.repositories.get(source.repository.id) if source and source.repository else None
    is_deleted = isinstance(inbound, RepositoryChanged) and inbound.change is RepositoryChange.DELETED
    return is_deleted or (repository is not None and repository.installation is not None)


def _is_from_served_owner(inbound: Inbound, state: State) -> bool:
    """Return whether ``inbound`` comes from an owner of the ecosystem. While no owner is known, any owner is
    admitted.
    """
    owners = name_lookup.list_served_owners(state)
    source = get_inbound_source(inbound)
    if source is not None and _is_served_installation(source.installation, owners, state):
        return True
    if isinstance(inbound, InstallationChanged):
        return not owners or (
            inbound.account.login.casefold() in owners and not _is_login_of_other_account(inbound.account, state)
        )
    repository = source.repository if source else None
    return not owners or repository is None or repository.name.owner.casefold() in owners


def filter_ecosystem_installations(
    installations: Iterable[FetchedInstallation], state: State
) -> tuple[FetchedInstallation, ...]:
    """Return those ``installations`` that belong to the ecosystem's owners, oldest first.

    If no owner is known, the owner of the oldest installation is the default.
    """
    by_age = sorted(
        {installation.id: installation for installation in installations}.values(),
        key=lambda installation: installation.id,
    )
    default_owners = {installation.account.login.casefold() for installation in by_age[:1]}
    owners = name_lookup.list_served_owners(state)
    admitted_owners = owners or default_owners
    return tuple(
        installation
        for installation in by_age
        if (
            installation.account.login.casefold() in admitted_owners
            and not _is_login_of_other_account(installation.account, state)
        )
        or _is_served_installation(installation.id, owners, state)
    )


def _is_login_of_other_account(account: Actor, state: State) -> bool:
    """Return whether the state has this login for another account.

    That account was renamed, and the event for the renaming has not arrived yet.
    """
    login = account.login.casefold()
    return any(
        other_account.login.casefold() == login and other_account.id != account.id
        for other_account in state.installations.values()
    )


def _is_served_installation(installation: InstallationId | None, owners: frozenset[str], state: State) -> bool:
    """Return whether the installation is known and its owner, who may have another login by now, belongs to
    the ecosystem.
    """
    account = state.installations.get(installation) if installation is not None else None
    return account is not None and account.login.casefold() in owners
