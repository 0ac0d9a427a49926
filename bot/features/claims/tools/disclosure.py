"""Keeps the names of private repositories, and private notes, out of what ecos posts for an agent."""

import re

from bot.api.caller import Caller
from bot.errors import UserMistake
from bot.state.visibility import may_readers_know
from bot.vocabulary import RepoId, RepoName, Visibility


def hidden_name(caller: Caller, words: str, where: RepoId) -> RepoName | None:
    """A repository of the caller's that ``words`` name, as ``owner/name`` or ``name#12``, and ``where`` may not."""
    state = caller.state
    for repo in sorted(caller.sees):
        if repo in state.repositories and not may_readers_know(state, repo, where):
            name = state.repositories[repo].snapshot.name
            full = re.escape(str(name))
            short = re.escape(name.name)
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


def why_unposted(caller: Caller, note: str, where: RepoId) -> str | None:
    """Why the note of ``done`` stays off GitHub. Other notes are never public, so that needs the operator's consent."""
    state = caller.state
    if name := hidden_name(caller, note, where):
        return f"its readers may not know of {name}"
    public = state.repositories[where].snapshot.visibility is Visibility.PUBLIC
    if public and not state.policy.agent_rules.publish_done_note:
        return "the repository is public, and `agent_rules.publish_done_note` is not set"
    return None
