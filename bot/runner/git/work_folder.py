"""Manages the folder that has one working tree and, beside it, copies of other repositories under their names.

A copy consists only of files: it has no ``.git``, and so no history, remote or credential. Its git index is
kept outside the folder.
"""

import asyncio
import json
import re
import sys
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.clone import BareClone
from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.names import DiskNames
from bot.runner.git.litter import find_litter
from bot.runner.git.program import NULL_DEVICE, Git, split_nul_separated
from bot.system.files import is_link, remove_file, remove_tree

SPARE_TREE_NAME = "ecos-work"
"""The name of a working tree's folder if it cannot have its repository's. Earlier versions always used it."""
MAX_WINDOWS_TREE_NAME_LENGTH = 40
"""A repository's name may have 100 characters, and many programs on Windows fail at a path of 260."""
_WINDOWS_RESERVED_NAME_PATTERN = re.compile(r"(con|prn|aux|nul|com[0-9]|lpt[0-9])(\..*)?|.*\.", re.IGNORECASE)

FileStamps = dict[str, str]
"""The size and the modification time of each file, by path."""


@dataclass(frozen=True, slots=True)
class Copy:
    """A copy of another repository to put beside a working tree: the files of ``commit`` in the folder ``name``."""

    name: str
    clone: BareClone
    """The runner's clone that has ``commit``."""
    commit: str


def is_valid_copy_name(name: str) -> bool:
    """Return whether the folder of a sibling copy can be called ``name``."""
    if sys.platform == "win32" and _WINDOWS_RESERVED_NAME_PATTERN.fullmatch(name):
        return False
    is_taken = name.casefold() in (SPARE_TREE_NAME, ".git", ".", "..")
    return not is_taken and re.fullmatch(r"[\w.-]+", name) is not None


def name_working_tree(repository_name: str, copy_names: Iterable[str] = ()) -> str:
    """Return the name for a working tree's folder. Tools such as ``uv init`` name a project after it."""
    name = repository_name[:MAX_WINDOWS_TREE_NAME_LENGTH] if sys.platform == "win32" else repository_name
    is_free = name.casefold() not in map(str.casefold, copy_names)
    return name if is_free and is_valid_copy_name(name) else SPARE_TREE_NAME


def name_test_checkout(number: int) -> str:
    """Return the name of the fresh checkout in which the work of an issue or a pull request is tested."""
    return f"{number}t"


def _is_real_folder(path: Path) -> bool:
    """Return whether ``path`` is a folder, and not a link to one."""
    return path.is_dir() and not is_link(path)


def _stamp_files(folder: Path, paths: Iterable[str]) -> FileStamps:
    """Return the size and modification time of each of ``paths``. The stamp is empty if they cannot be read."""
    stamps = dict.fromkeys(paths, "")
    for path in stamps:
        with suppress(OSError):  # Its path may be too long for Windows.
            status = (folder / path).lstat()
            stamps[path] = f"{status.st_size} {status.st_mtime_ns}"
    return stamps


def _load_saved_file_stamps(file: Path) -> FileStamps | None:
    """Read the stamps that were saved in ``file``. Return ``None`` if it is missing or was not written to its end."""
    with suppress(FileNotFoundError, ValueError):
        return dict(json.loads(file.read_bytes()))
    return None


