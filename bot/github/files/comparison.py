"""Reads the commits and the changed files between two commits.

https://docs.github.com/rest/commits/commits#compare-two-commits
"""

from datetime import datetime

from bot.basics.vocabulary import InstallationId, RepoName
from bot.github.objects import GitHubShape
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, parse_answer, quote_path_segment, require_answer

MAX_COMPARISON_FILES = 300
"""The greatest number of files that GitHub lists for a comparison. It does not say that there are more."""


class CommitId(GitHubShape):
    sha: str


class _BranchTip(GitHubShape):
    sha: str
    ref: str = ""


class PullCommitRange(GitHubShape):
    """The two commits between which a pull request has its changes."""

    base: _BranchTip
    head: _BranchTip


class _GitAuthor(GitHubShape):
    name: str = ""
    date: datetime | None = None


class _CommitText(GitHubShape):
    message: str
    author: _GitAuthor | None = None
    committer: _GitAuthor | None = None


class ComparedCommit(GitHubShape):
    sha: str
    commit: _CommitText
    parents: tuple[CommitId, ...]


class ChangedFile(GitHubShape):
    """A file that differs between two commits."""

    filename: str
    status: str
    additions: int
    deletions: int
    patch: str | None = None
    """The hunks of the file's diff. GitHub leaves them out for binary files and large changes."""
    previous_filename: str | None = None
    sha: str | None = None
    """The id of the file's contents."""


class CommitComparison(GitHubShape):
    """The commits and the changed files between two commits."""

    total_commits: int
    commits: tuple[ComparedCommit, ...]
    """At most 250 commits, the oldest first."""
    files: tuple[ChangedFile, ...] = ()
    merge_base_commit: CommitId | None = None


def build_pull_commit_range_call(installation: InstallationId, repo: RepoName, number: int) -> Call:
    """Build the request for a pull request, in order to learn its base and head commits.

    https://docs.github.com/rest/pulls/pulls#get-a-pull-request
    """
    return Call(installation, "GET", f"{build_repository_path(repo)}/pulls/{number}")


def read_pull_commit_range(outcome: Outcome) -> PullCommitRange:
    """Return the base and head commits of the pull request. Raises Outage."""
    return parse_answer(outcome, PullCommitRange, "a pull request")


def build_comparison_call(installation: InstallationId | None, repo: RepoName, base: str, head: str) -> Call:
    """Build the request for what ``head`` has changed since it diverged from ``base``. The client does not
    cache the large answer.
    """
    path = f"{build_repository_path(repo)}/compare/{quote_path_segment(base)}...{quote_path_segment(head)}"
    return Call(installation, "GET", path, etag="")


def read_comparison(outcome: Outcome) -> CommitComparison:
    """Return the commits and changed files of a comparison. Raises Outage."""
    return parse_answer(outcome, CommitComparison, "a diff")


def build_containment_call(installation: InstallationId | None, repo: RepoName, head: str, commit: str) -> Call:
    """Build the request that shows whether ``commit`` is ``head`` or one of its ancestors."""
    return build_comparison_call(installation, repo, base=head, head=commit)


def read_containment(outcome: Outcome) -> bool:
    """Return whether the head contains the commit. One that GitHub does not show is not contained. Raises Outage."""
    answer = require_answer(outcome, "a diff")
    return answer.status == 200 and read_comparison(answer).total_commits == 0
