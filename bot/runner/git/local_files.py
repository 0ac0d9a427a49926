"""Defines local files, writes them into a working tree, whose content is not trusted, and takes them out again."""

import hashlib
import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath

from bot.runner.git.program import split_nul_separated
from bot.runner.git.tree import WorkingTree
from bot.system.files import is_link, remove_file

MAX_SOURCE_BYTES = 2**20


@dataclass(frozen=True, slots=True)
class FileContent:
    """What a file of this machine held when it was read."""

    data: bytes = field(default=b"", repr=False)
    is_executable: bool = False
    problem: str = ""
    """Why it cannot be used, as the end of a sentence about the file. It names no folder."""


@dataclass(frozen=True, slots=True)
class LocalFile:
    """A file of this machine, and its ``path`` in a checkout."""

    path: str
    source: Path
    content: FileContent


@dataclass(frozen=True, slots=True)
class LocalFiles:
    """The local files of one run and of all runs that it is compared with. They are read once for all of these."""

    given: tuple[LocalFile, ...] = ()
    withheld: tuple[str, ...] = ()
    """The paths of those that the run must do without."""
    withheld_variables: tuple[str, ...] = ()
    """The names of the secret variables that it must do without, for the same reason."""

    @property
    def withheld_names(self) -> tuple[str, ...]:
        """All that is withheld, as people see it: paths, and ``$NAME`` for a variable."""
        return (*self.withheld, *(f"${name}" for name in self.withheld_variables))

    @property
    def digest(self) -> str:
        """A digest that changes with the files, and with their absence. It is empty if the profile lists none."""
        if not (self.given or self.withheld_names):
            return ""
        given = [(file.path, file.content.data, file.content.problem) for file in self.given]
        return hashlib.sha256(ascii((given, self.withheld_names)).encode()).hexdigest()


@dataclass(frozen=True, slots=True)
class UnplacedFile:
    """A local file that cannot be written, with the reason as the end of a sentence about it."""

    file: LocalFile
    problem: str


async def write_local_files(tree: WorkingTree, root: Path, files: Sequence[LocalFile]) -> UnplacedFile | None:
    """Write all ``files`` below ``root`` and let git ignore them, or write none and say why. Raises OSError."""
    if not files:
        return None
    tracked = await _list_tracked_paths(tree)
    for file in files:
        if problem := file.content.problem or find_obstacle(root, file.path, tracked):
            return UnplacedFile(file, problem)
    tree.ignore_paths(file.path for file in files)
    for file in files:
        destination = root / file.path
        destination.parent.mkdir(parents=True, exist_ok=True)
        remove_file(destination)  # It may be a link to a file elsewhere.
        destination.touch(0o700 if file.content.is_executable else 0o600)  # ssh refuses a key that others may read.
        destination.write_bytes(file.content.data)
    return None


async def remove_local_files(tree: WorkingTree, root: Path, paths: Collection[str]) -> None:
    """Remove the files at ``paths`` that git does not track. Raises OSError."""
    tracked = await _list_tracked_paths(tree) if paths else ()
    for path in paths:
        if not find_obstacle(root, path, tracked):
            remove_file(root / path)


def find_obstacle(root: Path, path: str, tracked: Collection[str]) -> str:
    """Return why no local file may be at ``path``, if there is a reason. ``tracked`` has paths in folded case."""
    folders = [str(folder) for folder in reversed(PurePosixPath(path).parents[:-1])]
    if path.casefold() in tracked:
        return "the repository tracks a file there: choose another path, or remove that file from git"
    for folder in folders:
        if _is_link(root / folder):
            return f"{folder} is a symbolic link: name the folder that it leads to"
        if folder.casefold() in tracked or (root / folder).is_file():
            return f"{folder} is a file or a submodule: choose another path"
    if (root / path).is_dir() and not _is_link(root / path):
        return "a folder has its name: write the whole path of the file"
    return ""


def digest_placed_files(root: Path, paths: Iterable[str]) -> dict[str, str]:
    """Return the digest of what is at each of ``paths``. It is empty for anything but a plain file."""
    digests = dict.fromkeys(paths, "")
    for path in digests:
        file = root / path
        if not find_obstacle(root, path, ()) and file.is_file() and not is_link(file):
            with file.open("rb") as content:
                digests[path] = hashlib.sha256(content.read(MAX_SOURCE_BYTES + 1)).hexdigest()
    return digests


def list_edited_files(root: Path, digests: Mapping[str, str]) -> list[str]:
    """List the files that are still there, and no longer have these ``digests``."""
    current = digest_placed_files(root, digests)
    return [path for path, digest in digests.items() if digest and current[path] not in ("", digest)]


def _is_link(path: Path) -> bool:
    return os.path.lexists(path) and is_link(path)


async def _list_tracked_paths(tree: WorkingTree) -> set[str]:
    return {path.casefold() for path in split_nul_separated(await tree.git("ls-files", "-z"))}
