"""Reads what the source says about a line besides its text: its list marker, its heading level, and its inline code."""

import re
from collections.abc import Iterator, Sequence
from html import unescape
from itertools import pairwise

from bot.text.bot_address import find_line_bounds
from bot.text.headings import MAX_LABEL_CHARS
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import BlockKind, LinePiece, VisibleLine
from bot.text.markdown.inline import HTML_ENTITY, InlineKind

_LIST_MARKER = compile_lazily(r"(?:[-+*]|(?P<number>[0-9]{1,9})[.)])[ \t]+(?:\[(?P<box>[ \u00a0xX])\][ \t]+)?\Z")
"""Matches the list marker right before the words of a list entry, including its checkbox if it has one."""
_NAME_AMID_WORDS = compile_lazily(r"(?<=\w __)[a-z_]+__|[a-z_]+__ [\w=]")
_REST_OF_PATH = compile_lazily(r"__(?:[/(]|\.\w)")
_HEADING_HASHES = compile_lazily(r"(#{1,6})[ \t]+\Z")
_MAX_SUP_OR_SUB_CHARS = 100
_SUP_OR_SUB = compile_lazily(r"(?<=[\w)\]*`])<(?P<name>su[pb])>(?P<text>[^<>\n]{1,80})</(?P=name)>", re.IGNORECASE)
"""Matches raised or lowered text that is attached to a word, as an exponent is."""


def find_list_marker(line: VisibleLine, source: str) -> re.Match[str] | None:
    """Return the match of the list marker before ``line``, with the groups ``number`` and ``box``, or None."""
    return _LIST_MARKER.search(source[find_line_bounds(source, line.start)[0] : line.start])


def is_list_introduction(line: VisibleLine, source: str) -> bool:
    """Return whether ``line`` introduces a list: it is short, and either ends with a colon or is bold."""
    raw_text = source[line.start : line.end]
    is_bold = raw_text.startswith(("**", "__")) and raw_text.endswith(("**", "__"))
    return len(line.text) <= MAX_LABEL_CHARS and (is_bold or line.text.rstrip().endswith(":"))


def find_wrapped_lines(lines: Sequence[VisibleLine], source: str) -> set[int]:
    """Return the start offsets of the lines whose sentence goes on in the next line."""
    starts = set[int]()
    for line, next_line in pairwise(lines):
        if line.block is not BlockKind.PARAGRAPH or next_line.block is not BlockKind.PARAGRAPH:
            continue
        between = source[line.end : next_line.start]
        if between.count("\n") != 1 or find_list_marker(next_line, source):
            continue
        is_continued = between.endswith((" ", "\t")) or next_line.text[:1].islower()
        if is_continued and not source[line.start : line.end].rstrip("*_ \r").endswith((".", "!", "?", "…")):
            starts.add(line.start)
    return starts


def find_checklist_lines(lines: Sequence[VisibleLine], source: str) -> set[int]:
    """Return the start offsets of the entries of all lists in which at least one entry has a checkbox."""
    starts = set[int]()
    for lines_of_list in _group_lines_into_lists(lines, source):
        if any(has_checkbox for _, has_checkbox in lines_of_list):
            starts.update(line.start for line, _ in lines_of_list)
    return starts


def _group_lines_into_lists(lines: Sequence[VisibleLine], source: str) -> Iterator[list[tuple[VisibleLine, bool]]]:
    """Yield the entries of each list, including the nested ones, each with whether it has a checkbox."""
    entries: list[tuple[VisibleLine, bool]] = []
    for line in lines:
        marker = find_list_marker(line, source)
        if marker and line.block is BlockKind.PARAGRAPH:
            entries.append((line, bool(marker["box"])))
        elif entries and line.depth < entries[0][0].depth:
            yield entries
            entries = []
    yield entries


def find_heading_level(line: VisibleLine, source: str) -> int:
    """Return the level of a heading, from its ``#`` signs or from the line that underlines it."""
    start, end = find_line_bounds(source, line.start)
    hashes = _HEADING_HASHES.search(source[start : line.start])
    if hashes:
        return len(hashes[1])
    return 1 if source[end : end + 400].lstrip("\r\n \t").startswith("=") else 2


def render_line_as_plain_text(line: VisibleLine, source: str) -> str:
    """Return the text that a reader sees of ``line``, including its inline code."""
    return "".join(render_piece_as_plain_text(piece, source) for piece in line.pieces)


def _is_name_in_underscores(piece: LinePiece, source: str) -> bool:
    """Return whether ``piece`` is bold only by accident, as in ``garden/__init__.py`` or "raise __version__"."""
    if not (source.endswith("__", 0, piece.start) and source.startswith("__", piece.end)):
        return False
    continues_path = source.endswith(("/__", ".__"), 0, piece.start)
    return " " not in piece.text and (
        continues_path
        or bool(_NAME_AMID_WORDS.match(source, piece.start))
        or bool(_REST_OF_PATH.match(source, piece.end))
    )


def render_piece_as_plain_text(piece: LinePiece, source: str) -> str:
    """Return the text that a reader sees of ``piece``. Images, comments and struck-through words give only a space."""
    raw_text = source[piece.start : piece.end]
    match piece.kind:
        case InlineKind.TEXT if _is_name_in_underscores(piece, source):
            return f"__{piece.text}__"
        case InlineKind.TEXT | InlineKind.SPACE:
            return piece.text
        case InlineKind.CODE:
            return raw_text.strip("`").strip(" ")
        case InlineKind.BREAK if len(raw_text) == 2 and raw_text.startswith("\\"):
            return raw_text[1]
        case InlineKind.BREAK if HTML_ENTITY.fullmatch(raw_text):
            return unescape(raw_text)
        case InlineKind.BREAK:
            return " "
        case InlineKind.TAG | InlineKind.MARK:
            return " " if raw_text.lower().startswith("<br") else _render_sup_or_sub_tag(piece, source)


def _render_sup_or_sub_tag(tag: LinePiece, source: str) -> str:
    """Return the signs that keep ``2<sup>80</sup>`` from becoming 280, or nothing for any other tag."""
    is_closing = source.startswith("</", tag.start)
    start = source.rfind("<", max(tag.start - _MAX_SUP_OR_SUB_CHARS, 0), tag.start) if is_closing else tag.start
    element = _SUP_OR_SUB.match(source, start) if start >= 0 else None
    if element is None or (is_closing and element.end() != tag.end):
        return ""
    opening, closing = ("", "") if element["text"].isalnum() else ("(", ")")
    return closing if is_closing else ("^" if element["name"].lower() == "sup" else "_") + opening
