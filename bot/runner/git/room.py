"""The folder that has one working tree, and beside it copies of other repositories under their names.

A copy is only files: it has no ``.git``, and so no history, remote or credential. Its index is kept outside the room.
"""

import asyncio
import re
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.clone import Clone
from bot.runner.git.program import NOTHING, Git
from bot.system.files import is_link, remove_file, remove_tree

TREE_NAME = "ecos-work"
"""It is not the repository's name, which may be long, change, or be that of a sibling."""
_NOT_ON_WINDOWS = re.compile(r"(con|prn|aux|nul|com[0-9]|lpt[0-9])(\..*)?|.*\.", re.IGNORECASE)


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


class Room:
    """``key``: an issue's number, or ``base``. Callers hold its lock. Methods raise Outage and OSError."""

    def __init__(self, clone: Clone, key: int | str) -> None:
        self.path = clone.folder / f"w{key}"
        self.tree = self.path / TREE_NAME
        self._indexes = self.path.with_suffix(".indexes")

    def list_copies(self) -> tuple[Path, ...]:
        """List the copies that the runner has put here."""
        return tuple(self.path / index.name for index in sorted(self._indexes.glob("*")))

    async def furnish(self, git: Git, copies: Sequence[Copy]) -> None:
        """Put each copy back to its commit, and remove all else that lies beside the working tree."""
        self.path.mkdir(exist_ok=True)
        names = {copy.name for copy in copies}
        for entry in (*self._indexes.glob("*"), *self.path.iterdir()):
            if entry != self.tree and entry.name not in names:
                await asyncio.to_thread(remove_tree, entry)
        for copy in copies:
            await self._restore(git, copy)

    async def _restore(self, git: Git, copy: Copy) -> None:
        """Write only the files that differ. Those that git ignores stay, such as what the set-up has built."""
        folder = self.path / copy.name
        index = self._indexes / copy.name / copy.clone.folder.name
        if not (
            _is_folder(folder) and index.exists()
        ):  # Another repository may have had this name.
            await asyncio.to_thread(remove_tree, folder)
            remove_tree(index.parent)
            index.parent.mkdir(parents=True)
            folder.mkdir()
        remove_file(index.with_suffix(".lock"))
        await asyncio.to_thread(remove_tree, folder / ".git")
        # Without the user's configuration, no `.gitattributes` of an agent can start a filter.
        here = git.at(
            folder,
            GIT_DIR=str(copy.clone.path),
            GIT_WORK_TREE=str(folder),
            GIT_INDEX_FILE=str(index),
            GIT_CONFIG_GLOBAL=NOTHING,
            GIT_CONFIG_NOSYSTEM="1",
        )
        await here("read-tree", "--reset", "-u", copy.commit)
        await here("clean", "-ffdq", "--exclude=[Nn][Uu][Ll]")

    def remove(self) -> None:
        remove_tree(self._indexes)
        remove_tree(self.path)
