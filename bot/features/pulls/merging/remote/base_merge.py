"""Checks that a commit which no person has reviewed merges the base into a branch, and does nothing else.

Whoever may push can make a commit with the right parents and any files, so ecos works the merge out itself.
Whatever cannot be read in full counts against the commit. Its coroutines raise Outage.
"""

from difflib import SequenceMatcher
from functools import partial

from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.github.files.git_objects import TreeEntry
from bot.orchestrator.runtime.context import run_in_thread

MAX_FILES_CHANGED_BY_BOTH = 50
"""The most files that both the branch and its base may have changed. Each takes four requests."""
MAX_FILE_BYTES = 2_000_000

_Edit = tuple[int, int, tuple[bytes, ...]]
"""The start and the end of a range of lines, and the lines that replace it."""


async def merges_only_base(remote: RemoteRepository, head: str, commit: str, base: str) -> bool:
    """Return whether ``commit`` is ``head`` with a commit of the branch ``base`` merged in without a conflict."""
    parents = await remote.fetch_parents(commit) or []
    if len(parents) != 2 or parents[0] != head:
        return False
    merged = parents[1]
    if await remote.fetch_merge_base(await remote.fetch_branch_tip(base), merged) != merged:
        return False
    ancestor = await remote.fetch_merge_base(head, merged)
    trees = []
    for version in (ancestor, head, merged, commit):
        entries = await remote.fetch_tree_entries(version)
        if entries is None:
            return False
        trees.append({entry.path: entry for entry in entries if not entry.is_folder})
    changed_by_both = []
    for path in sorted({path for tree in trees for path in tree}):
        old, ours, theirs, new = (tree.get(path) for tree in trees)
        if old not in (ours, theirs) and ours != theirs:
            changed_by_both.append([*filter(None, (old, ours, theirs, new))])
        elif new != (theirs if ours == old else ours):
            return False
    if len(changed_by_both) > MAX_FILES_CHANGED_BY_BOTH:
        return False
    return all([await _has_both_changes(remote, versions) for versions in changed_by_both])


async def _has_both_changes(remote: RemoteRepository, versions: list[TreeEntry]) -> bool:
    """Return whether the last of a file's four ``versions`` is the first with the changes of the other two."""
    if len(versions) != 4 or len({version.mode for version in versions}) != 1:
        return False
    contents = []
    for version in versions:
        is_readable = version.is_regular_file and version.size <= MAX_FILE_BYTES
        content = await remote.fetch_blob(version.sha) if is_readable else None
        if content is None:
            return False
        contents.append(content)
    old, ours, theirs, new = contents
    return await run_in_thread(partial(_merge_lines, old, ours, theirs)) == new


def _merge_lines(old: bytes, ours: bytes, theirs: bytes) -> bytes | None:
    """Return ``old`` with the changes of both sides, or ``None`` if they touch each other."""
    old_lines = old.splitlines(keepends=True)
    merged: list[bytes] = []
    previous_end = None
    for start, end, lines in sorted(_find_edits(old_lines, ours) | _find_edits(old_lines, theirs)):
        if previous_end is not None and start <= previous_end:
            return None
        merged += (*old_lines[previous_end:start], *lines)
        previous_end = end
    return b"".join((*merged, *old_lines[previous_end:]))


def _find_edits(old_lines: list[bytes], new: bytes) -> set[_Edit]:
    new_lines = new.splitlines(keepends=True)
    steps = SequenceMatcher(None, old_lines, new_lines).get_opcodes()
    return {
        (start, end, tuple(new_lines[new_start:new_end]))
        for action, start, end, new_start, new_end in steps
        if action != "equal"
    }
