"""Gives staged files the modes and line ends that they have lost on their way over the disk."""

from collections.abc import Collection, Mapping

from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.mode_rules import (
    EXECUTABLE_MODE,
    FILE_MODE,
    LINK_MODE,
    choose_edited_link_mode,
    choose_new_mode,
    find_forgotten_modes,
    match_sources,
)
from bot.runner.git.index import read_index, restore_files, stage_files, write_index
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import TreeEntry, read_contents, read_entries


async def find_moved_files(git: Git, commit: str) -> set[str]:
    """Find the files of the index that were moved or copied since ``commit``."""
    return {*await _find_sources(git, commit, await read_entries(git, commit), await read_index(git))}


async def _find_sources(
    git: Git, commit: str, known: Mapping[str, TreeEntry], index: Mapping[str, TreeEntry]
) -> dict[str, TreeEntry]:
    fields = []
    if known.keys() - index.keys():
        options = ("--cached", "-z", "--name-status", "--find-renames", "--diff-filter=R", "--ignore-submodules")
        fields = (await git("diff-index", *options, commit, "--")).split("\0")
    return match_sources(known, index, similar=dict(zip(fields[2::3], fields[1::3], strict=True)))


async def stage_with_modes(
    git: Git, files: Collection[str], commit: str, limits: DiskLimits, *, exempt: Collection[str], changes_modes: bool
) -> list[str]:
    """Stage ``files``, and correct all that has changed since ``commit``. Return the paths with an undone change.

    With ``changes_modes``, each removal of an executable bit is taken as meant.
    """
    known = await read_entries(git, commit)
    index = await read_index(git)
    if files:
        # Git takes a file's mode from the entry that it replaces, and keeps CRLF only if that entry has it.
        await write_index(git, {path: known[path] for path in files if path in known and path not in index})
        await stage_files(git, files)
        index = await read_index(git)
    changed = {path: entry for path, entry in index.items() if entry != known.get(path) and path not in exempt}
    new_files = {path for path in changed.keys() - known.keys() if index[path].mode in (FILE_MODE, EXECUTABLE_MODE)}
    sources = await _find_sources(git, commit, known, index) if new_files else {}
    contents = await read_contents(git, index, new_files - sources.keys())
    entries = {}
    for path in new_files:
        mode = choose_new_mode(index[path].mode, sources.get(path), contents.get(path, b""), limits)
        entry = TreeEntry(mode, sources.get(path, index[path]).object_id)
        if entry != index[path]:
            entries[path] = entry
    forgotten = find_forgotten_modes(known, index, limits)
    forgotten = {path: entry for path, entry in forgotten.items() if entry.mode == LINK_MODE or not changes_modes}
    await write_index(git, entries | forgotten)
    await stage_files(git, (path for path in entries if entries[path].object_id != index[path].object_id))
    edited_links = await _correct_edited_links(git, known, changed, limits) if limits.lacks_links else []
    return [*forgotten, *edited_links]


async def _correct_edited_links(
    git: Git, known: Mapping[str, TreeEntry], changed: Mapping[str, TreeEntry], limits: DiskLimits
) -> list[str]:
    links = [path for path in changed.keys() & known.keys() if changed[path].mode == known[path].mode == LINK_MODE]
    targets = await read_contents(git, known, links)
    contents = await read_contents(git, changed, links)
    modes = {path: choose_edited_link_mode(targets[path], contents[path], limits) for path in links}
    await write_index(git, {path: TreeEntry(mode, changed[path].object_id) for path, mode in modes.items() if mode})
    undone = {path: known[path] for path in links if modes[path] is None}
    await restore_files(git, undone)
    return [*undone]
