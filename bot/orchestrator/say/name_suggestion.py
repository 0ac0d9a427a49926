"""Suggests a repository for a name that does not exist, among those that the readers of a thread may know.

A hidden repository is treated as nonexistent, so that nobody can probe for it. All functions are pure.
"""

import re

from bot.basics.vocabulary import RepoName
from bot.commands.arguments import suggest_similar_word
from bot.orchestrator.inputs.name_lookup import build_name_resolver, is_in_ecosystem
from bot.orchestrator.say.audience import Audience
from bot.state.repo_settings import resolve_settings

_REFERENCE = re.compile(r"`?(?:([\w.-]+)/)?([\w.-]+)`?\s?(#[1-9][0-9]{0,9})[`>,;]*", re.ASCII)


def suggest_reference(written: str, audience: Audience) -> str | None:
    """Return the reference ``written``, such as ``fluense#3``, with its repository name replaced by the most
    similar one.

    Return None if the name is right, or is similar to none.
    """
    match = _REFERENCE.fullmatch(written)
    if match is None:
        return None
    owner, name, number = match.groups()
    resolver = build_name_resolver(audience.where, audience.state)
    exact_name = resolver.resolve_name(name.casefold()) if owner is None else RepoName(owner, name)
    exact_repository = audience.state.find_repository_by_name(exact_name) if exact_name is not None else None
    if exact_repository is not None and audience.can_name_repo(exact_repository.snapshot.id):
        return None
    similar_name = suggest_similar_word(name, _list_visible_repo_names(audience))
    suggested_name = resolver.resolve_name(similar_name) if similar_name is not None else None
    suggested_repository = (
        audience.state.find_repository_by_name(suggested_name) if suggested_name is not None else None
    )
    if suggested_repository is None or similar_name is None:
        return None
    audience.named.add(suggested_repository.snapshot.id)
    spelled_name = suggested_repository.snapshot.name.name
    return f"{spelled_name if spelled_name.casefold() == similar_name else similar_name}{number}"


def _list_visible_repo_names(audience: Audience) -> set[str]:
    """Return the case-folded names and aliases of the repositories that may be named to ``audience``."""
    state = audience.state
    repo_names = {
        repository.snapshot.name.name.casefold()
        for repo, repository in state.repositories.items()
        if audience.can_name_repo(repo) and is_in_ecosystem(repository.snapshot.name, audience.where, state)
    }
    aliases = {
        row.alias.casefold()
        for row in resolve_settings(state, audience.where).aliases
        if (repo := state.repos_by_name.get(row.repo.casefold())) is not None and audience.can_name_repo(repo)
    }
    return repo_names | aliases
