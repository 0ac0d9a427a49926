"""Keeps the names of private repositories out of what ecos posts for an agent."""

import re

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.state.visibility import may_know
from bot.vocabulary import RepoId, RepoName


def hidden_name(caller: Caller, words: str, where: RepoId) -> RepoName | None:
    """A repository of the caller's that ``words`` name, as ``owner/name`` or ``name#12``, and ``where`` may not."""
    state = caller.state
    for repo in sorted(caller.sees):
        if repo in state.repositories and not may_know(state, repo, where):
            name = state.repositories[repo].snapshot.name
            full, short = re.escape(str(name)), re.escape(name.name)
            if re.search(rf"(?<![\w-])(?:{full}(?![\w-])|{short}#[0-9])", words, re.IGNORECASE):
                return name
    return None


def check_names(caller: Caller, words: str, where: RepoId) -> None:
    """Raises UserMistake."""
    if name := hidden_name(caller, words, where):
        home = caller.state.repositories[where].snapshot.name
        raise UserMistake(
            f"nothing was done: readers of {home} may not know of {name}; leave it out of your text"
        )