class WorkFolder:
    """The folder that holds one working tree and the copies of its sibling repositories.

    ``key`` is an issue's number, or the name of a fresh checkout. Callers must hold the folder's lock.
    Its methods raise Outage and OSError.
    """

    def __init__(self, clone: BareClone, key: int | str, repository_name: str = SPARE_TREE_NAME) -> None:
        self.path = clone.folder / f"w{key}"
        self._repository_name = repository_name
        self._name_file = self.path.with_suffix(".name")
        self._indexes_folder = self.path.with_suffix(".indexes")
        self._synced_copies: Sequence[Copy] = ()

    @property
    def tree(self) -> Path:
        """The folder of the working tree. It keeps its name if the repository is renamed: packages may name it."""
        name = self._read_tree_name()
        spare_tree = self.path / SPARE_TREE_NAME
        if spare_tree.exists() and not (name and (self.path / name).exists()):
            return spare_tree
        return self.path / (name or name_working_tree(self._repository_name, (row.name for row in self.list_copies())))

    def _read_tree_name(self) -> str:
        with suppress(OSError, ValueError):
            name = self._name_file.read_text("utf-8")
            return name if is_valid_copy_name(name) or name == SPARE_TREE_NAME else ""
        return ""

    def create(self) -> None:
        """Make the folder, and store the name of its working tree."""
        self.path.mkdir(exist_ok=True)
        name = self.tree.name
        if name != self._read_tree_name():
            self._name_file.write_text(name, "utf-8")

    def list_copies(self) -> tuple[Path, ...]:
        """List the folders of the sibling copies that the runner has put here."""
        return tuple(self.path / index.name for index in sorted(self._indexes_folder.glob("*")))

    async def find_edits(self, git: Git, copies: Sequence[Copy] = ()) -> list[str]:
        """Find the files of ``copies`` that were changed, deleted or added since the set-up.

        Each is written as ``../NAME/PATH``. The copies of the last :meth:`sync_copies` are the default.
        """
        edits = []
        for copy in copies or self._synced_copies:
            if not self._has_copy(copy):
                continue
            built = _load_saved_file_stamps(self._get_index_path(copy).with_suffix(".built")) or {}
            paths = await self._bind_names(git, copy).list_edits() - built.keys()
            edits += [f"../{copy.name}/{path}" for path in sorted(paths - find_litter(paths).keys())]
        return edits

    def remove_copies(self) -> None:
        for folder in self.list_copies():
            remove_tree(folder)

    async def sync_copies(self, git: Git, copies: Sequence[Copy]) -> bool:
        """Reset each of ``copies`` to its commit, and remove everything else that lies beside the working tree.

        Return whether the files that the set-up has built in the copies are still there.
        """
        self.create()
        wanted_names = {copy.name for copy in copies}
        for entry in (*self._indexes_folder.glob("*"), *self.path.iterdir()):
            if entry != self.tree and entry.name not in wanted_names:
                await asyncio.to_thread(remove_tree, entry)
        self._synced_copies = copies
        has_built_files = True
        for copy in copies:
            is_new = not self._has_copy(copy)
            await self._restore_tracked_files(git, copy)
            has_built_files &= not is_new and await self._remove_untracked(git, copy)
            await self._bind_names(git, copy).align_disk()
        return has_built_files

    async def record_built_files(self, git: Git) -> None:
        """Record the files that the set-up has added to the copies since :meth:`sync_copies`.

        Those files may stay as long as nobody changes them. Its changes to other files are undone.
        """
        for copy in self._synced_copies:
            await self._restore_tracked_files(git, copy)
            await self._bind_names(git, copy).align_disk()
            stamps = await self._stamp_untracked(git, copy)
            self._get_index_path(copy).with_suffix(".built").write_text(json.dumps(stamps), "ascii")

    def _get_index_path(self, copy: Copy) -> Path:
        return self._indexes_folder / copy.name / copy.clone.folder.name

    def _has_copy(self, copy: Copy) -> bool:
        # Another repository may have had this name.
        return _is_real_folder(self.path / copy.name) and self._get_index_path(copy).exists()

    def _bind_git(self, git: Git, copy: Copy) -> Git:
        """Return ``git`` bound to the folder and the index of ``copy``."""
        folder = self.path / copy.name
        # Without the user's configuration, no `.gitattributes` of an agent can start a filter.
        return git.in_folder(
            folder,
            GIT_DIR=str(copy.clone.path),
            GIT_WORK_TREE=str(folder),
            GIT_INDEX_FILE=str(self._get_index_path(copy)),
            GIT_CONFIG_GLOBAL=NULL_DEVICE,
            GIT_CONFIG_NOSYSTEM="1",
        )

    def _bind_names(self, git: Git, copy: Copy) -> DiskNames:
        limits = DiskLimits.from_git_config((copy.clone.path / "config").read_text("utf-8"))
        return DiskNames(self.path / copy.name, self._bind_git(git, copy), limits)

    async def _restore_tracked_files(self, git: Git, copy: Copy) -> None:
        """Reset the tracked files of ``copy`` to its commit, writing only those that differ."""
        folder = self.path / copy.name
        index = self._get_index_path(copy)
        if not self._has_copy(copy):
            await asyncio.to_thread(remove_tree, folder)
            remove_tree(index.parent)
            index.parent.mkdir(parents=True)
            folder.mkdir()
        remove_file(index.with_suffix(".lock"))
        await asyncio.to_thread(remove_tree, folder / ".git")
        await self._bind_git(git, copy)("read-tree", "--reset", "-u", copy.commit)

    async def _remove_untracked(self, git: Git, copy: Copy) -> bool:
        """Remove the untracked files of ``copy``, except those that the set-up has built.

        If any of the built files was changed, they are all removed too. Return whether the built files stay.
        """
        built_stamps = _load_saved_file_stamps(self._get_index_path(copy).with_suffix(".built"))
        current_stamps = await self._stamp_untracked(git, copy) if built_stamps else {}
        is_intact = built_stamps is not None and built_stamps.items() <= current_stamps.items()
        if built_stamps and is_intact:
            for name in current_stamps.keys() - built_stamps.keys():
                await asyncio.to_thread(remove_tree, self.path / copy.name / name)
        else:
            await self._bind_git(git, copy)("clean", "-ffdxq", "--exclude=[Nn][Uu][Ll]")
        return is_intact

    async def _stamp_untracked(self, git: Git, copy: Copy) -> FileStamps:
        """Return the size and modification time of each untracked file of ``copy``."""
        output = await self._bind_git(git, copy)("ls-files", "-z", "--others")
        return await asyncio.to_thread(_stamp_files, self.path / copy.name, split_nul_separated(output))

    def remove(self) -> None:
        remove_tree(self._indexes_folder)
        remove_tree(self.path)
        remove_file(self._name_file)
