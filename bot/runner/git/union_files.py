"""Takes work out of files with ``merge=union``, such as changelogs, in which entries are added side by side.

Git's own driver would keep an entry that a revert removes, if a later entry is next to it.
"""

from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from typing import NamedTuple

from bot.runner.git.program import split_nul_separated
from bot.runner.git.record import FileConflict
from bot.runner.git.tree import WorkingTree

_STAGES_OF_EDITED_FILE = 3


class _Edit(NamedTuple):
    """Replaces the lines from ``start`` up to ``end`` by ``lines``."""

    start: int
    end: int
    lines: tuple[str, ...]


async def resolve_union_conflicts(
    tree: WorkingTree, commit: str, conflicts: Mapping[str, FileConflict]
) -> tuple[str, dict[str, FileConflict]]:
    """Resolve what :func:`merge_lines` can in the checked-out ``commit``. Return the result and its conflicts."""
    remaining = dict(conflicts)
    union_files = await tree.git("ls-files", "-z", "--", ":(attr:merge=union)") if conflicts else ""
    entries = []
    for path in conflicts.keys() & split_nul_separated(union_files):
        stages = [entry.split(" ") for entry in conflicts[path].stages]
        modes = {mode for mode, _, _ in stages}
        if len(stages) != _STAGES_OF_EDITED_FILE or modes != {"100644"}:
            continue
        texts = [await tree.git("cat-file", "blob", object_id) for _, object_id, _ in stages]
        if not any("\0" in text for text in texts) and (merged := merge_lines(*texts)) is not None:
            object_id = await tree.git("hash-object", "-w", "--stdin", stdin=merged)
            entries.append(f"100644 {object_id.strip()}\t{path}\0")
            del remaining[path]
    if entries:
        await tree.git("update-index", "-z", "--index-info", stdin="".join(entries))
        commit = await tree.commit_index("Unpublished work", commit, ())
        await tree.check_out(commit, clean=False)
    return commit, remaining


def merge_lines(base: str, ours: str, theirs: str) -> str | None:
    """Apply the edits of both sides to ``base``, however close they are. Return None if both change the same line."""
    lines = base.split("\n")
    merged: list[str] = []
    position = 0
    for edit in sorted({*_list_edits(lines, ours.split("\n")), *_list_edits(lines, theirs.split("\n"))}):
        if edit.start < min(position, edit.end):
            return None
        merged += (*lines[position : edit.start], *edit.lines)
        position = max(position, edit.end)
    return "\n".join((*merged, *lines[position:]))


def _list_edits(old: Sequence[str], new: Sequence[str]) -> list[_Edit]:
    return [
        _Edit(start, end, tuple(new[new_start:new_end]))
        for action, start, end, new_start, new_end in SequenceMatcher(a=old, b=new).get_opcodes()
        if action != "equal"
    ]
