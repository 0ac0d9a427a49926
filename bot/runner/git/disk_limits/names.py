"""Keeps git's index and a disk that ignores case in step.

After each of its own changes, the runner spells the disk as the index does. So any other spelling is an agent's.
"""

import asyncio
import posixpath
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from bot.runner.git.diff import ABSENT_MODE
from bot.runner.git.disk_limits import name_rules
from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.disk_limits.listing import DiskListing
from bot.runner.git.index import read_index, restore_files, stage_files, write_index
from bot.runner.git.program import Git, GitFailed, split_nul_separated
from bot.runner.git.tree_entries import TreeEntry, read_contents, read_entries
from bot.system.files import allow_long_path, remove_file

Entries = Mapping[str, TreeEntry]


@dataclass(frozen=True, slots=True)
class DiskNames:
    """The names of the working tree at ``root``. No method changes anything on a disk that tells case apart."""

    root: Path
    git: Git
    limits: DiskLimits

    def _list_disk(self) -> DiskListing:
        return DiskListing(self.root, self.limits)

    async def stage_renames(self, commit: str, rewound: Collection[str]) -> None:
        """Rename in the index what has changed its case on the disk since ``commit``."""
        if not self.limits.ignores_case:
            return
        index = await read_index(self.git)
        on_disk = await asyncio.to_thread(self._list_disk().spell_paths, index)
        if any(path != disk_path for path, disk_path in on_disk.items()):
            renames = name_rules.find_renames(on_disk, await read_entries(self.git, commit), rewound)
            removals = {path: index[path]._replace(mode=ABSENT_MODE) for path in renames}
            await write_index(self.git, removals | {target: index[path] for path, target in renames.items()})

    async def stage_twins(self, commit: str, files: Sequence[str]) -> tuple[list[str], list[str]]:
        """Stage what was done to twins since ``commit``.

        Return the rest of the changed ``files``, and the twins whose change was undone since it is ambiguous.
        """
        if not self.limits.ignores_case:
            return [*files], []
        known = await read_entries(self.git, commit)
        index = await read_index(self.git)
        disk = self._list_disk()
        covered = name_rules.find_covered_files(known)
        ambiguous = [path for path in covered - index.keys() if disk.has_path(path)]
        await write_index(self.git, {path: known[path] for path in ambiguous})
        groups = name_rules.group_twins(known) | name_rules.group_twins(index)
        if groups:
            ambiguous += await self._stage_groups(groups, known, index, files)
        folders = name_rules.spell_folders(index)
        # Git ignores the case of ASCII letters only, so it may take a tracked file for a new one.
        tracked = {path.lower(): path for path in index}
        rest = (path for path in files if path.lower() not in groups and path not in covered)
        return [tracked.get(path.lower()) or name_rules.spell_new_file(path, folders) for path in rest], ambiguous

    async def _stage_groups(
        self, groups: Mapping[str, list[str]], known: Entries, index: Entries, files: Sequence[str]
    ) -> list[str]:
        """Stage these ``groups`` of twins, and return the paths that may have lost a change."""
        disk = self._list_disk()
        staged = {path: entry for path, entry in index.items() if path.lower() in groups}
        before = staged | {path: known[path] for group in groups.values() for path in group if path in known}
        shown = [group[-1] for group in groups.values() if disk.has_file(group[-1])]
        # Staging hashes a file with the line ends that a commit would give it.
        await write_index(self.git, before)
        await stage_files(self.git, shown)
        on_disk = {path.lower(): entry for path, entry in (await read_index(self.git)).items() if path in shown}
        versions = {entry.object_id: entry for entry in (*before.values(), *on_disk.values())}
        contents = await read_contents(self.git, versions, versions)
        new_names = [posixpath.basename(path).lower() for path in {*index, *files} - known.keys()]
        entries = {path: entry._replace(mode=ABSENT_MODE) for path, entry in before.items()}
        last_twins = []
        ambiguous: list[str] = []
        for key in groups:
            folder, name = posixpath.split(key)
            twins = name_rules.Twins(
                before={path: entry.object_id for path, entry in before.items() if path.lower() == key},
                staged={path: entry.object_id for path, entry in staged.items() if path.lower() == key},
                on_disk=on_disk[key].object_id if key in on_disk else "",
                name_on_disk=posixpath.basename(disk.spell_path(key)),
                # A folder that was moved without git has taken only one of its twins along.
                is_folder_removed=bool(folder) and not disk.has_path(folder) and new_names.count(name) != 1,
            )
            kept, is_left_out = name_rules.settle_twins(twins, contents)
            entries |= {path: TreeEntry(staged.get(path, before[path]).mode, kept[path]) for path in kept}
            if kept:
                last_twins.append(max(kept))
            if is_left_out:
                ambiguous += kept
        await write_index(self.git, entries)
        await restore_files(self.git, {path: entries[path] for path in last_twins})
        return ambiguous

    async def align_disk(self) -> None:
        """Spell the disk as the index does, and bring back the files that git has removed with a twin."""
        if not self.limits.ignores_case:
            return
        index = await read_index(self.git)
        if await asyncio.to_thread(self._list_disk().has_all_exactly, index):
            return
        missing = index.keys() & split_nul_separated(await self.git("ls-files", "-z", "--deleted"))
        twins = name_rules.group_twins(index)
        paths = {path for path in missing if path.lower() not in twins} | {group[-1] for group in twins.values()}
        await restore_files(self.git, {path: index[path] for path in paths - name_rules.find_covered_files(index)})
        await asyncio.to_thread(self._list_disk().rename_to, index)

    async def make_way_for(self, commit: str) -> None:
        """Remove the files that a merge of ``commit`` would take for unsaved work. Call :meth:`align_disk` after it."""
        if not self.limits.ignores_case:
            return
        index = await read_index(self.git)
        disk = self._list_disk()
        for key, group in name_rules.group_twins([*index, *await read_entries(self.git, commit)]).items():
            if index.keys() & group and disk.has_file(key):
                remove_file(allow_long_path(self.root / disk.spell_path(key)))

    async def find_hidden_twins(self) -> set[str]:
        """Find the tracked files in whose place the disk has a twin."""
        paths = split_nul_separated(await self.git("ls-files", "-z")) if self.limits.ignores_case else ()
        return {path for group in name_rules.group_twins(paths).values() for path in group[:-1]}

    async def check_can_show(self, conflicts: Collection[str]) -> None:
        """Raise GitFailed if one of these files cannot be put on the disk for an agent."""
        if conflicts and (hidden := (await self.find_hidden_twins()).intersection(conflicts)):
            raise GitFailed(
                f"{min(hidden)} has a conflict, and this disk cannot hold it beside a file whose name differs "
                "only in case: resolve the conflict on GitHub, or rename one of them there"
            )

    async def list_edits(self) -> set[str]:
        """List the files that were changed, renamed, deleted or added on the disk."""
        paths = {*split_nul_separated(await self.git("ls-files", "-z", "--modified", "--others", "--exclude-standard"))}
        if not self.limits.ignores_case:
            return paths
        index = await read_index(self.git)
        intact = {path.lower() for path in (index.keys() - paths) | name_rules.find_covered_files(index)}
        on_disk = await asyncio.to_thread(self._list_disk().spell_paths, index)
        return {path for path in paths if path.lower() not in intact} | name_rules.find_renames(on_disk, index).keys()
