"""Represents a text as the lines that a reader on GitHub sees, each with exact offsets into the source.

Code blocks, block quotes, comments, images, struck-through words, escapes and entities are left out. Inline
code is kept as a piece of the kind ``CODE``, since some people write `ALIAS` #12. GitHub shows a line break
in a comment as a new line, so a paragraph of three lines gives three lines.
"""

import re
from bisect import bisect_right
from enum import Enum

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.inline import InlineKind

PIECE_PLACEHOLDERS = {InlineKind.BREAK: "\x00", InlineKind.CODE: "\x01", InlineKind.TAG: "\x02", InlineKind.SPACE: " "}
"""The character that stands in a line's ``text`` for each kind of piece that is not words. Words never
contain the first three.
"""


_LINE_BREAKING_TAG = compile_lazily(r"</?(?:br|li|p|div|tr|h[1-6]|summary|ul|ol|details|table|dt|dd)\b", re.IGNORECASE)


class BlockKind(Enum):
    """The kind of Markdown block that a line belongs to."""

    PARAGRAPH = "paragraph"
    HEADING = "heading"
    CELL = "cell"
    HTML = "html"
    """Words between the tags of an HTML block. They can mention items, but are never a command or part of a plan."""


class LinePiece(Record):
    """A stretch of a line that is all of one kind, such as plain text, inline code or a tag."""

    kind: InlineKind
    start: int
    end: int
    text: str
    """For plain text, this equals ``source[start:end]``, except that control characters are shown as U+FFFD."""


class HyperlinkInLine(Record):
    """A Markdown link in a line, written at ``source[start:end]``.

    Its label is ``line.text[first:last]``. A label that goes on in the next line is cut at the end of this
    one.
    """

    start: int
    end: int
    first: int
    last: int
    href: str


class VisibleLine(Record):
    """One line of a paragraph or heading, or one cell of a table, without list marks and checkboxes."""

    block: BlockKind
    depth: int
    """The nesting depth: 0 in a top-level paragraph, and more in lists, footnotes and collapsed sections."""
    start: int
    end: int
    """The end of ``source[start:end]``, which is the line as it was written, without the white space around it."""
    inside_link: bool
    """Whether the line begins inside a link that began on an earlier line."""
    pieces: tuple[LinePiece, ...]
    anchors: tuple[HyperlinkInLine, ...]
    begins: tuple[int, ...]
    """The position in ``text`` at which each piece begins. The positions are strictly increasing."""
    text: str
    """The texts of all pieces, joined."""
    folded: bool = False
    """Whether the line is inside a ``<details>`` element."""
    repository: str = ""
    """For a table cell with an issue's number, the name in the column "Repository" of the same row."""

    def to_source_span(self, begin: int, end: int) -> tuple[int, int]:
        """Convert the range ``text[begin:end]``, which must not be empty, to offsets into the source."""
        if len(self.pieces) == 1 and self.pieces[0].kind is InlineKind.TEXT:
            return self.pieces[0].start + begin, self.pieces[0].start + end
        first = self._find_piece_index(begin)
        last = self._find_piece_index(end - 1)
        start = self.pieces[first].start
        stop = self.pieces[last].end
        if self.pieces[first].kind is InlineKind.TEXT:
            start += begin - self.begins[first]
        if self.pieces[last].kind is InlineKind.TEXT:
            stop = self.pieces[last].start + end - self.begins[last]
        return start, stop

    def read_inline_code(self, position: int, source: str) -> str:
        """Return the content of the code span whose placeholder is ``text[position]``."""
        piece = self.pieces[self._find_piece_index(position)]
        return source[piece.start : piece.end].strip("`").strip(" ")

    def find_line_break_tags(self, source: str) -> frozenset[int]:
        """Return the positions in ``text`` of the HTML tags that begin a new line."""
        if PIECE_PLACEHOLDERS[InlineKind.TAG] not in self.text:
            return frozenset()
        return frozenset(
            begin
            for piece, begin in zip(self.pieces, self.begins, strict=True)
            if piece.kind is InlineKind.TAG and _LINE_BREAKING_TAG.match(source, piece.start)
        )

    def is_top_level_text_line(self) -> bool:
        """Return whether this is a whole line of a top-level paragraph, and begins with plain words."""
        return (
            self.block is BlockKind.PARAGRAPH
            and self.depth == 0
            and not self.inside_link
            and self.pieces[0].kind is InlineKind.TEXT
        )

    def _find_piece_index(self, position: int) -> int:
        return bisect_right(self.begins, position) - 1


class MarkdownDocument(Record):
    """A parsed Markdown text: its source and its visible lines."""

    source: str
    lines: tuple[VisibleLine, ...]
    read_to: int
    """The number of code points that were parsed. It is less than ``len(source)`` if a limit cut off the rest."""
    notes: tuple[VisibleLine, ...] = ()
    """The lines of alerts, and of a quote that begins the text. In a description, these are the author's own words."""
