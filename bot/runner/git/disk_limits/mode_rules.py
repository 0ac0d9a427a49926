"""Decides where a new file comes from, and which mode it gets if the disk cannot say. Pure."""

import posixpath
import re
from collections import defaultdict
from collections.abc import Mapping
from itertools import takewhile

from bot.runner.git.disk_limits.limits import DiskLimits
from bot.runner.git.tree_entries import TreeEntry

FILE_MODE = "100644"
EXECUTABLE_MODE = "100755"
LINK_MODE = "120000"
_EMPTY_FILE_ID = "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391"
_SHEBANG_PATTERN = re.compile(rb"#![ \t]*/")
_LINK_TARGET_PATTERN = re.compile(rb"[^\0\r\n]{1,1023}")


def match_sources(
    old: Mapping[str, TreeEntry], new: Mapping[str, TreeEntry], similar: Mapping[str, str]
) -> dict[str, TreeEntry]:
    """Return the file that each new path was moved or copied from. ``similar`` has the sources that git sees."""
    paths_by_id = defaultdict[str, list[str]](list)
    removed_by_name = defaultdict[str, list[str]](list)
    for path, entry in old.items():
        if entry.object_id != _EMPTY_FILE_ID:
            paths_by_id[entry.object_id].append(path)
        if path not in new and entry.mode in (FILE_MODE, EXECUTABLE_MODE):
            removed_by_name[_fold_name(path)].append(path)
    sources = {}
    for path in new.keys() - old.keys():
        candidates = [
            source
            for source in paths_by_id[new[path].object_id]
            # A short text may equal a link's target by chance.
            if old[source].mode != LINK_MODE or source not in new or _fold_name(source) == _fold_name(path)
        ]
        if path in similar and new[path].object_id != _EMPTY_FILE_ID:
            candidates.append(similar[path])
        ranked = [
            (source not in new, _measure_common_end(source, path), source)
            for source in candidates or removed_by_name[_fold_name(path)]
        ]
        if ranked:
            sources[path] = old[max(ranked)[-1]]
    return sources


def _fold_name(path: str) -> str:
    return posixpath.basename(path).lower()


def _measure_common_end(path: str, other: str) -> int:
    pairs = zip(reversed(path.lower()), reversed(other.lower()), strict=False)
    return sum(1 for _ in takewhile(lambda pair: pair[0] == pair[1], pairs))


def choose_new_mode(staged_mode: str, source: TreeEntry | None, content: bytes, limits: DiskLimits) -> str:
    """Return the mode of a new file: the one that git was told, or its source's, or that of a script."""
    if staged_mode != FILE_MODE:
        return staged_mode
    if source and source.mode == LINK_MODE and limits.lacks_links:
        return LINK_MODE
    is_executable = source.mode == EXECUTABLE_MODE if source else _SHEBANG_PATTERN.match(content)
    return EXECUTABLE_MODE if is_executable and limits.lacks_executable_bit else FILE_MODE


def find_forgotten_modes(
    old: Mapping[str, TreeEntry], new: Mapping[str, TreeEntry], limits: DiskLimits
) -> dict[str, TreeEntry]:
    """Return the corrected entries of the files that have lost their mode to ``git rm -r --cached . && git add .``.

    Unlike ``git update-index --chmod=-x``, that spares no executable file.
    """
    kept = old.keys() & new.keys()
    programs = [path for path in kept if old[path].mode == EXECUTABLE_MODE]
    links = [path for path in kept if old[path].mode == LINK_MODE]
    forgotten = []
    if limits.lacks_executable_bit and all(new[path].mode == FILE_MODE for path in programs):
        forgotten += programs
    if limits.lacks_links:
        forgotten += [path for path in links if new[path] == TreeEntry(FILE_MODE, old[path].object_id)]
    return {path: TreeEntry(old[path].mode, new[path].object_id) for path in forgotten}


def choose_edited_link_mode(target: bytes, content: bytes, limits: DiskLimits) -> str | None:
    """Return the mode of a file that stood for a link to ``target``, or ``None`` if text was added to that target."""
    if b"\n" in content and (content.startswith(target) or target in content.splitlines()):
        return None
    return LINK_MODE if _LINK_TARGET_PATTERN.fullmatch(content) else choose_new_mode(FILE_MODE, None, content, limits)
