"""Reads the texts in which a sibling may name a source of its packages."""

import posixpath
from collections.abc import Collection, Mapping, Sequence

from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents, read_blob_sizes
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import MAX_READ_BYTES, TreeEntry, read_entries
from bot.runner.libraries.siblings import Sibling
from bot.toolchains.encoding import decode_manifest
from bot.toolchains.lock_files import is_lock_file
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.source_files import SET_UP, format_set_up, select_source_files

_SYMBOLIC_LINK_MODE = "120000"


async def read_source_settings(
    sibling: Sibling, folders: Collection[str], setup: Sequence[ProjectCommand]
) -> dict[str, str]:
    """Return ``Library.settings`` for the packages in ``folders`` of ``sibling``. Raises Outage."""
    git = sibling.clone.git
    entries = await read_entries(git, sibling.commit)
    entries = {path: entry for path, entry in entries.items() if entry.mode != SUBMODULE_MODE}
    texts = {SET_UP: format_set_up(setup)}
    while unread := select_source_files(entries, folders, texts) - texts.keys():
        contents = await _read_files(git, entries, unread)
        targets = {
            path: posixpath.normpath(posixpath.join(posixpath.dirname(path), contents[path].decode(errors="replace")))
            for path in unread
            if entries[path].mode == _SYMBOLIC_LINK_MODE
        }
        if linked := entries.keys() & targets.values():
            contents |= await _read_files(git, entries, linked)
        # pip reads UTF-16 in a file of any name.
        texts |= {path: decode_manifest(".txt", contents.get(targets.get(path, path), b"")) for path in sorted(unread)}
    return texts


async def _read_files(git: Git, entries: Mapping[str, TreeEntry], paths: Collection[str]) -> dict[str, bytes]:
    """Read ``paths``. A huge file is data and counts as empty, unless it is a lock file."""
    ids = {path: entries[path].object_id for path in paths}
    sizes = await read_blob_sizes(git, ids.values())
    wanted = {ids[path] for path in paths if sizes[ids[path]] <= MAX_READ_BYTES or is_lock_file(path)}
    contents = await read_blob_contents(git, wanted) if wanted else {}
    return {path: contents.get(ids[path], b"") for path in paths}
