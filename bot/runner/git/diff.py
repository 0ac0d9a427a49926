"""Reads how two commits differ, and the contents of their files.

The time that this takes depends only on the size of the difference.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from bot.runner.git.fixed_answers import ask_once
from bot.runner.git.program import Git, GitFailed
from bot.text.equal_diffs import digest_diff

ABSENT_MODE = "000000"
"""The file mode that git reports for a path that one of the two commits lacks."""
SUBMODULE_MODE = "160000"
COMPARABLE_DIFF_OPTIONS = ("--patch", "--unified=3", "--full-index", "--no-renames", "--ignore-submodules=none")
"""The options of ``git diff-tree`` with which equal changes have equal digests."""
_HUNK_HEADER = re.compile(r"^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class FileChange:
    """The change of one path between two commits: its file mode and object id before and after."""

    path: str
    old_mode: str
    new_mode: str
    old_id: str
    new_id: str

    @property
    def is_new(self) -> bool:
        return self.old_mode == ABSENT_MODE

    @property
    def has_content(self) -> bool:
        """Whether the path is a file or a symbolic link after the change."""
        return self.new_mode not in (ABSENT_MODE, SUBMODULE_MODE)


@dataclass(frozen=True, slots=True)
class Hunk:
    """One block of changed lines. On a side where it has no lines, its line is the one above it."""

    old_line: int
    removed_count: int
    new_line: int
    added_count: int


async def read_diff(git: Git, old: str, new: str) -> dict[str, FileChange]:
    """Read the changes from the commit ``old`` to ``new``, by path."""
    if old == new:
        return {}
    options = ("-r", "-z", "--raw", "--no-renames", "--no-abbrev", "--ignore-submodules=none")
    fields = (await ask_once(git, "diff-tree", *options, old, new, about=[old, new])).split("\0")
    return {
        path: FileChange(path, *header.removeprefix(":").split(" ")[:4])
        for header, path in zip(fields[::2], fields[1::2], strict=False)
    }


async def read_patch(git: Git, change: FileChange) -> str | None:
    """Return the patch of ``change`` without context, or None if the file has come or gone."""
    if change.old_mode == ABSENT_MODE or not change.has_content:
        return None
    options = ("--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff", "--no-textconv")
    return await git("diff", *options, change.old_id, change.new_id)


async def read_diff_digest(git: Git, base: str, head: str) -> str:
    """Return the digest of what ``head`` has changed since it diverged from ``base``, or "" if that is unknown."""
    try:
        diff = await git("diff-tree", "--merge-base", *COMPARABLE_DIFF_OPTIONS, base, head)
    except GitFailed:  # They may have several merge bases.
        return ""
    return digest_diff(diff) if diff else ""


def list_hunks(patch: str) -> list[Hunk]:
    return [Hunk(*map(int, header.groups("1"))) for header in _HUNK_HEADER.finditer(patch)]


async def read_blob_sizes(git: Git, ids: Iterable[str]) -> dict[str, int]:
    """Return the size in bytes of each of the objects ``ids`` that is a blob, that is, the content of a file."""
    request = "".join(f"{object_id}\n" for object_id in ids)
    lines = (await git("cat-file", "--batch-check", stdin=request)).splitlines() if request else []
    rows = (line.split(" ") for line in lines)
    return {row[0]: int(row[2]) for row in rows if row[1] == "blob"}


async def read_blob_contents(git: Git, ids: Iterable[str]) -> dict[str, bytes]:
    """Return the content of each of the blobs ``ids``, which must all exist."""
    request = "".join(f"{object_id}\n" for object_id in ids)
    output = (await git("cat-file", "--batch", stdin=request)).encode(errors="surrogateescape")
    contents = {}
    position = 0
    while position < len(output):
        start = output.index(b"\n", position) + 1
        object_id, _, size = output[position:start].split()
        contents[object_id.decode()] = output[start : start + int(size)]
        position = start + int(size) + 1
    return contents
