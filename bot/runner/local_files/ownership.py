"""Decides whose the unmerged commits of a run are. Pure."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from bot.record.looks import COPY_PROFILE

COPY_TRAILER = f"Made-by: {COPY_PROFILE}"
"""The line that marks the commit of a copy. The operator's runner makes it, but others have written its content."""
_GITHUB_COMMITTER = "noreply@github.com"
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
    """Says that GitHub has let the ``account`` move a branch to the commit ``after``."""

    after: str
    account: int | None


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
    """
    parents = {commit.sha: commit.parents for commit in commits}
    first_pushers: dict[str, int | None] = {}
    for push in pushes:
        pending = [push.after]
        while pending:
            sha = pending.pop()
            if sha in parents and sha not in first_pushers:
                first_pushers[sha] = push.account
                pending += parents[sha]
    return [
        commit
        for commit in commits
        if commit.author not in operator.addresses
        or commit.committer not in (*operator.addresses, _GITHUB_COMMITTER)
        or first_pushers.get(commit.sha, operator.account) != operator.account
        or COPY_TRAILER in commit.message.splitlines()
    ]
