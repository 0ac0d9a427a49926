"""Decides which names a commit gets from a disk that ignores case. Pure.

Twins are paths that differ only in case. Such a disk has one file or folder for all of them.
"""

import posixpath
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from itertools import accumulate


def list_prefixes(path: str) -> list[str]:
    """List the folders above ``path`` from the top, and then ``path`` itself."""
    return list(accumulate(path.split("/"), "{}/{}".format))


def group_twins(paths: Iterable[str]) -> dict[str, list[str]]:
    """Return each sorted group of twins, by its path in lower case. The runner puts the last of each on the disk."""
    groups = defaultdict[str, list[str]](list)
    for path in sorted({*paths}):
        groups[path.lower()].append(path)
    return {key: group for key, group in groups.items() if len(group) > 1}


def spell_folders(paths: Iterable[str]) -> dict[str, str]:
    """Return the spelling of each folder, by its path in lower case. Of twins it is the first, as git makes it."""
    return {folder.lower(): folder for path in sorted(paths, reverse=True) for folder in list_prefixes(path)[:-1]}


def choose_disk_names(paths: Collection[str]) -> dict[str, str]:
    """Return the name that the runner gives each file and folder on the disk, by its path in lower case."""
    spellings = {path.lower(): path for path in sorted(paths)} | spell_folders(paths)
    return {key: posixpath.basename(path) for key, path in spellings.items()}


def find_covered_files(paths: Collection[str]) -> set[str]:
    """Find the files that are the twin of a folder. The runner puts the folder on the disk."""
    folders = spell_folders(paths)
    return {path for path in paths if path.lower() in folders}


def find_renames(on_disk: Mapping[str, str], known: Collection[str], rewound: Collection[str] = ()) -> dict[str, str]:
    """Return the new path of each file whose case was changed without git.

    ``on_disk`` has the disk's spelling of each path of the index. ``known`` are the paths as the runner left them,
    and ``rewound`` those that are only back in the index because the agent has reset the branch.
    """
    names_before = choose_disk_names(known)
    twins = group_twins(known) | {key: group for key, group in group_twins(on_disk).items() if key not in names_before}
    covered = find_covered_files(known)
    targets = {}
    for path, disk_path in on_disk.items():
        names = path.split("/")
        for depth, prefix in enumerate(list_prefixes(disk_path)):
            name = posixpath.basename(prefix)
            # Where the disk is as it was, the index counts: `git mv` of files leaves their folder's name alone.
            is_renamed = name != names_before.get(prefix.lower()) or path in rewound
            is_twin = prefix == disk_path and (path.lower() in twins or path in covered)
            if is_renamed and not is_twin:
                names[depth] = name
        targets[path] = "/".join(names)
    counts = Counter(target for target in targets.values() if target.lower() in twins)
    return {path: target for path, target in targets.items() if target != path and counts[target] < 2}


def spell_new_file(path: str, folders: Mapping[str, str]) -> str:
    """Return ``path`` with the spelling of the nearest of the tracked ``folders`` above it."""
    for folder in reversed(list_prefixes(path)[:-1]):
        if folder.lower() in folders:
            return folders[folder.lower()] + path.removeprefix(folder)
    return path


@dataclass(frozen=True, slots=True)
class Twins:
    """The object ids of one group of twin files, by path."""

    before: Mapping[str, str]
    staged: Mapping[str, str]
    """What the index has. The agent's ``git add`` may have put one twin's content under another's name."""
    on_disk: str
    """The id of the disk's one file; empty if it is gone."""
    name_on_disk: str
    is_folder_removed: bool = False


def settle_twins(twins: Twins, contents: Mapping[str, bytes]) -> tuple[dict[str, str], bool]:
    """Return the object id of each twin to commit, and whether that leaves out a change."""
    if twins.is_folder_removed:
        return {}, False
    kept = {path: twins.before[path] for path in twins.staged or twins.before}
    is_one_removed = len(kept) < len(twins.before)
    is_left_out = not twins.staged or not (twins.on_disk or is_one_removed)
    if twins.on_disk and twins.on_disk not in twins.before.values():
        if edited := _find_edited_twin({path: contents[kept[path]] for path in kept}, contents[twins.on_disk]):
            kept[edited] = twins.on_disk
        else:
            is_left_out = True
    if twins.on_disk and not is_one_removed:
        names = {posixpath.basename(path) for path in kept if kept[path] == twins.on_disk}
        is_left_out |= twins.name_on_disk not in names
    explained_ids = {*kept.values(), *(twins.before[path] for path in kept)}
    return kept, is_left_out or not explained_ids.issuperset(twins.staged.values())


def _find_edited_twin(originals: Mapping[str, bytes], edited: bytes) -> str | None:
    """Find the only twin of which ``edited`` has kept the most lines."""
    lines = {*edited.splitlines()} - {b""}
    counts = {path: len(lines.intersection(text.splitlines())) for path, text in originals.items()}
    closest = [path for path in counts if counts[path] == max(counts.values())]
    return closest[0] if len(closest) == 1 else None
