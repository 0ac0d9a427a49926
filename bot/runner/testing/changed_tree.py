"""Reads the paths that a repository has before and after a change, and small files from either side."""

import asyncio
from collections.abc import Iterable, Mapping

from bot.runner.git.diff import FileChange, read_blob_contents, read_blob_sizes
from bot.runner.git.program import Git
from bot.toolchains.file_checks.file_tree import FileTree

FILE_MODE_PREFIX = "100"
"""Symbolic links and submodules have other modes."""
_MAX_SAMPLE_BYTES = 100_000


class ChangedTree:
    """The files of ``commit``, and those that it had without ``changes``."""

    def __init__(self, git: Git, commit: str, changes: Mapping[str, FileChange], listing: str) -> None:
        """``listing`` is what ``git ls-tree`` prints for ``commit``."""
        self.commit = commit
        self._git = git
        self._changes = changes
        rows = (row.partition("\t") for row in listing.split("\0")[:-1])
        self._headers = {path: header for header, _, path in rows}
        """The mode, type and id of each path."""
        after = {path: not header.startswith(FILE_MODE_PREFIX) for path, header in self._headers.items()}
        before = dict(after)
        for path, change in changes.items():
            if change.is_new:
                del before[path]
            else:
                before[path] = not change.old_mode.startswith(FILE_MODE_PREFIX)
        self.before = FileTree(before)
        self.after = FileTree(after)

    def get_ids_of_unchanged_files(self, paths: Iterable[str]) -> dict[str, str]:
        return {path: self._get_new_id(path) for path in _select_files(self.after, paths) if path not in self._changes}

    async def read_old_files(self, paths: Iterable[str]) -> dict[str, bytes]:
        """Return the content of those of ``paths`` that were small files before the change."""
        return await self._read_small_blobs(
            {path: self._get_old_id(path) for path in _select_files(self.before, paths)}
        )

    async def read_new_files(self, paths: Iterable[str]) -> dict[str, bytes]:
        """Return the content of those of ``paths`` that are small files after the change."""
        return await self._read_small_blobs({path: self._get_new_id(path) for path in _select_files(self.after, paths)})

    def _get_old_id(self, path: str) -> str:
        return self._changes[path].old_id if path in self._changes else self._get_new_id(path)

    def _get_new_id(self, path: str) -> str:
        return self._headers[path].rpartition(" ")[2]

    async def _read_small_blobs(self, ids_by_path: Mapping[str, str]) -> dict[str, bytes]:
        sizes = await read_blob_sizes(self._git, set(ids_by_path.values()))
        small_ids = [object_id for object_id, size in sizes.items() if size <= _MAX_SAMPLE_BYTES]
        contents = await read_blob_contents(self._git, small_ids) if small_ids else {}
        return {path: contents[object_id] for path, object_id in ids_by_path.items() if object_id in contents}


class ChangedTreeReader:
    """Lists the files of a commit when they are first needed. Most changes of code do without."""

    def __init__(self, git: Git, commit: str, changes: Mapping[str, FileChange]) -> None:
        self._git = git
        self._commit = commit
        self._changes = changes
        self._tree: ChangedTree | None = None

    async def read(self) -> ChangedTree:
        if self._tree is None:
            listing = await self._git("ls-tree", "-r", "-z", self._commit)
            self._tree = await asyncio.to_thread(ChangedTree, self._git, self._commit, self._changes, listing)
        return self._tree


def _select_files(tree: FileTree, paths: Iterable[str]) -> list[str]:
    """List those of ``paths`` that are plain files of ``tree``."""
    return [path for path in paths if tree.is_opaque_by_path.get(path) is False]
