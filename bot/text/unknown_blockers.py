"""Picks the stated dependencies that block an issue although they are no mention of an item."""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator
from operator import attrgetter

from bot.text.entries import Counts, Outline
from bot.text.links import Unread

_UNINDENTED_LINE = re.compile(r"\n\S")


def find_unknown_blockers(
    unread: Iterable[Unread], source: str, outline: Outline | None
) -> Iterator[Unread]:
    """Yield those of ``unread`` that look like a reference, and that the text states of its own item."""
    for dependency in unread:
        is_reference = dependency.shaped or dependency.meant is not None
        is_blank_template = source[dependency.start : dependency.end] == "#"
        if dependency.inverse or is_blank_template or not is_reference:
            continue
        if outline is None or not _is_in_entry(dependency.start, source, outline):
            yield dependency


def _is_in_entry(offset: int, source: str, outline: Outline) -> bool:
    """Whether ``offset`` is in an entry of work, indented below one, or heads a phase. Then only these entries wait."""
    position = bisect_right(outline.entries, offset, key=attrgetter("start"))
    if any(offset in line for line in outline.phase_lines):
        return any(later.stands and later.requires_unknown for later in outline.entries[position:])
    if not position:
        return False
    entry = outline.entries[position - 1]
    is_work = entry.counts is not Counts.NOWHERE and bool(entry.stands or entry.ticked is not None)
    if not is_work or offset < entry.end:
        return is_work
    # In a list of steps without items, such a line speaks of the issue.
    lists_items = any(
        other.stands and other.counts is not Counts.NOWHERE for other in outline.entries
    )
    return lists_items and not _UNINDENTED_LINE.search(source, entry.end, offset + 1)
