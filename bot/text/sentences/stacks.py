"""Lists of stacked pull requests, as Graphite, ghstack, spr, Sapling and Git Town write them, and people too.

One entry is marked as this pull request. It depends on those between it and the trunk, and the others depend on it.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby

from bot.text.address import whole_row
from bot.text.markdown.document import Block, Line
from bot.text.mentions import Sighting
from bot.text.relations import RelationWord
from bot.text.sentences.clauses import Stated
from bot.text.sentences.groups import Named
from bot.vocabulary import Relation

LONGEST_STACK = 200
"""Entries of a list that may be a stack, at most."""

_HERE = re.compile(
    r"👈|👉|⬅|←|◀|:point_left:|:arrow_left:|\A[_\s]{0,3}->|<-|\(this(?: one)?\)|\(current\)|you are here"
    r"|(?:\A|[(\[—–:-] ?)(?:this (?:pr|pull request)|cette pr)(?:[)\]]|\Z|\s[—–(-]|:)",
    re.IGNORECASE,
)
_TRUNK = re.compile(r"\W{0,9}(?:main|master|develop|dev|trunk)\W{0,9}(?:<!--.{0,40})?")
_NEWEST_FIRST = re.compile(
    r"ghstack|oldest at (?:the )?bottom|newest (?:first|at (?:the )?top)|created (?:by|with) \[?(?:spr|sapling)"
    r"|^Stacked PRs:",
    re.IGNORECASE | re.MULTILINE,
)
_STACK = re.compile(r"\b(?:stack(?:ed)?|merge order|pile|ordre de fusion)\b", re.IGNORECASE)
_NUMBERED = re.compile(r"[0-9][.)]\s+(?:\[.\]\s+)?\Z")
_NEAR = 400
"""Code points before and behind the list in which its tool is named."""


def stacked(all_named: Sequence[Named], source: str) -> dict[int, Stated]:
    """The statement about the first items of each stack entry, by the start of its line."""
    runs = groupby(all_named, lambda one: one.line.depth > 0 and one.line.block is Block.PARAGRAPH)
    return {
        start: stated
        for listed, run in runs
        if listed
        for start, stated in _of_list([*run], source)
    }


def _of_list(entries: Sequence[Named], source: str) -> Iterator[tuple[int, Stated]]:
    if len(entries) > LONGEST_STACK:
        return
    marked = [nth for nth, one in enumerate(entries) if _HERE.search(one.line.text)]
    if len(marked) != 1 or (order := _order(entries, source)) is None:
        return
    oldest_first, sure = order
    for nth in _in_line_with(entries, marked[0]):
        if entries[nth].names:
            word = RelationWord(Relation.DEPENDS_ON, inverse=(nth > marked[0]) == oldest_first)
            yield entries[nth].line.start, Stated(word, entries[nth].groups[0].begin, sure)


def _order(entries: Sequence[Named], source: str) -> tuple[bool, bool] | None:
    """Whether the entry next to the trunk comes first, and whether that is sure; ``None`` if it is not a stack."""
    first = entries[0].line
    last = entries[-1].line
    if _is_trunk(first, source) or _is_trunk(last, source):
        return _is_trunk(first, source), True
    around = f"{source[max(0, first.start - _NEAR) : first.start]}\n{source[last.end : last.end + _NEAR]}"
    if _NEWEST_FIRST.search(around):
        return False, True
    if not _STACK.search(around):
        return None
    members = (one.groups[0].members[0] for one in entries if one.groups)
    numbers = [one.mention.number for one in members if isinstance(one, Sighting)]
    falling = len(numbers) > 1 and numbers == sorted(numbers, reverse=True)
    numbered = _NUMBERED.search(source[whole_row(source, first.start)[0] : first.start])
    return not falling, bool(numbered) and not falling


def _is_trunk(line: Line, source: str) -> bool:
    return _TRUNK.fullmatch(source, line.start, line.end) is not None


def _in_line_with(entries: Sequence[Named], here: int) -> list[int]:
    """The entries related to ``here``: all others in a flat list, only its ancestors and descendants in a tree."""
    depths = [one.line.depth for one in entries]
    if len({depth for depth, one in zip(depths, entries, strict=True) if one.names}) <= 1:
        return [nth for nth in range(len(entries)) if nth != here]
    found = []
    depth = depths[here]
    for nth in range(here - 1, -1, -1):
        if depths[nth] < depth:
            found.append(nth)
            depth = depths[nth]
    for nth in range(here + 1, len(entries)):
        if depths[nth] <= depths[here]:
            break
        found.append(nth)
    return found
