"""Lists the files of a repository at one commit, and reads many of them in one request.

https://docs.github.com/rest/git/trees#get-a-tree. ``contents.py`` reads a single file.
"""

from collections.abc import Mapping, Sequence
from dataclasses import field

from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, RepoName
from bot.github.changes import ListEndpoint
from bot.github.objects import GitHubShape, build_unexpected_answer_error, parse_shape
from bot.github.port import GRAPHQL_PATH, Call, Outcome
from bot.github.reader import build_repository_path, parse_answer, quote_path_segment, require_answer, require_success

DEFAULT_BRANCH = "HEAD"
_NO_COMMIT_STATUSES = (404, 409, 410, 451)
"""The statuses that mean that there is no such commit. 409 is for an empty repository.

403 is not among them, since it means that the token lacks the permission.
"""
_SYMLINK_MODE = "120000"


class FileTree(Record):
    """The files of a repository at one commit, without folders and symbolic links."""

    sizes: Mapping[str, int]
    """The size of each file in bytes, by its path."""
    is_complete: bool = True
    """False if GitHub truncated the list, which it does at 100,000 entries."""
    blobs: Mapping[str, str] = field(default_factory=dict)
    """The id of each file's content, by its path."""
    submodules: Mapping[str, str] = field(default_factory=dict)
    """The commit of each submodule, by its path."""


class _CommitWithSha(GitHubShape):
    sha: str


class _TreeEntry(GitHubShape):
    path: str
    mode: str
    type: str
    sha: str = ""
    size: int = 0


class _Tree(GitHubShape):
    tree: list[_TreeEntry]
    truncated: bool = False


class _Blob(GitHubShape, rename="camel"):
    text: str | None = None
    is_truncated: bool = False


def build_commits_endpoint(ref: str, count: int) -> ListEndpoint[_CommitWithSha]:
    """Describe the list of the commits up to ``ref``, newest first, in pages of ``count``."""
    return ListEndpoint("commits", "commits", _CommitWithSha, (("sha", ref),), size=count)


def build_newest_commit_call(installation: InstallationId, repo: RepoName, ref: str | None = None) -> Call:
    """Build the request for the newest commit of the default branch, or of the branch, tag or commit ``ref``."""
    query = (("per_page", "1"), *([("sha", ref)] if ref else []))
    return Call(installation, "GET", f"{build_repository_path(repo)}/commits", query)


def read_newest_commit(outcome: Outcome) -> str | None:
    """Return the commit's id; ``None`` if the repository is empty or gone. Raises Outage."""
    if require_answer(outcome, "a commit").status in _NO_COMMIT_STATUSES:
        return None
    commits = parse_answer(outcome, list[_CommitWithSha], "a commit")
    return commits[0].sha if commits else None


def build_tree_call(installation: InstallationId, repo: RepoName, commit: str = DEFAULT_BRANCH) -> Call:
    """Build the request for the list of all files at ``commit``."""
    path = f"{build_repository_path(repo)}/git/trees/{quote_path_segment(commit)}"
    return Call(installation, "GET", path, (("recursive", "1"),))


def read_tree(outcome: Outcome) -> FileTree:
    """Return the listed files, or no files if the repository is empty or gone. Raises Outage."""
    if require_answer(outcome, "a list of files").status in _NO_COMMIT_STATUSES:
        return FileTree({})
    tree = parse_answer(outcome, _Tree, "a list of files")
    files = [entry for entry in tree.tree if entry.type == "blob" and entry.mode != _SYMLINK_MODE]
    return FileTree(
        sizes={file.path: file.size for file in files},
        is_complete=not tree.truncated,
        blobs={file.path: file.sha for file in files},
        submodules={entry.path: entry.sha for entry in tree.tree if entry.type == "commit"},
    )


def build_file_texts_call(installation: InstallationId, repo: RepoName, commit: str, paths: Sequence[str]) -> Call:
    """Build the GraphQL request for the texts of the files at ``paths``."""
    files = {f"f{index}": f"{commit}:{path}" for index, path in enumerate(paths)}
    declared = "".join(f", ${name}: String!" for name in files)
    fields = " ".join(f"{name}: object(expression: ${name}) {{ ... on Blob {{ text isTruncated }} }}" for name in files)
    query = (
        f"query($owner: String!, $name: String!{declared}) {{ repository(owner: $owner, name: $name) {{ {fields} }} }}"
    )
    variables = {"owner": repo.owner, "name": repo.name, **files}
    return Call(installation, "POST", GRAPHQL_PATH, body={"query": query, "variables": variables})


def read_file_texts(outcome: Outcome, paths: Sequence[str]) -> dict[str, str | None]:
    """Return the text of each path, with None for a file that is missing, is not text, or is too large for
    GitHub. Raises Outage.
    """
    match require_success(require_answer(outcome, "files"), "files").body:
        case {"data": {"repository": dict(fields)}}:
            blobs = parse_shape(fields, dict[str, _Blob | None], "files")
        case _:
            raise build_unexpected_answer_error("files", "it has no repository")
    texts = {}
    for index, path in enumerate(paths):
        blob = blobs.get(f"f{index}")
        texts[path] = blob.text if blob and not blob.is_truncated else None
    return texts
