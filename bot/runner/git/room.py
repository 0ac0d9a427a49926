"""The folder that has one working tree, and beside it copies of other repositories under their names.

A copy is only files: it has no ``.git``, and so no history, remote or credential. Its index is kept outside the room.
"""

import asyncio
import json
import re
import sys
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.clone import Clone
from bot.runner.git.program import NOTHING, Git, names
from bot.system.files import is_link, remove_file, remove_tree

TREE_NAME = "ecos-work"
"""It is not the repository's name, which may be long, change, or be that of a sibling."""
_NOT_ON_WINDOWS = re.compile(r"(con|prn|aux|nul|com[0-9]|lpt[0-9])(\..*)?|.*\.", re.IGNORECASE)

Stamps = dict[str, str]
"""The size and the time of the last change of each file."""


@dataclass(frozen=True, slots=True)
class Copy:
    """The files of ``commit``, which ``clone`` has, in the folder ``name``."""

    name: str
    clone: Clone
    commit: str


def is_usable_name(name: str) -> bool:
    """Tell whether a copy can have this name."""
    if sys.platform == "win32" and _NOT_ON_WINDOWS.fullmatch(name):
        return False
    is_taken = name.casefold() in (TREE_NAME, ".git", ".", "..")
    return not is_taken and re.fullmatch(r"[\w.-]+", name) is not None


def _is_folder(path: Path) -> bool:
    return path.is_dir() and not is_link(path)


def _stamp_files(folder: Path, paths: Iterable[str]) -> Stamps:
    stamps = dict.fromkeys(paths, "")
    for path in stamps:
        with suppress(OSError):  # Its path may be too long for Windows.
            status = (folder / path).lstat()
            stamps[path] = f"{status.st_size} {status.st_mtime_ns}"
    return stamps


def _read_stamps(file: Path) -> Stamps | None:
    """Return ``None`` if the file is missing, or was not written to its end."""
    with suppress(FileNotFoundError, ValueError):
        return dict(json.loads(file.read_bytes()))
    return None


class Room:
    """``key``: an issue's number, or ``base``. Callers hold its lock. Methods raise Outage and OSError."""

    def __init__(self, clone: Clone, key: int | str) -> None:
        self.path = clone.folder / f"w{key}"
        self.tree = self.path / TREE_NAME
        self._indexes = self.path.with_suffix(".indexes")
        self._furnished: Sequence[Copy] = ()

    def list_copies(self) -> tuple[Path, ...]:
        """List the copies that the runner has put here."""
        return tuple(self.path / index.name for index in sorted(self._indexes.glob("*")))

    async def furnish(self, git: Git, copies: Sequence[Copy]) -> bool:
        """Put each copy back to its commit, and remove all else that lies beside the working tree.

        Returns whether what the set-up has built in the copies is still there.
        """
        self.path.mkdir(exist_ok=True)
        wanted = {copy.name for copy in copies}
        for entry in (*self._indexes.glob("*"), *self.path.iterdir()):
            if entry != self.tree and entry.name not in wanted:
                await asyncio.to_thread(remove_tree, entry)
        self._furnished = copies
        is_built = True
        for copy in copies:
            await self._restore(git, copy)
            is_built &= await self._remove_untracked(git, copy)
        return is_built

    async def note_built_files(self, git: Git) -> None:
        """Note what the set-up has added since :meth:`furnish`. That may stay as long as nobody changes it."""
        for copy in self._furnished:
            stamps = await self._stamp_untracked(git, copy)
            self._get_index(copy).with_suffix(".built").write_text(json.dumps(stamps), "ascii")

    def _get_index(self, copy: Copy) -> Path:
        return self._indexes / copy.name / copy.clone.folder.name

    def _bind_git(self, git: Git, copy: Copy) -> Git:
        folder = self.path / copy.name
        # Without the user's configuration, no `.gitattributes` of an agent can start a filter.
        return git.at(
            folder,
            GIT_DIR=str(copy.clone.path),
            GIT_WORK_TREE=str(folder),
            GIT_INDEX_FILE=str(self._get_index(copy)),
            GIT_CONFIG_GLOBAL=NOTHING,
            GIT_CONFIG_NOSYSTEM="1",
        )

    async def _restore(self, git: Git, copy: Copy) -> None:
        """Write only the files that differ."""
        folder = self.path / copy.name
        index = self._get_index(copy)
        # Another repository may have had this name.
        if not (_is_folder(folder) and index.exists()):
            await asyncio.to_thread(remove_tree, folder)
            remove_tree(index.parent)
            index.parent.mkdir(parents=True)
            folder.mkdir()
        remove_file(index.with_suffix(".lock"))
        await asyncio.to_thread(remove_tree, folder / ".git")
        await self._bind_git(git, copy)("read-tree", "--reset", "-u", copy.commit)

    async def _remove_untracked(self, git: Git, copy: Copy) -> bool:
        """Keep only what the set-up has built, and nothing if a part of that was changed. Returns whether it stays."""
        built = _read_stamps(self._get_index(copy).with_suffix(".built"))
        found = await self._stamp_untracked(git, copy) if built else {}
        is_intact = built is not None and built.items() <= found.items()
        if built and is_intact:
            for name in found.keys() - built.keys():
                await asyncio.to_thread(remove_tree, self.path / copy.name / name)
        else:
            await self._bind_git(git, copy)("clean", "-ffdxq", "--exclude=[Nn][Uu][Ll]")
        return is_intact

    async def _stamp_untracked(self, git: Git, copy: Copy) -> Stamps:
        listed = await self._bind_git(git, copy)("ls-files", "-z", "--others")
        return await asyncio.to_thread(_stamp_files, self.path / copy.name, names(listed))

    def remove(self) -> None:
        remove_tree(self._indexes)
        remove_tree(self.path)
