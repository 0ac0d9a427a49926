"""What the source says about a line besides its text: its list mark, its level as a heading, and its code."""

import re
from collections.abc import Iterator, Sequence
from html import unescape

from bot.text.address import whole_row
from bot.text.headings import LONGEST
from bot.text.markdown.document import Block, Line, Piece
from bot.text.markdown.inline import ENTITY, Kind

_ENTRY = re.compile(
    r"(?:[-+*]|(?P<number>[0-9]{1,9})[.)])[ \t]+(?:\[(?P<box>[ \u00a0xX])\][ \t]+)?\Z"
)
"""The end of what precedes the words of a list entry, with its checkbox if it has one."""
_HASHES = re.compile(r"(#{1,6})[ \t]+\Z")


def find_marker(line: Line, source: str) -> re.Match[str] | None:
    """Find the list mark before ``line``. It has the groups ``number`` and ``box``."""
    return _ENTRY.search(source[whole_row(source, line.start)[0] : line.start])


def is_introduction(line: Line, source: str) -> bool:
    """Whether ``line`` introduces a list: it is short, and ends with a colon or is bold."""
    written = source[line.start : line.end]
    bold = written.startswith(("**", "__")) and written.endswith(("**", "__"))
    return len(line.text) <= LONGEST and (bold or line.text.rstrip().endswith(":"))


def find_checklist_lines(lines: Sequence[Line], source: str) -> set[int]:
    """The starts of the lines of all lists in which any entry has a checkbox."""
    found = set[int]()
    for lines_of_list in _lists(lines, source):
        if any(box for _, box in lines_of_list):
            found.update(line.start for line, _ in lines_of_list)
    return found


def _lists(lines: Sequence[Line], source: str) -> Iterator[list[tuple[Line, bool]]]:
    """The entries of each list with those nested in it, and whether they have a box."""
    entries: list[tuple[Line, bool]] = []
    for line in lines:
        marker = find_marker(line, source)
        if marker and line.block is Block.PARAGRAPH:
            entries.append((line, bool(marker["box"])))
        elif entries and line.depth < entries[0][0].depth:
            yield entries
            entries = []
    yield entries


def find_heading_level(line: Line, source: str) -> int:
    """A heading's level, from its signs or from the line that underlines it."""
    start, end = whole_row(source, line.start)
    hashes = _HASHES.search(source[start : line.start])
    if hashes:
        return len(hashes[1])
    return 1 if source[end : end + 400].lstrip("\r\n \t").startswith("=") else 2


def show_line(line: Line, source: str) -> str:
    """What a reader sees of a line."""
    return "".join(show_piece(piece, source) for piece in line.pieces)


def show_piece(piece: Piece, source: str) -> str:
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
