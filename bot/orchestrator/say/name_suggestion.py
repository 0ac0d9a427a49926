"""Suggests a repository for a name that does not exist, among those that the readers of a thread may know.

Pure. A hidden repository is treated as nonexistent, so that nobody can probe for it.
"""

import re

from bot.commands.arguments import likeness
from bot.orchestrator.inputs.name_lookup import is_ours, names_in
from bot.orchestrator.say.audience import Audience
from bot.state.repo_settings import resolve_settings
from bot.vocabulary import RepoName

_REFERENCE = re.compile(r"`?(?:([\w.-]+)/)?([\w.-]+)`?\s?(#[1-9][0-9]{0,9})[`>,;]*", re.ASCII)


def nearest(written: str, audience: Audience) -> str | None:
    """``written``, such as ``fluense#3``, with the nearest name; ``None`` if its name is right, or similar to none."""
    match = _REFERENCE.fullmatch(written)
    if match is None:
        return None
    owner, name, number = match.groups()
    names = names_in(audience.where, audience.state)
    right = names.meant(name.casefold()) if owner is None else RepoName(owner, name)
    known = audience.state.find_repository_by_name(right) if right is not None else None
    if known is not None and audience.may_name(known.snapshot.id):
        return None
    near = likeness(name, _sayable(audience))
    found = names.meant(near) if near is not None else None
    meant = audience.state.find_repository_by_name(found) if found is not None else None
    if meant is None or near is None:
        return None
    audience.named.add(meant.snapshot.id)
    own = meant.snapshot.name.name
    return f"{own if own.casefold() == near else near}{number}"


def _sayable(audience: Audience) -> set[str]:
    """The folded names and short names of the repositories that may be named."""
    state = audience.state
    borne = {
        one.snapshot.name.name.casefold()
        for repo, one in state.repositories.items()
        if audience.may_name(repo) and is_ours(one.snapshot.name, audience.where, state)
    }
    short = {
        row.alias.casefold()
        for row in resolve_settings(state, audience.where).aliases
        if (repo := state.names.get(row.repo.folded())) is not None and audience.may_name(repo)
    }
    return borne | short
