"""Analyses the Markdown blocks of a text: which lines are inside code or a comment, and which are an HTML
block of their own.

Lines are identified by their number, counted from 0.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache, cached_property
from typing import NamedTuple

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.text.lazy_pattern import compile_lazily

MAX_PARSED_LINES = 4_000
"""The maximum number of lines of a text that are parsed. This keeps the time for any body near a tenth of a second."""

LINE_END = compile_lazily(r"\r\n|\r|\n")
_FENCE = compile_lazily(r"`{3}|~{3}")
# Matches code within HTML, or HTML that is not shown at all, up to its own end or the end of the block.
_HTML_CODE_OR_COMMENT = compile_lazily(
    r"<!--(?:-?>|.*?(?:-->|\Z))|<\?.*?(?:\?>|\Z)|<!\[CDATA\[.*?(?:\]\]>|\Z)|<![a-z].*?(?:>|\Z)"
    r"|<(?P<tag>pre|code|script|style|textarea)(?=[\s>]).*?(?:(?P<ended></(?P=tag)\s*>)|\Z)",
    re.DOTALL | re.IGNORECASE,
)


class _CodeOrCommentSpan(NamedTuple):
    """The range of lines that a piece of code or a comment covers."""

    first: int
    last: int | None
    """The number of the last line, or None if the code or comment is never closed."""


@dataclass(frozen=True)
class BlockStructure:
    """The CommonMark blocks of the first ``MAX_PARSED_LINES`` lines of ``text``. They are parsed on first use."""

    text: str

    def is_standalone_html_line(self, line: int) -> bool:
        """Return whether ``line`` is an HTML block of its own at the top level, as a comment on a separate line is."""
        return line in self._standalone_html_lines

    def starts_in_code_or_comment(self, line: int) -> bool:
        """Return whether ``line`` begins inside code or a comment."""
        return any(
            span.first < line and (span.last is None or line <= span.last) for span in self._code_and_comment_spans
        )

    def is_in_closed_code_or_comment(self, line: int) -> bool:
        """Return whether ``line`` is inside code or a comment that is closed on a later line."""
        return any(span.last is not None and span.first < line < span.last for span in self._code_and_comment_spans)

    @cached_property
    def _standalone_html_lines(self) -> frozenset[int]:
        line_ranges = (token.map for token in self._top_level_blocks if token.type == "html_block" and token.map)
        return frozenset(first for first, after in line_ranges if after == first + 1)

    @cached_property
    def _code_and_comment_spans(self) -> tuple[_CodeOrCommentSpan, ...]:
        if not _may_have_multiline_code_or_comment(self._text_within_line_limit):
            return ()
        rows = self._text_within_line_limit.split("\n")
        return tuple(span for block in self._top_level_blocks for span in _find_code_and_comment_spans(block, rows))

    @cached_property
    def _top_level_blocks(self) -> list[Token]:
        """The blocks of the top level. An extra line is appended to the text, so that an unclosed block
        extends past its end.
        """
        return [token for token in _parse_blocks(f"{self._text_within_line_limit}\n\nx") if token.level == 0]

    @cached_property
    def _text_within_line_limit(self) -> str:
        return "\n".join(normalize_newlines(self.text).split("\n")[:MAX_PARSED_LINES])


def normalize_newlines(text: str) -> str:
    """Return ``text`` with every line end replaced by a line feed."""
    return LINE_END.sub("\n", text)


def find_line_number(text: str, offset: int) -> int:
    """Return the number of the line that contains ``offset``, counted from 0."""
    return len(LINE_END.findall(text, 0, offset))


def would_last_block_absorb_appended_comment(text: str, gap: str = "") -> bool:
    """Return whether a marker appended to ``text`` after ``gap`` would become part of the last block, such as
    code or a comment.
    """
    text = normalize_newlines(text) + gap
    marker_line = text.count("\n")
    tokens = _parse_blocks(f"{text}<!-- -->\nx")[-4:]
    final_blocks = [(token.type, token.map) for token in tokens if token.level == 0 and token.map]
    return final_blocks != [
        ("html_block", [marker_line, marker_line + 1]),
        ("paragraph_open", [marker_line + 1, marker_line + 2]),
    ]


def _may_have_multiline_code_or_comment(text: str) -> bool:
    """Return whether ``text`` may have code or comments of several lines. This quick check avoids the slow
    block parser.
    """
    return bool(_FENCE.search(text)) or any("\n" in match[0] for match in _HTML_CODE_OR_COMMENT.finditer(text))


def _find_code_and_comment_spans(block: Token, rows: list[str]) -> Iterator[_CodeOrCommentSpan]:
    """Yield the line ranges of the code and the comments that begin in ``block``. ``rows`` are the lines of
    the whole text.
    """
    if block.map is None:
        return
    first, after = block.map
    if block.type == "fence":
        yield _build_code_or_comment_span(first, after - 1, rows)
    if block.type == "html_block":
        content = block.content.removesuffix("\n")
        for match in _HTML_CODE_OR_COMMENT.finditer(content):
            begin = first + content.count("\n", 0, match.start())
            end = begin + match[0].count("\n")
            if match["tag"] and not match["ended"]:
                end = _find_closing_tag_line(match["tag"], rows, after) or end
            yield _build_code_or_comment_span(begin, end, rows)


def _find_closing_tag_line(tag: str, rows: list[str], first_row: int) -> int | None:
    """Return the number of the line, from ``first_row`` on, that closes the element ``tag``, or None if it is
    not closed.

    An element can continue after an empty line, although its HTML block ends there.
    """
    below = "\n".join(rows[first_row:])
    next_tag = re.search(rf"<(/?){tag}\b", below, re.IGNORECASE)
    # if another such element begins first, this one is not closed
    return first_row + below.count("\n", 0, next_tag.start()) if next_tag and next_tag[1] else None


def _build_code_or_comment_span(first: int, end: int, rows: list[str]) -> _CodeOrCommentSpan:
    """Return the span from line ``first`` to line ``end``. It counts as unclosed if ``end`` is past the last line."""
    return _CodeOrCommentSpan(first, end if end < len(rows) else None)


def _parse_blocks(text: str) -> list[Token]:
    return _get_parser().block.parse(text, _get_parser(), {}, []) or []


@cache
def _get_parser() -> MarkdownIt:
    # Link definitions are disabled, since they end no block and are slow to parse.
    return MarkdownIt("commonmark").disable("reference")
