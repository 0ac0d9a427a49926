"""Finds the files in which two changes of one commit conflict, by the rules of git's merge. Pure.

What GitHub's patches do not show counts as no conflict.
"""

import re
from collections.abc import Iterator, Sequence

from bot.github.files.comparison import ChangedFile

_HUNK_HEADER = re.compile(r"@@ -([0-9]+)(,0)? ?")

_Edit = tuple[int, int, tuple[str, ...]]
"""The start and the end of a range of lines, and the lines of the patch that replace it."""


def list_conflicting_paths(ours: Sequence[ChangedFile], theirs: Sequence[ChangedFile]) -> list[str]:
    """List the paths of ``ours`` that git could not merge with ``theirs``."""
    by_path = {path: file for file in theirs for path in list_paths(file)}
    return sorted(
        file.filename
        for file in ours
        if any(_do_files_conflict(file, by_path[path]) for path in list_paths(file) if path in by_path)
    )


def list_paths(file: ChangedFile) -> tuple[str, ...]:
    """List the path that ``file`` had, and its new one if it was renamed."""
    is_renamed = file.status == "renamed" and file.previous_filename
    return (file.previous_filename or "", file.filename) if is_renamed else (file.filename,)


def _do_files_conflict(ours: ChangedFile, theirs: ChangedFile) -> bool:
    statuses = {ours.status, theirs.status}
    if "removed" in statuses:
        return len(statuses) > 1
    if ours.filename == theirs.filename and ours.sha and ours.sha == theirs.sha:
        return False
    if list_paths(ours)[0] != list_paths(theirs)[0]:
        return True  # Two different files get one name.
    if statuses == {"renamed"} and ours.filename != theirs.filename:
        return True
    if _is_binary(ours) and _is_binary(theirs):
        return True
    their_edits = set(_iter_edits(theirs.patch or ""))
    # Git also refuses changes that only touch each other.
    return any(
        edit[0] <= other[1] and other[0] <= edit[1]
        for edit in set(_iter_edits(ours.patch or "")) - their_edits
        for other in their_edits
    )


def _is_binary(file: ChangedFile) -> bool:
    return file.status in ("added", "modified") and not (file.patch or file.additions or file.deletions)


def _iter_edits(patch: str) -> Iterator[_Edit]:
    """Yield each run of changed lines in ``patch``. The old file's first line has the position 0."""
    start = end = 0
    added: list[str] = []
    for line in (*patch.split("\n"), " "):
        if line.startswith("-"):
            end += 1
        elif line.startswith("+") or (added and line.startswith("\\")):  # The latter marks a missing line end.
            added.append(line)
        elif not line.startswith("\\"):
            if added or start < end:
                yield start, end, tuple(added)
            added = []
            header = _HUNK_HEADER.match(line)
            # The header of an empty range names the line before it.
            start = end = int(header[1]) - (0 if header[2] else 1) if header else end + 1
