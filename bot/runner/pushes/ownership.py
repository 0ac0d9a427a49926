"""Decides whose the unmerged commits of a run are. Pure."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from bot.record.previews import COPY_PROFILE

COPY_TRAILER = f"Made-by: {COPY_PROFILE}"
"""The line that marks the commit of a copy. The operator's runner makes it, but others have written its content."""
GITHUB_COMMITTER = "noreply@github.com"
"""The committer of what people do on GitHub's pages."""


@dataclass(frozen=True, slots=True)
class UnmergedCommit:
    """A commit that no base branch has. Its addresses are in folded case."""

    sha: str
    parents: tuple[str, ...]
    author: str
    committer: str
    message: str = ""


@dataclass(frozen=True, slots=True)
class Push:
    """Says that GitHub has let the ``account`` move a branch from the commit ``before`` to ``after``."""

    before: str
    after: str
    account: int | None
    login: str = ""
    at: int = 0
    """When it was made, in milliseconds."""


@dataclass(frozen=True, slots=True)
class Operator:
    """The person whose token the runner has, with the addresses under which they and their runners commit."""

    account: int
    addresses: Collection[str]


def list_commits_of_others(
    commits: Sequence[UnmergedCommit], pushes: Sequence[Push], operator: Operator
) -> list[UnmergedCommit]:
    """List the ``commits`` that somebody else has written, amended or pushed, and those of copies.

    ``pushes`` has the oldest first. Anybody can write any address into a commit, but not push as another account.
    So a commit that is not listed here is the operator's only if :func:`list_commits_without_push` lacks it too.
    """
    first_pushes = map_first_pushes(commits, pushes)
    return [
        commit
        for commit in commits
        if commit.author not in operator.addresses
        or commit.committer not in (*operator.addresses, GITHUB_COMMITTER)
        or (commit.sha in first_pushes and first_pushes[commit.sha].account != operator.account)
        or COPY_TRAILER in commit.message.splitlines()
    ]


def list_commits_without_push(commits: Sequence[UnmergedCommit], pushes: Sequence[Push]) -> list[UnmergedCommit]:
    """List the ``commits`` that none of ``pushes`` has brought to GitHub."""
    first_pushes = map_first_pushes(commits, pushes)
    return [commit for commit in commits if commit.sha not in first_pushes]


def map_last_arrivals(commits: Sequence[UnmergedCommit], pushes: Sequence[Push]) -> dict[str, int]:
    """Map each of ``commits`` to the time of the last of ``pushes`` that has added it to a branch."""
    return {sha: push.at for push in pushes for sha in map_first_pushes(commits, [push])}


def map_first_pushes(commits: Sequence[UnmergedCommit], pushes: Sequence[Push]) -> dict[str, Push]:
    """Map each of ``commits`` that one of ``pushes`` has brought to GitHub to that push."""
    unseen_parents = {commit.sha: commit.parents for commit in commits}

    def take_unseen_history(tip: str) -> list[str]:
        history = []
        pending = [tip]
        while pending:
            sha = pending.pop()
            if sha in unseen_parents:
                history.append(sha)
                pending += unseen_parents.pop(sha)
        return history

    first_pushes: dict[str, Push] = {}
    for push in pushes:
        take_unseen_history(push.before)  # A push that is not listed has brought these.
        first_pushes |= dict.fromkeys(take_unseen_history(push.after), push)
    return first_pushes
