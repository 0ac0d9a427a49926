"""Lists the files of a commit."""

from typing import NamedTuple

from bot.runner.git.program import Git, split_nul_separated


class TreeEntry(NamedTuple):
    """A file of a commit."""

    mode: str
    object_id: str


async def read_entries(git: Git, commit: str) -> dict[str, TreeEntry]:
    """Read all files of ``commit``, by path."""
    entries = {}
    for row in split_nul_separated(await git("ls-tree", "-r", "-z", commit)):
        header, _, path = row.partition("\t")
        mode, _, object_id = header.split(" ")
        entries[path] = TreeEntry(mode, object_id)
    return entries
