"""A text as the lines that a reader on GitHub sees, each with exact offsets into the source.

Code blocks, block quotes, comments, images, struck words, escapes and entities are left out. Inline code is kept as
CODE, since some people write `ALIAS` #12. GitHub shows a line break in a comment as a new line, so a paragraph of three
lines gives three lines.
"""

import re
from bisect import bisect_right
from enum import Enum

from bot.frozen import dataclass
from bot.text.markdown.inline import Kind

SIGNS = {Kind.BREAK: "\x00", Kind.CODE: "\x01", Kind.TAG: "\x02", Kind.SPACE: " "}
"""What a line's ``text`` contains for a piece that is not words; words never contain the first three."""


_NEW_LINE = re.compile(
    r"</?(?:br|li|p|div|tr|h[1-6]|summary|ul|ol|details|table|dt|dd)\b", re.IGNORECASE
)


class Block(Enum):
    PARAGRAPH = "paragraph"
    HEADING = "heading"
    CELL = "cell"
    HTML = "html"
    """Words between the tags of an HTML block. They can name items, but are no command and no part of a plan."""


@dataclass(frozen=True, slots=True)
class Piece:
    """A run of one kind. For TEXT, ``text == source[start:end]`` except for control characters, shown as U+FFFD."""

    kind: Kind
    start: int
    end: int
    text: str


@dataclass(frozen=True, slots=True)
class Anchor:
    """A Markdown link ``source[start:end]``; its label is ``line.text[first:last]``, up to the end of the line."""

    start: int
    end: int
    first: int
    last: int
    href: str


@dataclass(frozen=True, slots=True)
class Line:
    """One line of a paragraph or heading, or one cell of a table, without list marks and checkboxes."""

    block: Block
    depth: int
    """0 in a top-level paragraph; more in lists, footnotes and folded sections."""
    start: int
    end: int
    """``source[start:end]``: the line as written, without the blanks around it."""
    inside_link: bool
    """Whether the line begins inside a link that began on an earlier line."""
    pieces: tuple[Piece, ...]
    anchors: tuple[Anchor, ...]
    begins: tuple[int, ...]
    """Where each piece begins in ``text``; strictly increasing."""
    text: str
    """The pieces' texts, joined."""
    folded: bool = False
    """Whether it is inside ``<details>``."""
    repository: str = ""
    """For a cell with an issue's number: the name in the column "Repository" of its row."""

    def span(self, begin: int, end: int) -> tuple[int, int]:
        """Offsets into the source of ``text[begin:end]``, which must not be empty."""
        if len(self.pieces) == 1 and self.pieces[0].kind is Kind.TEXT:
            return self.pieces[0].start + begin, self.pieces[0].start + end
        first = self._piece_at(begin)
        last = self._piece_at(end - 1)
        start = self.pieces[first].start
        stop = self.pieces[last].end
        if self.pieces[first].kind is Kind.TEXT:
            start += begin - self.begins[first]
        if self.pieces[last].kind is Kind.TEXT:
            stop = self.pieces[last].start + end - self.begins[last]
        return start, stop

    def code_at(self, position: int, source: str) -> str:
        """The content of the code span that ``text[position]`` stands for."""
        piece = self.pieces[self._piece_at(position)]
        return source[piece.start : piece.end].strip("`").strip(" ")

    def breaks(self, source: str) -> frozenset[int]:
        """The positions in ``text`` of the tags that begin a new line."""
        if SIGNS[Kind.TAG] not in self.text:
            return frozenset()
        return frozenset(
            begin
            for piece, begin in zip(self.pieces, self.begins, strict=True)
            if piece.kind is Kind.TAG and _NEW_LINE.match(source, piece.start)
        )

    def opens_paragraph_line(self) -> bool:
        """Whether this is a whole line of a top-level paragraph that begins with words."""
        return (
            self.block is Block.PARAGRAPH
            and self.depth == 0
            and not self.inside_link
            and self.pieces[0].kind is Kind.TEXT
        )

    def _piece_at(self, position: int) -> int:
        return bisect_right(self.begins, position) - 1


@dataclass(frozen=True, slots=True)
class Document:
    """A text that was parsed."""

    source: str
    lines: tuple[Line, ...]
    read_to: int
    """Code points that were read; less than ``len(source)`` if a limit cut off the rest."""
    notes: tuple[Line, ...] = ()
    """The lines of alerts, and of a quote that begins the text. In a description they are the author's own words."""
