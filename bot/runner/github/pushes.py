"""Asks GitHub who has pushed and written commits. Each function raises Outage.

https://docs.github.com/rest/repos/repos#list-repository-activities
"""

from bot.basics.vocabulary import RepoName
from bot.github.objects import GitHubShape, ObjectWithId
from bot.github.port import Call, GitHub
from bot.github.reader import build_repository_path, parse_answer, parse_if_present


class TokenAccount(ObjectWithId):
    """The account that a token belongs to."""

    login: str


class BranchActivity(GitHubShape):
    """One move of a branch. ``actor`` is ``None`` if its account is gone."""

    before: str
    after: str
    timestamp: str
    actor: ObjectWithId | None = None


class CommitAccounts(GitHubShape):
    """The accounts that have the addresses in a commit."""

    author: ObjectWithId | None = None
    committer: ObjectWithId | None = None


async def fetch_token_account(github: GitHub) -> TokenAccount:
    return parse_answer(await github.send(Call(None, "GET", "/user")), TokenAccount, "the account of your token")


async def fetch_branch_activity(github: GitHub, repo: RepoName, branch: str | None) -> list[BranchActivity]:
    """Fetch the last hundred moves of ``branch``, or else of all branches, the oldest first."""
    selection = (("ref", f"refs/heads/{branch}"),) if branch else ()
    query = (*selection, ("per_page", "100"))
    outcome = await github.send(Call(None, "GET", f"{build_repository_path(repo)}/activity", query))
    return [*reversed(parse_answer(outcome, list[BranchActivity], f"the pushes to {repo}"))]


async def fetch_commit_accounts(github: GitHub, repo: RepoName, commit: str) -> CommitAccounts | None:
    """Fetch the accounts of ``commit``, or return ``None`` if GitHub does not have it."""
    query = (("sha", commit), ("per_page", "1"))
    outcome = await github.send(Call(None, "GET", f"{build_repository_path(repo)}/commits", query))
    listed = parse_if_present(outcome, list[CommitAccounts], f"a commit of {repo}")
    if listed is None:
        return None
    return listed[0] if listed else CommitAccounts()
