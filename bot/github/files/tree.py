"""Lists the files of a repository at one commit, and reads many of them in one request.

https://docs.github.com/rest/git/trees#get-a-tree. ``contents.py`` reads a single file.
"""

from collections.abc import Mapping, Sequence

from bot.frozen import dataclass
from bot.github.objects import Shape, parse, unexpected
from bot.github.port import GRAPHQL, Call, Outcome
from bot.github.reader import good, parsed, repository_path, segment, spoken
from bot.vocabulary import InstallationId, RepoName

DEFAULT_BRANCH = "HEAD"
_NO_COMMIT = (404, 409, 410, 451)
"""409 is for an empty repository. Not 403, which means that the token lacks the permission."""
_LINK_MODE = "120000"


@dataclass(frozen=True, slots=True)
class Tree:
    """``sizes``: the bytes of each file, by its path. It has no folders, submodules or symbolic links.

    ``is_complete`` is false if GitHub cut the list, which it does at 100,000 entries.
    """

    sizes: Mapping[str, int]
    is_complete: bool = True


class _Commit(Shape):
    sha: str


class _Entry(Shape):
    path: str
    mode: str
    type: str
    size: int = 0


class _Tree(Shape):
    tree: list[_Entry]
    truncated: bool = False


class _Blob(Shape, rename="camel"):
    text: str | None = None
    is_truncated: bool = False


def newest_commit_call(
    installation: InstallationId, repo: RepoName, ref: str | None = None
) -> Call:
    """Ask for the newest commit of the default branch, or of the branch, tag or commit ``ref``."""
    query = (("per_page", "1"), *([("sha", ref)] if ref else []))
    return Call(installation, "GET", f"{repository_path(repo)}/commits", query)


def read_newest_commit(outcome: Outcome) -> str | None:
    """Return the commit's id; ``None`` if the repository is empty or gone. Raises Outage."""
    if spoken(outcome, "a commit").status in _NO_COMMIT:
        return None
    commits = parsed(outcome, list[_Commit], "a commit")
    return commits[0].sha if commits else None


def tree_call(installation: InstallationId, repo: RepoName, commit: str = DEFAULT_BRANCH) -> Call:
    """Ask for all files at ``commit``."""
    path = f"{repository_path(repo)}/git/trees/{segment(commit)}"
    return Call(installation, "GET", path, (("recursive", "1"),))


def read_tree(outcome: Outcome) -> Tree:
    """Return the files; none if the repository is empty or gone. Raises Outage."""
    if spoken(outcome, "a list of files").status in _NO_COMMIT:
        return Tree({})
    tree = parsed(outcome, _Tree, "a list of files")
    files = (entry for entry in tree.tree if entry.type == "blob" and entry.mode != _LINK_MODE)
    return Tree({file.path: file.size for file in files}, is_complete=not tree.truncated)


def texts_call(
    installation: InstallationId, repo: RepoName, commit: str, paths: Sequence[str]
) -> Call:
    """Ask for the texts of the files at ``paths``."""
    files = {f"f{place}": f"{commit}:{path}" for place, path in enumerate(paths)}
    declared = "".join(f", ${name}: String!" for name in files)
    fields = " ".join(
        f"{name}: object(expression: ${name}) {{ ... on Blob {{ text isTruncated }} }}"
        for name in files
    )
    query = (
        f"query($owner: String!, $name: String!{declared}) "
        f"{{ repository(owner: $owner, name: $name) {{ {fields} }} }}"
    )
    variables = {"owner": repo.owner, "name": repo.name, **files}
    return Call(installation, "POST", GRAPHQL, body={"query": query, "variables": variables})


def read_texts(outcome: Outcome, paths: Sequence[str]) -> dict[str, str | None]:
    """Return the text of each path; ``None`` if it is missing, no text, or too large for GitHub. Raises Outage."""
    match good(spoken(outcome, "files"), "files").body:
        case {"data": {"repository": dict(fields)}}:
            blobs = parse(fields, dict[str, _Blob | None], "files")
        case _:
            raise unexpected("files", "it has no repository")
    texts = {}
    for place, path in enumerate(paths):
        blob = blobs.get(f"f{place}")
        texts[path] = blob.text if blob and not blob.is_truncated else None
    return texts
