"""Reads the earlier versions of a file or folder from git's history."""

from collections import defaultdict
from collections.abc import Collection, Iterator

from bot.runner.copies.line_ends import digest_content
from bot.runner.copies.paths import REGULAR_MODES
from bot.runner.git.diff import ABSENT_MODE, read_blob_contents, read_blob_sizes
from bot.runner.git.program import Git

MAX_HISTORY_BYTES = 50_000_000
"""How much of the earlier versions is read, newest first. A copy of a still older one counts as changed."""
_MAX_RENAMES = 5
"""Through how many renames in a row a file is followed."""

_Version = tuple[str, str]
"""The path of a file, and the id of a blob that it once had."""


async def read_versions(git: Git, commit: str, path: str) -> dict[str, set[str]]:
    """Return the digest of each version that the files at or below ``path`` have had up to ``commit``, by path."""
    versions = await _list_versions(git, commit, [path], _MAX_RENAMES)
    sizes = await read_blob_sizes(git, dict.fromkeys(blob for _, blob in versions))
    blobs = []
    bytes_left = MAX_HISTORY_BYTES
    for blob, size in sizes.items():
        if size <= bytes_left:
            blobs.append(blob)
            bytes_left -= size
    digests = {blob: digest_content(content) for blob, content in (await read_blob_contents(git, blobs)).items()}
    digests_by_path = defaultdict[str, set[str]](set)
    for file_path, blob in versions:
        if blob in digests:
            digests_by_path[file_path].add(digests[blob])
    return dict(digests_by_path)


async def _list_versions(git: Git, commit: str, paths: Collection[str], renames_left: int) -> list[_Version]:
    """List the versions of the files at or below ``paths``, newest first, with those from before a rename."""
    commits = await git("--literal-pathspecs", "rev-list", "--full-history", commit, "--", *paths)
    options = ("--stdin", "-r", "-z", "--raw", "--no-abbrev")
    changes = await git(
        "--literal-pathspecs", "diff-tree", *options, "-m", "--root", "--no-renames", "--", *paths, stdin=commits
    )
    versions = []
    added_paths = defaultdict[str, set[str]](set)
    for change_commit, (old_mode, new_mode, _, blob, _), (path,) in _parse_changes(changes):
        if new_mode in REGULAR_MODES:
            versions.append((path, blob))
            if old_mode == ABSENT_MODE:
                added_paths[change_commit].add(path)
    if not renames_left:
        return versions
    adding_commits = "".join(f"{adding_commit}\n" for adding_commit in added_paths)
    renames = await git("diff-tree", *options, "--find-renames", "--diff-filter=R", stdin=adding_commits)
    new_paths_by_commit = defaultdict[str, dict[str, str]](dict)
    for change_commit, _, (old_path, new_path) in _parse_changes(renames):
        if new_path in added_paths[change_commit]:
            new_paths_by_commit[change_commit][old_path] = new_path
    for change_commit, new_paths in new_paths_by_commit.items():
        earlier = await _list_versions(git, f"{change_commit}^", new_paths, renames_left - 1)
        versions += [(new_paths[path], blob) for path, blob in earlier if path in new_paths]
    return versions


def _parse_changes(output: str) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield the commit, the fields and the paths of each change that ``git diff-tree --stdin -z --raw`` prints."""
    entries = iter(output.split("\0"))
    commit = ""
    for entry in entries:
        if entry.startswith(":"):
            fields = entry.removeprefix(":").split(" ")
            path_count = 2 if fields[-1].startswith("R") else 1
            yield commit, fields, [next(entries) for _ in range(path_count)]
        else:
            commit = entry
