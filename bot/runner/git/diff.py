"""Reads how two commits differ, and the contents of their files. The time grows with the difference alone."""

from collections.abc import Iterable
from dataclasses import dataclass

from bot.runner.git.program import Git

ABSENT = "000000"
"""The mode of a file that one side lacks."""
SUBMODULE = "160000"


@dataclass(frozen=True, slots=True)
class FileChange:
    path: str
    old_mode: str
    new_mode: str
    old_id: str
    new_id: str

    @property
    def is_new(self) -> bool:
        return self.old_mode == ABSENT

    @property
    def has_content(self) -> bool:
        """Whether the path is a file or a symbolic link afterwards."""
        return self.new_mode not in (ABSENT, SUBMODULE)


async def read_diff(git: Git, old: str, new: str) -> dict[str, FileChange]:
    """Read the changes from the commit ``old`` to ``new``, by path."""
    if old == new:
        return {}
    options = ("-r", "-z", "--raw", "--no-renames", "--no-abbrev", "--ignore-submodules=none")
    fields = (await git("diff-tree", *options, old, new)).split("\0")
    return {
        path: FileChange(path, *header.removeprefix(":").split(" ")[:4])
        for header, path in zip(fields[::2], fields[1::2], strict=False)
    }


async def read_sizes(git: Git, ids: Iterable[str]) -> dict[str, int]:
    """Read the size in bytes of each of ``ids`` that is the content of a file."""
    asked = "".join(f"{object_id}\n" for object_id in ids)
    lines = (await git("cat-file", "--batch-check", stdin=asked)).splitlines() if asked else []
    rows = (line.split(" ") for line in lines)
    return {row[0]: int(row[2]) for row in rows if row[1] == "blob"}


async def read_contents(git: Git, ids: Iterable[str]) -> dict[str, bytes]:
    """Read the files with these ``ids``, which must exist."""
    asked = "".join(f"{object_id}\n" for object_id in ids)
    output = (await git("cat-file", "--batch", stdin=asked)).encode(errors="surrogateescape")
    contents = {}
    position = 0
    while position < len(output):
        start = output.index(b"\n", position) + 1
        object_id, _, size = output[position:start].split()
        contents[object_id.decode()] = output[start : start + int(size)]
        position = start + int(size) + 1
    return contents
