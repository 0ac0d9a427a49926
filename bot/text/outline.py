"""What a plan consists of: headings, entries of checklists, and lines that name other items.

It uses the lines of a :class:`Document`, so code, quotes and comments are left out, and the limits of ``reader`` apply.
It never checks whether something is done: a tick is a person's statement.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from html import unescape

from bot.text.address import is_addressed, whole_row
from bot.text.document import Block, Document, Line, Piece
from bot.text.inline import ENTITY, Kind
from bot.text.mentions import Mention, sightings
from bot.text.plain import plain
from bot.text.relations import LONGEST_WORD, Grammar, folded
from bot.vocabulary import Relation


class EntryKind(StrEnum):
    HEADING = "heading"
    TASK = "task"
    """An entry of a checklist, with everything inside it."""
    REFERENCE = "reference"
    """Another line, or row of a table, that names items."""


@dataclass(frozen=True, slots=True)
class Entry:
    """``source[start:end]`` is its line. ``ticked`` is ``None`` without a checkbox.

    ``mentions``: the items that it names, except those that it waits for or is part of. ``under``: the index in the
    outline of the task that contains it, else of the heading above it.
    """

    kind: EntryKind
    words: str
    start: int
    end: int
    ticked: bool | None = None
    mentions: tuple[Mention, ...] = ()
    under: int | None = None


_ENTRY = re.compile(r"(?:[-+*]|[0-9]{1,9}[.)])[ \t]+(?:\[(?P<box>[ \u00a0xX])\][ \t]+)?\Z")
"""The end of what precedes the words of a list entry, with its checkbox if it has one."""
_HASHES = re.compile(r"(#{1,6})[ \t]+\Z")
_WAITS = frozenset(
    folded(word)
    for word in (
        *("after", "needs", "requires", "waits for", "waiting for", "unlike", "not", "instead of"),
        *("après", "attend", "en attente de", "nécessite", "requiert", "pas", "au lieu de"),
    )
)
"""Words after which an item is not the work of this line, besides the words for ``_ABOVE``."""
_ABOVE = (Relation.DEPENDS_ON, Relation.PART_OF)


def outline(
    document: Document, grammar: Grammar, limit: int, *, awaited: bool = False
) -> tuple[Entry, ...]:
    """The entries of a text in its order, each of at most ``limit`` code points.

    ``awaited``: items that a line waits for, or is part of, count among its mentions.
    """
    found = _Outline(document, grammar, limit, awaited)
    for lines in _rows(document):
        found.take(lines)
    return tuple(found.entries)


class _Outline:
    def __init__(self, document: Document, grammar: Grammar, limit: int, awaited: bool) -> None:
        self.awaited = awaited
        self.source = document.source
        self.grammar = grammar
        self.limit = limit
        self.entries: list[Entry] = []
        self.headings: list[tuple[int, int]] = []
        """(level, index) of the headings that are open here, outermost first."""
        self.tasks: list[tuple[int, int]] = []
        """(depth, index) of the tasks that lines may continue, outermost first."""

    def take(self, lines: list[Line]) -> None:
        """``lines``: one line, or the cells of one row."""
        first = lines[0]
        start, end = whole_row(self.source, first.start)
        before = self.source[start : first.start]
        if is_addressed(self.source[start:end], self.grammar.slug):
            return
        while self.tasks and not _goes_on(first, before, self.tasks[-1][0]):
            self.tasks.pop()
        entry = _ENTRY.search(before)
        if first.block is Block.HEADING:
            self._heading(first, before, end)
        elif entry and entry["box"]:
            place = self._add(EntryKind.TASK, lines, ticked=entry["box"] in "xX")
            if place is not None:
                self.tasks.append((first.depth, place))
        elif self.tasks:
            self._more(self.tasks[-1][1], lines)
        else:
            self._add(EntryKind.REFERENCE, lines)

    def _heading(self, line: Line, before: str, end: int) -> None:
        level = _level(before, self.source[end : end + 400])
        while self.headings and self.headings[-1][0] >= level:
            self.headings.pop()
        place = self._add(EntryKind.HEADING, [line])
        if place is not None:
            self.headings.append((level, place))

    def _more(self, place: int, lines: list[Line]) -> None:
        task = self.entries[place]
        more = tuple(self._mentions(lines))
        self.entries[place] = replace(task, mentions=(*task.mentions, *more))

    def _add(self, kind: EntryKind, lines: list[Line], *, ticked: bool | None = None) -> int | None:
        """Add an entry and return its index; ``None`` if it contains nothing to read."""
        words = plain(" · ".join(self._words(line) for line in lines), self.limit)
        mentions = tuple(self._mentions(lines))
        if not words or (kind is EntryKind.REFERENCE and not mentions):
            return None
        above = self.tasks or self.headings
        under = above[-1][1] if above else None
        span = (lines[0].start, lines[-1].end)
        self.entries.append(Entry(kind, words, *span, ticked, mentions, under))
        return len(self.entries) - 1

    def _words(self, line: Line) -> str:
        return "".join(_seen(piece, self.source) for piece in line.pieces)

    def _mentions(self, lines: list[Line]) -> Iterator[Mention]:
        for line in lines:
            for seen in sightings(line, self.source, self.grammar):
                near = line.text[max(0, seen.begin - LONGEST_WORD) : seen.begin]
                if self.awaited or not self._waits(near):
                    yield seen.mention

    def _waits(self, near: str) -> bool:
        """Whether the words right before a mention say that it is waited for, contains this, or is not meant."""
        words = folded(near).rstrip(" :：`[(").split()
        for length in range(1, min(4, len(words)) + 1):
            tail = " ".join(words[-length:]).lstrip("([,;")
            known = self.grammar.words.get(tail)
            if tail in _WAITS or (
                known is not None and known.relation in _ABOVE and not known.inverse
            ):
                return True
        return False


def _goes_on(line: Line, before: str, depth: int) -> bool:
    """Whether the line is inside a task of this depth: a further line of it, or something below it."""
    return line.block is not Block.HEADING and (
        line.depth > depth or (line.depth == depth and not _ENTRY.search(before))
    )


def _rows(document: Document) -> Iterator[list[Line]]:
    """The lines one by one, but the cells of a table row together."""
    row: list[Line] = []
    for line in document.lines:
        if line.block is Block.HTML:
            continue
        if row and line.block is Block.CELL and not _breaks(document.source, row[-1], line):
            row.append(line)
            continue
        if row:
            yield row
        row = [line]
        if line.block is not Block.CELL:
            yield row
            row = []
    if row:
        yield row


def _breaks(source: str, one: Line, other: Line) -> bool:
    between = source[one.end : other.start]
    return "\n" in between or "\r" in between


def _level(before: str, after: str) -> int:
    """A heading's level, from its signs or from the line that underlines it."""
    hashes = _HASHES.search(before)
    if hashes:
        return len(hashes[1])
    return 1 if after.lstrip("\r\n \t").startswith("=") else 2


def _seen(piece: Piece, source: str) -> str:
    """What a reader sees of a piece; nothing for images, comments and struck words."""
    written = source[piece.start : piece.end]
    match piece.kind:
        case Kind.TEXT | Kind.SPACE:
            return piece.text
        case Kind.CODE:
            return written.strip("`").strip(" ")
        case Kind.BREAK if len(written) == 2 and written.startswith("\\"):
            return written[1]
        case Kind.BREAK if ENTITY.fullmatch(written):
            return unescape(written)
        case Kind.BREAK:
            return " "
        case Kind.TAG | Kind.MARK:
            return " " if written.lower().startswith("<br") else ""
