"""Reads commits, trees and files as git stores them: with their ids and modes, and whole at any size.

https://docs.github.com/rest/git. ``tree.py`` builds the requests for a commit and for its tree.
"""

from base64 import b64decode

from bot.basics.vocabulary import InstallationId, RepoName
from bot.github.files.comparison import CommitId, ComparedCommit
from bot.github.objects import GitHubShape
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, parse_if_present, quote_path_segment, require_answer

_NO_OBJECT_STATUSES = (409, 422)
"""The statuses for an empty repository, and for an id that names no object of the kind that was asked for."""


class TreeEntry(GitHubShape):
    """A file, symbolic link, folder or submodule of a commit."""

    path: str
    mode: str
    sha: str
    """The id of its content. For a submodule, that is the commit."""
    size: int = 0
    """The size of a file in bytes."""

    @property
    def is_regular_file(self) -> bool:
        return self.mode in ("100644", "100755")

    @property
    def is_folder(self) -> bool:
        return self.mode == "040000"

    @property
    def is_submodule(self) -> bool:
        return self.mode == "160000"


class _Tree(GitHubShape):
    tree: list[TreeEntry]
    truncated: bool


class _Commit(GitHubShape):
    sha: str
    parents: tuple[CommitId, ...]


class _GitCommit(GitHubShape):
    tree: CommitId


class _Comparison(GitHubShape):
    merge_base_commit: CommitId


class _Blob(GitHubShape):
    content: str
    encoding: str
    size: int | None


def read_parents(outcome: Outcome, commit: str) -> list[str] | None:
    """Return the parents of ``commit`` from a list that begins with it, or else ``None``. Raises Outage."""
    commits = _parse_object(outcome, list[_Commit], "a commit")
    if not commits or commits[0].sha != commit:
        return None
    return [parent.sha for parent in commits[0].parents]


def read_single_commit_parents(outcome: Outcome, commit: str) -> list[str] | None:
    """Return the parents of ``commit`` from the answer to :func:`build_commit_call`, or ``None``. Raises Outage."""
    shown = _parse_object(outcome, _Commit, "a commit")
    return [parent.sha for parent in shown.parents] if shown and shown.sha == commit else None


def read_first_commit(outcome: Outcome) -> ComparedCommit | None:
    """Return the first commit of a list, or ``None`` if GitHub shows none. Raises Outage."""
    commits = _parse_object(outcome, list[ComparedCommit], "a commit")
    return commits[0] if commits else None


def build_commit_call(installation: InstallationId, repo: RepoName, commit: str) -> Call:
    path = f"{build_repository_path(repo)}/git/commits/{quote_path_segment(commit)}"
    return Call(installation, "GET", path)


def read_tree_id(outcome: Outcome) -> str:
    """Return the id of a commit's tree, or "" if GitHub does not show the commit. Raises Outage."""
    commit = _parse_object(outcome, _GitCommit, "a commit")
    return commit.tree.sha if commit else ""


def read_merge_base(outcome: Outcome) -> str:
    """Return the commit at which two compared commits have parted, or "" if there is none. Raises Outage."""
    comparison = _parse_object(outcome, _Comparison, "a diff")
    return comparison.merge_base_commit.sha if comparison else ""


def read_tree_entries(outcome: Outcome) -> list[TreeEntry] | None:
    """Return all entries of a tree, or ``None`` if GitHub does not show it, or has cut the list. Raises Outage."""
    tree = _parse_object(outcome, _Tree, "a list of files")
    return None if tree is None or tree.truncated else tree.tree


def build_blob_call(installation: InstallationId, repo: RepoName, blob: str) -> Call:
    """Build the request for the content with the id ``blob``. The client does not cache the large answer."""
    path = f"{build_repository_path(repo)}/git/blobs/{quote_path_segment(blob)}"
    return Call(installation, "GET", path, etag="")


def read_blob(outcome: Outcome) -> bytes | None:
    """Return the content of a file, or ``None`` if GitHub does not send all of it. Raises Outage."""
    blob = _parse_object(outcome, _Blob, "a file")
    if blob is None or blob.encoding != "base64":
        return None
    try:
        content = b64decode(blob.content)
    except ValueError:
        return None
    return content if len(content) == blob.size else None


def _parse_object[T](outcome: Outcome, shape: type[T], subject: str) -> T | None:
    if require_answer(outcome, subject).status in _NO_OBJECT_STATUSES:
        return None
    return parse_if_present(outcome, shape, subject)
