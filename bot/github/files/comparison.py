"""Reads the commits and the changed files between two commits.

https://docs.github.com/rest/commits/commits#compare-two-commits
"""

from bot.github.objects import Shape
from bot.github.port import Call, Outcome
from bot.github.reader import parsed, repository_path, segment
from bot.vocabulary import InstallationId, RepoName

MOST_FILES = 300
"""GitHub lists no more files of a comparison, and does not say that there are more."""


class CommitId(Shape):
    sha: str


class PullEnds(Shape):
    """The two commits between which a pull request has its changes."""

    base: CommitId
    head: CommitId


class _Author(Shape):
    name: str = ""


class _CommitText(Shape):
    message: str
    author: _Author | None = None


class Commit(Shape):
    sha: str
    commit: _CommitText
    parents: tuple[CommitId, ...]


class ChangedFile(Shape):
    """``patch``: its hunks. GitHub leaves them out for binary files and large changes."""

    filename: str
    status: str
    additions: int
    deletions: int
    patch: str | None = None
    previous_filename: str | None = None


class Comparison(Shape):
    """``commits``: at most 250, the oldest first."""

    total_commits: int
    commits: tuple[Commit, ...]
    files: tuple[ChangedFile, ...] = ()


def pull_ends_call(installation: InstallationId, repo: RepoName, number: int) -> Call:
    """https://docs.github.com/rest/pulls/pulls#get-a-pull-request."""
    return Call(installation, "GET", f"{repository_path(repo)}/pulls/{number}")


def read_pull_ends(outcome: Outcome) -> PullEnds:
    """Raises Outage."""
    return parsed(outcome, PullEnds, "a pull request")


def comparison_call(installation: InstallationId, repo: RepoName, base: str, head: str) -> Call:
    """Ask what ``head`` has changed since it parted from ``base``. The client does not keep the large answer."""
    path = f"{repository_path(repo)}/compare/{segment(base)}...{segment(head)}"
    return Call(installation, "GET", path, etag="")


def read_comparison(outcome: Outcome) -> Comparison:
    """Raises Outage."""
    return parsed(outcome, Comparison, "a diff")
