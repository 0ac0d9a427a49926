"""Asks GitHub who has pushed and written commits. Each function raises Outage.

https://docs.github.com/rest/repos/repos#list-repository-activities
"""

from datetime import datetime

from bot.basics.vocabulary import RepoName
from bot.github.objects import GitHubAccount, GitHubShape, ObjectWithId, to_instant
from bot.github.port import Call, GitHub
from bot.github.reader import (
    build_next_page_call,
    build_repository_path,
    parse_answer,
    parse_if_present,
    require_answer,
)


class TokenAccount(ObjectWithId):
    """The account that a token belongs to."""

    login: str


class BranchActivity(GitHubShape):
    """One move of a branch. ``actor`` is ``None`` if its account is gone."""

    before: str
    after: str
    timestamp: datetime
    actor: GitHubAccount | None = None


class CommitAccounts(GitHubShape):
    """The accounts that have the addresses in a commit."""

    author: ObjectWithId | None = None
    committer: ObjectWithId | None = None


async def fetch_token_account(github: GitHub) -> TokenAccount | None:
    """Fetch the account of the token, or return ``None`` for an App's token, which has none."""
    outcome = await github.send(Call(None, "GET", "/user"))
    subject = "the account of your token"
    return None if require_answer(outcome, subject).status == 403 else parse_answer(outcome, TokenAccount, subject)


async def fetch_branch_activity(github: GitHub, repo: RepoName, branch: str | None) -> list[BranchActivity]:
    """Fetch the last hundred moves of ``branch``, or else of all branches, the oldest first."""
    outcome = await github.send(_build_activity_call(repo, branch))
    return [*reversed(parse_answer(outcome, list[BranchActivity], f"the pushes to {repo}"))]


async def fetch_activity_since(github: GitHub, repo: RepoName, branch: str, since: int) -> list[BranchActivity]:
    """Fetch all moves of ``branch`` from the second of ``since`` on, the newest first."""
    moves: list[BranchActivity] = []
    call: Call | None = _build_activity_call(repo, branch)
    while call is not None:
        outcome = await github.send(call)
        page = parse_answer(outcome, list[BranchActivity], f"the pushes to {repo}")
        recent = [move for move in page if to_instant(move.timestamp) // 1_000 >= since // 1_000]
        moves += recent
        call = build_next_page_call(call, outcome) if recent == page else None
    return moves


def _build_activity_call(repo: RepoName, branch: str | None) -> Call:
    selection = (("ref", f"refs/heads/{branch}"),) if branch else ()
    return Call(None, "GET", f"{build_repository_path(repo)}/activity", (*selection, ("per_page", "100")))


async def fetch_commit_accounts(github: GitHub, repo: RepoName, commit: str) -> CommitAccounts | None:
    """Fetch the accounts of ``commit``, or return ``None`` if GitHub does not have it."""
    query = (("sha", commit), ("per_page", "1"))
    outcome = await github.send(Call(None, "GET", f"{build_repository_path(repo)}/commits", query))
    listed = parse_if_present(outcome, list[CommitAccounts], f"a commit of {repo}")
    if listed is None:
        return None
    return listed[0] if listed else CommitAccounts()
