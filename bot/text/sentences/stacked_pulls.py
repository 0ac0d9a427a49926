"""Reads lists of stacked pull requests, as written by Graphite, ghstack, spr, Sapling and Git Town, and by people.

One entry is marked as the current pull request. That one depends on the entries between it and the trunk, and
the other entries depend on it.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.basics.vocabulary import Relation
from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, VisibleLine
from bot.text.mentions import MentionInLine
from bot.text.relations import DirectedRelation
from bot.text.sentences.clauses import StatedRelation
from bot.text.sentences.groups import LineWithItemGroups

MAX_STACK_ENTRIES = 200
"""The greatest number of entries that a list may have and still be read as a stack."""

_CURRENT_ENTRY_MARK = compile_lazily(
    r"👈|👉|⬅|←|◀|:point_left:|:arrow_left:|\A[_\s]{0,3}->|<-|\(this(?: one)?\)|\(current\)|you are here"
    r"|(?:\A|[(\[—–:-] ?)(?:this (?:pr|pull request)|cette pr)(?:[)\]]|\Z|\s[—–(-]|:)",
    re.IGNORECASE,
)
_TRUNK_BRANCH_LINE = compile_lazily(r"\W{0,9}(?:main|master|develop|dev|trunk)\W{0,9}(?:<!--.{0,40})?")
_NEWEST_FIRST_HINT = compile_lazily(
    r"ghstack|oldest at (?:the )?bottom|newest (?:first|at (?:the )?top)|created (?:by|with) \[?(?:spr|sapling)"
    r"|^Stacked PRs:",
    re.IGNORECASE | re.MULTILINE,
)
_STACK_HINT = compile_lazily(r"\b(?:stack(?:ed)?|merge order|pile|ordre de fusion)\b", re.IGNORECASE)
_NUMBERED_LIST_MARKER = compile_lazily(r"[0-9][.)]\s+(?:\[.\]\s+)?\Z")
_CONTEXT_CODE_POINTS = 400
"""The number of code points before and after a list that are searched for the name of its tool, or other
signs of a stack.
"""


def find_dependencies_in_pull_stacks(lines: Sequence[LineWithItemGroups], source: str) -> dict[int, StatedRelation]:
    """Return the relation to the first items of each stack entry, keyed by the offset at which the entry's
    line starts.
    """
    line_runs = groupby(
        lines, lambda grouped_line: grouped_line.line.depth > 0 and grouped_line.line.block is BlockKind.PARAGRAPH
    )
    return {
        start: statement
        for is_list, run in line_runs
        if is_list
        for start, statement in _parse_stack_list([*run], source)
    }


def _parse_stack_list(entries: Sequence[LineWithItemGroups], source: str) -> Iterator[tuple[int, StatedRelation]]:
    """Yield the line offset and the relation for each entry of one list, or nothing if the list is not a stack."""
    if len(entries) > MAX_STACK_ENTRIES or not any(entry.groups for entry in entries):
        return
    marked = [index for index, entry in enumerate(entries) if _CURRENT_ENTRY_MARK.search(entry.line.text)]
    if len(marked) != 1 or (sequence := _detect_stack_sequence(entries, source)) is None:
        return
    oldest_first, sure = sequence
    for index in _list_ancestors_and_descendants_in_stack(entries, marked[0]):
        if entries[index].has_real_item_mention:
            word = DirectedRelation(Relation.DEPENDS_ON, inverse=(index > marked[0]) == oldest_first)
            yield (entries[index].line.start, StatedRelation(word, entries[index].groups[0].begin, sure))


def _detect_stack_sequence(entries: Sequence[LineWithItemGroups], source: str) -> tuple[bool, bool] | None:
    """Return whether the entry next to the trunk comes first, and whether that is certain. Return None if the
    list is not a stack.
    """
    first = entries[0].line
    last = entries[-1].line
    if _is_trunk_branch_line(first, source) or _is_trunk_branch_line(last, source):
        return _is_trunk_branch_line(first, source), True
    context = (
        f"{source[max(0, first.start - _CONTEXT_CODE_POINTS) : first.start]}\n"
        f"{source[last.end : last.end + _CONTEXT_CODE_POINTS]}"
    )
    if _NEWEST_FIRST_HINT.search(context):
        return False, True
    if not _STACK_HINT.search(context):
        return None
    members = (entry.groups[0].members[0] for entry in entries if entry.groups)
    numbers = [member.mention.number for member in members if isinstance(member, MentionInLine)]
    descending = len(numbers) > 1 and numbers == sorted(numbers, reverse=True)
    numbered = _NUMBERED_LIST_MARKER.search(source[find_line_bounds(source, first.start)[0] : first.start])
    return not descending, bool(numbered) and not descending


def _is_trunk_branch_line(line: VisibleLine, source: str) -> bool:
    return _TRUNK_BRANCH_LINE.fullmatch(source, line.start, line.end) is not None


def _list_ancestors_and_descendants_in_stack(entries: Sequence[LineWithItemGroups], current: int) -> list[int]:
    """Return the indexes of the entries that are related to the entry at the index ``current``.

    In a flat list these are all other entries. In a tree they are only its ancestors and descendants.
    """
    depths = [entry.line.depth for entry in entries]
    if len({depth for depth, entry in zip(depths, entries, strict=True) if entry.has_real_item_mention}) <= 1:
        return [index for index in range(len(entries)) if index != current]
    related = []
    depth = depths[current]
    for index in range(current - 1, -1, -1):
        if depths[index] < depth:
            related.append(index)
            depth = depths[index]
    for index in range(current + 1, len(entries)):
        if depths[index] <= depths[current]:
            break
        related.append(index)
    return related
