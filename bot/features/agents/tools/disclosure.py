"""Keeps the names of private repositories, and private notes, out of what ecos posts for an agent."""

import re

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import RepoId, RepoName, Visibility
from bot.state.visibility import may_readers_know


def find_hidden_repository_name(caller: Caller, text: str, target_repo: RepoId) -> RepoName | None:
    """Return a repository that ``text`` mentions and that the readers of ``target_repo`` may not know of, or None.

    Only repositories that the caller sees are considered. A mention is ``owner/name`` or ``name#12``.
    """
    state = caller.state
    for repo in sorted(caller.sees):
        if repo in state.repositories and not may_readers_know(state, repo, target_repo):
            name = state.repositories[repo].snapshot.name
            full_name = re.escape(str(name))
            short_name = re.escape(name.name)
            if re.search(rf"(?<![\w-])(?:{full_name}(?![\w-])|{short_name}#[0-9])", text, re.IGNORECASE):
                return name
    return None


def reject_hidden_repository_names(caller: Caller, text: str, target_repo: RepoId) -> None:
    """Raise UserMistake if ``text`` mentions a repository that the readers of ``target_repo`` may not know of."""
    if name := find_hidden_repository_name(caller, text, target_repo):
        target_name = caller.state.repositories[target_repo].snapshot.name
        raise UserMistake(
            f"nothing was done: readers of {target_name} may not know of {name}; leave it out of your text"
        )


def find_reason_not_to_post_note(caller: Caller, note: str, target_repo: RepoId) -> str | None:
    """Return why the note of ``done`` must not be posted on GitHub, or None if it may be.

    Other notes are never public, so posting this one in a public repository needs the operator's consent.
    """
    state = caller.state
    if name := find_hidden_repository_name(caller, note, target_repo):
        return f"its readers may not know of {name}"
    is_public = state.repositories[target_repo].snapshot.visibility is Visibility.PUBLIC
    if is_public and not state.policy.agent_rules.publish_done_note:
        return "the repository is public, and `agent_rules.publish_done_note` is not set"
    return None
