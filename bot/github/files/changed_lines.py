"""Compares changes by the lines that they add and delete, wherever in a file those are. Pure."""

from collections import Counter
from collections.abc import Iterable
from difflib import get_close_matches
from typing import NamedTuple

from bot.github.files.comparison import ChangedFile

MIN_LINE_SIMILARITY = 0.75
"""A line counts as an edit of another if the two are this similar."""
MAX_SIMILARITY_CHARS = 5_000
"""Edited lines are looked for only in changes up to this size, since that takes quadratic time."""


class ChangedLine(NamedTuple):
    path: str
    is_added: bool
    text: str
    """The line without white space. It is empty for a whole file whose lines GitHub does not show."""


Change = Counter[ChangedLine]


def count_changed_lines(files: Iterable[ChangedFile]) -> Change:
    """Count the changed lines. Those without letters or digits are left out, since any change has them."""
    change = Change()
    for file in files:
        lines = [
            ChangedLine(file.filename, line[0] == "+", "".join(line[1:].split()))
            for line in (file.patch or "").split("\n")
            if line.startswith(("+", "-")) and any(map(str.isalnum, line))
        ]
        change.update(lines or [ChangedLine(file.filename, file.status != "removed", "")])
    return change


def invert_change(change: Change) -> Change:
    return Change({line._replace(is_added=not line.is_added): change[line] for line in change})


def collect_paths(change: Change) -> set[str]:
    return {line.path for line in change}


def is_rewritten_by(change: Change, later: Change) -> bool:
    """Return whether ``later`` puts new lines in the place of lines of ``change``, which a revert does not."""
    undoing = invert_change(change)
    new_lines = (line for line in later - undoing if line.is_added)
    return not collect_paths(later & undoing).isdisjoint(line.path for line in new_lines)


def measure_share(change: Change, whole: Change, other_paths: set[str]) -> float:
    """Return the share of the lines of ``change`` that ``whole`` has too, perhaps moved or slightly edited.

    Lines in ``other_paths`` count only for their own file. ``change`` must not be empty.
    """
    spare = whole - change
    paths = collect_paths(whole)
    unshown_paths = {line.path for line in whole if not line.text}
    moved = {(line.is_added, line.text) for line in spare if line.path not in other_paths}
    missing = [
        line
        for line in (change - whole).elements()
        if line.path not in (unshown_paths if line.text else paths)
        if not line.text or (line.is_added, line.text) not in moved
    ]
    return 1 - (len(missing) - _count_edited_lines(missing, spare)) / change.total()


def _count_edited_lines(missing: list[ChangedLine], spare: Change) -> int:
    paths = {line.path for line in missing}
    candidates = [line.text for line in spare if line.is_added and line.path in paths]
    texts = [line.text for line in missing if line.is_added]
    if sum(map(len, (*texts, *candidates))) > MAX_SIMILARITY_CHARS:
        return 0
    count = 0
    for text in texts:
        if matches := get_close_matches(text, candidates, 1, MIN_LINE_SIMILARITY):
            candidates.remove(matches[0])
            count += 1
    return count
