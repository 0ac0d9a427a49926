"""Lists and reads the files of a commit."""

import asyncio
from collections.abc import Callable, Collection, Mapping
from typing import NamedTuple

from bot.runner.git.diff import read_blob_contents, read_blob_sizes
from bot.runner.git.fixed_answers import ask_once
from bot.runner.git.program import Git, split_nul_separated
from bot.toolchains.suites.change import CommitFiles

MAX_READ_BYTES = 2_000_000
"""The size above which a file is judged by its path alone."""


class TreeEntry(NamedTuple):
    """A file of a commit."""

    mode: str
    object_id: str


async def read_entries(git: Git, commit: str) -> dict[str, TreeEntry]:
    """Read all files of ``commit``, by path."""
    entries = {}
    for row in split_nul_separated(await ask_once(git, "ls-tree", "-r", "-z", commit, about=[commit])):
        header, _, path = row.partition("\t")
        mode, _, object_id = header.split(" ")
        entries[path] = TreeEntry(mode, object_id)
    return entries


async def read_contents(git: Git, entries: Mapping[str, TreeEntry], paths: Collection[str]) -> dict[str, bytes]:
    """Read ``paths``. One that is absent or huge is empty."""
    ids = {path: entries[path].object_id for path in paths if path in entries}
    sizes = await read_blob_sizes(git, ids.values())
    small_ids = [object_id for object_id, size in sizes.items() if size <= MAX_READ_BYTES]
    contents = await read_blob_contents(git, small_ids) if small_ids else {}
    return {path: contents.get(ids.get(path, ""), b"") for path in paths}


async def inspect_files[Answer](git: Git, commit: str, ask: Callable[[CommitFiles], Answer]) -> Answer:
    """Return what ``ask`` says about the files of ``commit``, once it has got each that it reads. Raises Outage."""
    entries = await read_entries(git, commit)
    files = CommitFiles({*entries})
    while True:
        answer = await asyncio.to_thread(ask, files)
        unread = files.requested - files.contents.keys()
        if not unread:
            return answer
        files.contents.update(await read_contents(git, entries, unread))
