"""Selects the stated dependencies that block an issue although they are not valid mentions of an item."""

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from operator import attrgetter

from bot.text.entries import PlanOutline, WhereCountsAsWork
from bot.text.lazy_pattern import compile_lazily
from bot.text.links import UnresolvedDependency

_UNINDENTED_LINE = compile_lazily(r"\n\S")


def select_blocking_unresolved_dependencies(
    unresolved: Iterable[UnresolvedDependency], source: str, outline: PlanOutline | None
) -> Iterator[UnresolvedDependency]:
    """Yield the dependencies in ``unresolved`` that look like a reference, and that the text states for its
    own item.
    """
    for dependency in unresolved:
        is_reference = dependency.shaped or dependency.meant is not None
        is_blank_template = source[dependency.start : dependency.end] == "#"
        if dependency.inverse or is_blank_template or not is_reference:
            continue
        if outline is None or not _blocks_only_plan_entries(dependency.start, source, outline):
            yield dependency


def _blocks_only_plan_entries(offset: int, source: str, outline: PlanOutline) -> bool:
    """Return whether the dependency at ``offset`` blocks only some entries of the plan, and not the issue itself.

    That is the case if it is in an entry of work, is indented below one, or heads a phase.
    """
    position = bisect_right(outline.entries, offset, key=attrgetter("start"))
    if any(offset in line for line in outline.phase_lines):
        return any(later.stands and later.requires_unknown for later in outline.entries[position:])
    if not position:
        return False
    entry = outline.entries[position - 1]
    is_work = entry.counts is not WhereCountsAsWork.NOWHERE and bool(entry.stands or entry.ticked is not None)
    if not is_work or offset < entry.end:
        return is_work
    # In a list of steps without items, such a line speaks of the issue.
    lists_items = any(other.stands and other.counts is not WhereCountsAsWork.NOWHERE for other in outline.entries)
    return lists_items and not _UNINDENTED_LINE.search(source, entry.end, offset + 1)
