"""Reads from git's history what became of a source: its earlier versions and names, and who has changed it."""

from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from bot.runner.copies.changes import PathChange, list_changes, list_renames
from bot.runner.copies.line_ends import digest_content
from bot.runner.copies.paths import REGULAR_MODES, is_at_or_below
from bot.runner.git.diff import read_blob_contents, read_blob_sizes
from bot.runner.git.program import Git
from bot.runner.pushes.ownership import GITHUB_COMMITTER

MAX_HISTORY_BYTES = 50_000_000
"""How much of the earlier versions is read, newest first. A copy of a still older one counts as changed."""
_MAX_RENAMES = 5
"""Through how many renames in a row a file is followed."""


@dataclass(frozen=True, slots=True)
class SourceHistory:
    """The history of the files of a source, up to ``commit``."""

    git: Git
    commit: str
    changes: Mapping[str, Sequence[PathChange]]
    """The changes of each file, newest first, and then those from before it was renamed."""
    digests: Mapping[str, str]
    """The ``digest_content`` of each blob that was read."""

    def list_versions(self, path: str) -> set[str]:
        return {self.digests[change.blob] for change in self.changes[path] if change.blob in self.digests}

    def list_former_paths(self, path: str) -> list[str]:
        """List the paths that the file had before ``path``, newest first."""
        return [*dict.fromkeys(change.path for change in self.changes.get(path, ()) if change.path != path)]

    def list_absences(self, path: str) -> list[range]:
        """List the times, in seconds, from each deletion of ``path`` until it was there again."""
        absences = []
        deleted_at = None
        for change in reversed([change for change in self.changes.get(path, ()) if change.path == path]):
            if change.is_deletion and deleted_at is None:
                deleted_at = change.time_seconds
            elif not change.is_deletion and deleted_at is not None:
                absences.append(range(deleted_at, change.time_seconds + 1))
                deleted_at = None
        return absences

    async def list_authors(self, replaced_digests: Mapping[str, str]) -> tuple[str, ...]:
        """List who has written or committed a change since the versions that a copy replaces, newest first."""
        paths_by_start = defaultdict[str, list[str]](list)
        for path, digest in replaced_digests.items():
            if path not in self.changes:  # It is an earlier name, whose changes are among those of the new one.
                continue
            start = self._find_commit_of_version(path, digest)
            # Otherwise the copy only gets a bit or line ends that the source always had.
            if start or digest != self.digests.get(self.changes[path][0].blob):
                paths_by_start[start] += [path, *self.list_former_paths(path)]
        names = []
        for start, paths in paths_by_start.items():
            request = "\n".join((self.commit, *([f"^{start}"] if start else []), "--", *paths, ""))
            options = ("--stdin", "--encoding=UTF-8", "--format=%x00%an%x00%cn%x00%ce%x00")
            fields = (await self.git("--literal-pathspecs", "rev-list", *options, stdin=request)).split("\0")
            for author, committer, address in zip(fields[1::4], fields[2::4], fields[3::4], strict=True):
                names += [author] if address == GITHUB_COMMITTER else [author, committer]
        return tuple(dict.fromkeys(filter(None, names)))

    def _find_commit_of_version(self, path: str, digest: str) -> str:
        """Return the newest commit in which ``path`` had ``digest`` and was not as it is now, or an empty text."""
        states = [(change.path, change.mode, change.blob) for change in self.changes[path]]
        for change, state in zip(self.changes[path], states, strict=True):
            if state != states[0] and self.digests.get(change.blob) == digest:
                return change.commit
        return ""


async def read_history(git: Git, commit: str, path: str) -> SourceHistory:
    """Read the history of the files that are, or once were, at or below ``path``."""
    changes = await _follow_files(git, commit, [path], _MAX_RENAMES)
    regular = (change for rows in changes.values() for change in rows if change.mode in REGULAR_MODES)
    newest_first = sorted(regular, key=lambda change: -change.time_seconds)
    sizes = await read_blob_sizes(git, dict.fromkeys(change.blob for change in newest_first))
    blobs = []
    bytes_left = MAX_HISTORY_BYTES
    for blob, size in sizes.items():
        if size <= bytes_left:
            blobs.append(blob)
            bytes_left -= size
    digests = {blob: digest_content(content) for blob, content in (await read_blob_contents(git, blobs)).items()}
    return SourceHistory(git, commit, changes, digests)


async def _follow_files(
    git: Git, commit: str, paths: Collection[str], renames_left: int
) -> dict[str, list[PathChange]]:
    """Return the changes of each file at or below ``paths``, newest first, with those from before a rename."""
    changes = defaultdict[str, list[PathChange]](list)
    added_paths = defaultdict[str, set[str]](set)
    for change in await list_changes(git, commit, paths, with_merges=True):
        changes[change.path].append(change)
        if change.is_new and change.mode in REGULAR_MODES:
            added_paths[change.commit].add(change.path)
    if not renames_left:
        return dict(changes)
    new_paths_by_commit = defaultdict[str, dict[str, str]](dict)
    for change_commit, old_path, new_path in await list_renames(git, list(added_paths)):
        if new_path in added_paths[change_commit]:
            new_paths_by_commit[change_commit][old_path] = new_path
    for change_commit, new_paths in new_paths_by_commit.items():
        earlier = await _follow_files(git, f"{change_commit}^", new_paths, renames_left - 1)
        for old_path, new_path in new_paths.items():
            changes[new_path] += earlier.get(old_path, ())
    return dict(changes)


async def find_new_path(git: Git, commit: str, path: str, present_paths: Collection[str]) -> str | None:
    """Return where the file or folder that was at ``path`` is now, if it was renamed to some of ``present_paths``."""
    for _ in range(_MAX_RENAMES):
        changes = await list_changes(git, commit, [path], with_merges=False)
        deleting_commits = [change.commit for change in changes if change.is_deletion]
        new_paths = Counter[str]()
        for _, old_path, new_path in await list_renames(git, deleting_commits[:1]):
            rest = old_path.removeprefix(path)
            if is_at_or_below(old_path, path) and new_path.endswith(rest):
                new_paths[new_path.removesuffix(rest)] += 1
        if not new_paths:
            return None
        path = new_paths.most_common(1)[0][0]
        if any(is_at_or_below(present_path, path) for present_path in present_paths):
            return path
    return None
