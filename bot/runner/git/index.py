"""Reads and writes the entries of git's index."""

from collections.abc import Iterable, Mapping

from bot.runner.git.program import Git, split_nul_separated
from bot.runner.git.tree_entries import TreeEntry


async def read_index(git: Git) -> dict[str, TreeEntry]:
    """Read the entries that have no conflict, by path."""
    entries = {}
    for row in split_nul_separated(await git("ls-files", "-z", "--stage")):
        header, _, path = row.partition("\t")
        mode, object_id, stage = header.split(" ")
        if stage == "0":
            entries[path] = TreeEntry(mode, object_id)
    return entries


async def write_index(git: Git, entries: Mapping[str, TreeEntry]) -> None:
    """Put ``entries`` into the index, whatever the disk has. One with ``ABSENT_MODE`` removes its path."""
    if rows := "".join(f"{entry.mode} {entry.object_id}\t{path}\0" for path, entry in entries.items()):
        await git("update-index", "-z", "--index-info", stdin=rows)


async def stage_files(git: Git, files: Iterable[str]) -> None:
    """Put ``files`` into the index as they are on the disk."""
    if path_list := "".join(f"{path}\0" for path in files):
        await git("update-index", "--add", "--remove", "--replace", "-z", "--stdin", stdin=path_list)


async def restore_files(git: Git, entries: Mapping[str, TreeEntry]) -> None:
    """Put ``entries`` into the index and on the disk."""
    if entries:
        await write_index(git, entries)
        await git("checkout-index", "-f", "-u", "-z", "--stdin", stdin="\0".join(entries))
