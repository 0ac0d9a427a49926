"""Parses GitHub Flavored Markdown into a :class:`MarkdownDocument`, within limits.

Three limits keep any text near a tenth of a second. What follows the first limit that is reached is not read
(see ``MarkdownDocument.read_to``), nor are blocks nested more than 20 deep (ten lists in lists). Half a text
is better than none, because a master issue may be long. Cutting at a line or block changes no block before
it.

https://github.github.com/gfm/
"""

import re
from copy import replace
from functools import lru_cache
from itertools import accumulate

from markdown_it import MarkdownIt
from markdown_it.common.utils import mdTrim
from markdown_it.rules_block import StateBlock, html_block, list_block, reference, table
from markdown_it.token import Token

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import LINE_END
from bot.text.markdown.document import PIECE_PLACEHOLDERS, BlockKind, MarkdownDocument, VisibleLine
from bot.text.markdown.inline import InlineKind, split_into_spans_and_links
from bot.text.markdown.lines import split_block_into_lines
from bot.text.markdown.repository_column import attach_repositories_to_cells

MAX_SOURCE_CHARS = 65_536
"""The maximum number of code points that are parsed. It is GitHub's own limit for bodies and comments."""
MAX_WEIGHTED_LINES = 2_000
"""The maximum number of lines that are parsed, weighted by their cost.

Blank lines and fenced code count ⅛. Each further list or quote marker in a line adds 1, and each ``|`` adds
¼.
"""
MAX_MARKUP_COST = 10_000
"""The maximum number of possible markup characters that are parsed. Those that are slower to parse count
several times.
"""
MAX_TABLE_CELLS = 4_096
"""The maximum size of a table, as columns times rows. A larger table is read as plain lines."""

_DETAILS_OR_QUOTE_TAG = compile_lazily(r"<(/?)(details|blockquote)(?![\w-])", re.IGNORECASE)
_HTML_LIST_START = compile_lazily(r"<[uo]l\b", re.IGNORECASE)
_HTML_LIST_END = compile_lazily(r"</[uo]l\b", re.IGNORECASE)
_FENCE = compile_lazily(r" {0,3}(`{3,}(?=[^`]*\Z)|~{3,})")
_NESTING_MARKERS = compile_lazily(r"(?:[ \t]*(?:[-+*>]|[0-9]{1,9}[.)])(?=[ \t>]))*")
_NON_TABLE_BLOCK_START = compile_lazily(r"(?:[-+*]|[0-9]{1,9}[.)]|#{1,6})[ \t]|>")
_MARKUP_CHARACTERS = "!#$%&*+-:<=>@[\\]^_`{}~"
"""The characters at which markdown-it stops reading plain words."""
_CHECKBOX = compile_lazily(r"\[[ xX]\][ \t]")
_PRECEDING_CHECKBOX = compile_lazily(r"\[[ xX]\][ \t]+\Z")
_FOOTNOTE = compile_lazily(r"\[\^[^\]\s]+\]:")
_ALERT_HEADER = compile_lazily(r" {0,3}> ?\[!(?:NOTE|TIP|IMPORTANT|WARNING|CAUTION)\]\s*", re.IGNORECASE)
_QUOTE_ATTRIBUTION = compile_lazily(r"Originally posted by|(?:wrote|a écrit) ?:|^[> ]{0,4}(?:—|--) ?@", re.MULTILINE)
"""Matches words that attribute a quote to somebody. The first form is what GitHub adds when it turns a
comment into an issue.
"""
_MIN_CHARS_FOR_REDUCED_PARSER = 4_096
"""The length of text from which a parser with fewer rules saves more time than it takes to build."""
_PATTERN_BY_BLOCK_RULE = {
    "table": re.compile(r"\|"),
    "fence": re.compile(r"```|~~~"),
    "blockquote": re.compile(r">"),
    "hr": re.compile(r"[-*_][ \t]*[-*_][ \t]*[-*_]"),
    "reference": re.compile(r"\]:"),
    "html_block": re.compile(r"<"),
    "heading": re.compile(r"#(?!\S)"),
    "lheading": re.compile(r"[-=][ \t]*$", re.MULTILINE),
}
"""For each rule of markdown-it, a pattern that every block of that kind contains."""
_BLOCK_KIND_BY_TOKEN = {"heading_open": BlockKind.HEADING, "th_open": BlockKind.CELL, "td_open": BlockKind.CELL}


def parse_markdown(source: str) -> MarkdownDocument:
    """Parse a Markdown text into its visible lines. It never raises, and takes bounded time for any text."""
    reader = _DocumentParser(source)
    reader.run()
    lines = tuple(attach_repositories_to_cells(reader.lines, source))
    return MarkdownDocument(source, lines, reader.read_to, tuple(reader.notes))


class _DocumentParser:
    """Collects the visible lines of one text in a single pass over its blocks."""

    def __init__(self, source: str) -> None:
        self.source = source
        self.lines: list[VisibleLine] = []
        self.notes: list[VisibleLine] = []
        self.has_seen_quote = False
        """Whether the text has had a top-level quote, other than an alert, so far."""
        self.is_in_note = False
        """Whether the quote that is open is a note."""
        self.row_starts, self.rows, self.read_to = _split_source_lines_within_limits(source)
        self.parser_row_starts = [0, *accumulate(len(row) + 1 for row in self.rows)]
        """The offset of each row in the text that markdown-it gets, which has one character for each line end."""
        self.markup_cost = 0
        self.list_depth = 0
        self.quote_depth = 0
        self.html_depths = {"details": 0, "blockquote": 0}
        """The number of ``<details>`` and of ``<blockquote>`` elements that are open."""
        self.env: dict[str, object] = {}
        self.last_cell_row = 0
        """The row of the last table cell."""
        self.last_cell_end = 0
        """The column at which the last table cell ended."""

    def run(self) -> None:
        """Parse the text into ``lines`` and ``notes``, until it ends or a limit is reached."""
        text = "\n".join(self.rows)
        table_row_starts: dict[int, int] = {}
        self.env |= {"blank": _map_rows_to_next_blank_row(self.rows), "begins": table_row_starts}
        parser = _get_parser(_find_parser_rules_that_cannot_match(text))
        tokens = parser.block.parse(text, parser, self.env, []) or []
        previous = Token("", "", 0)
        for token in tokens:
            if (
                token.type == "inline"
                and token.map
                and not self._add_lines_of_paragraph_heading_or_cell(token, previous, table_row_starts)
            ):
                self.read_to = self.row_starts[token.map[0]]
                return
            self._track_nesting(token)
            previous = token

    def _track_nesting(self, token: Token) -> None:
        """Update the depths of lists, quotes and HTML elements for ``token``. If it is an HTML block, also
        read its words.
        """
        if token.type in ("list_item_open", "list_item_close"):
            self.list_depth += token.nesting
        elif token.type in ("blockquote_open", "blockquote_close"):
            if not self.quote_depth and token.map:
                self.is_in_note = self._is_alert_or_opening_quote(token.map[0])
            self.quote_depth += token.nesting
        elif token.type == "html_block" and not token.content.lstrip().startswith("<!"):
            self._add_lines_of_html_block(token)
            self._track_details_and_blockquote_depths(token.content)

    def _is_alert_or_opening_quote(self, row: int) -> bool:
        """Return whether the quote at ``row`` is a note: an alert, or a quote that begins the text and is not
        attributed to anybody.
        """
        if self.list_depth or _ALERT_HEADER.fullmatch(self.rows[row]):
            return not self.list_depth
        begins_text = not self.lines and not self.has_seen_quote
        self.has_seen_quote = True
        return begins_text and not _QUOTE_ATTRIBUTION.search(self.source, 0, MAX_SOURCE_CHARS)

    def _track_details_and_blockquote_depths(self, html: str) -> None:
        """Count the ``<details>`` and ``<blockquote>`` elements that ``html`` opens and closes."""
        for tag in _DETAILS_OR_QUOTE_TAG.finditer(html):
            name = tag[2].lower()
            self.html_depths[name] = max(0, self.html_depths[name] + (-1 if tag[1] else 1))

    def _add_lines_of_paragraph_heading_or_cell(
        self, token: Token, opening_token: Token, table_row_starts: dict[int, int]
    ) -> bool:
        """Add the lines of one paragraph, heading or cell. Return False if that would exceed ``MAX_MARKUP_COST``."""
        content = mdTrim(token.content)
        self.markup_cost += _estimate_markup_parsing_cost(content)
        if self.markup_cost > MAX_MARKUP_COST:
            return False
        if self.quote_depth > self.is_in_note or not content or token.map is None:
            return True
        block = _BLOCK_KIND_BY_TOKEN.get(opening_token.type, BlockKind.PARAGRAPH)
        row, end = token.map
        if block is BlockKind.CELL:
            content = content.replace("|", "\\|")
            starts = [self._find_source_offset_of_next_cell(content, row, table_row_starts)]
        else:
            content_rows = content.split("\n")
            # Rows of blanks such as U+00A0 are stripped from both ends, so count from the last words
            while not mdTrim(self.rows[end - 1]):
                end -= 1
            row = end - len(content_rows)
            starts = [
                self.row_starts[row + index]
                + _find_column_where_content_starts(self.rows[row + index], content_row, block)
                for index, content_row in enumerate(content_rows)
            ]
        spans, anchors = split_into_spans_and_links(content, self.env)
        tags = [content[span.start : span.end] for span in spans if span.kind is InlineKind.TAG]
        if not self.html_depths["blockquote"]:
            depth = self.list_depth + self.html_depths["details"] + bool(_FOOTNOTE.match(content))
            lines = self.notes if self.quote_depth else self.lines
            block_lines = split_block_into_lines(content, starts, (block, depth), spans, anchors)
            if self.html_depths["details"]:
                block_lines = [replace(line, folded=True) for line in block_lines]
            lines += block_lines
        if not self.quote_depth:
            for tag in tags:
                self._track_details_and_blockquote_depths(tag)
        return True

    def _add_lines_of_html_block(self, token: Token) -> None:
        """Add the words between the tags of an HTML block as lines. HTML lists make lines deeper, as Markdown
        lists do.
        """
        content = token.content.rstrip("\n")
        self.markup_cost += _estimate_markup_parsing_cost(content)
        if (
            self.markup_cost > MAX_MARKUP_COST
            or self.quote_depth
            or self.html_depths["blockquote"]
            or token.map is None
        ):
            return
        rows = content.split("\n")
        starts = [
            self.row_starts[token.map[0] + index]
            + _find_column_where_content_starts(self.rows[token.map[0] + index], row, BlockKind.HTML)
            for index, row in enumerate(rows)
        ]
        spans, anchors = split_into_spans_and_links(content, self.env)
        depth = self.list_depth + self.html_depths["details"]
        details_depth = self.html_depths["details"]
        for line in split_block_into_lines(content, starts, (BlockKind.HTML, depth), spans, anchors):
            raw_text = self.source[line.start : line.end].lower()
            details_depth += raw_text.count("<details")
            is_in_details = details_depth > 0
            details_depth = details_depth - raw_text.count("</details")
            if not line.text.strip(PIECE_PLACEHOLDERS[InlineKind.TAG] + " "):
                continue
            preceding_html = self.source[starts[0] : line.start]
            open_lists = len(_HTML_LIST_START.findall(preceding_html)) - len(_HTML_LIST_END.findall(preceding_html))
            self.lines.append(replace(line, depth=depth + max(0, open_lists), folded=is_in_details))

    def _find_source_offset_of_next_cell(self, content: str, row: int, table_row_starts: dict[int, int]) -> int:
        """Return the offset in the source of the next cell of ``row``. Only spaces and bars separate it from
        the previous cell.
        """
        if row != self.last_cell_row:
            self.last_cell_row = row
            self.last_cell_end = table_row_starts[row] - self.parser_row_starts[row]
        column = self.rows[row].index(content, self.last_cell_end)
        self.last_cell_end = column + len(content)
        return self.row_starts[row] + column


def _split_source_lines_within_limits(source: str) -> tuple[list[int], list[str], int]:
    """Split ``source`` into lines within the limits. Return their starts, their texts, and the offset at
    which reading stops.
    """
    starts: list[int] = []
    rows: list[str] = []
    position = 0
    total_cost = 0.0
    fits_length_limit = len(source) <= MAX_SOURCE_CHARS
    open_fence = ""
    while position < len(source):
        line_end = LINE_END.search(source, position, MAX_SOURCE_CHARS + 2)
        stop, next_start = line_end.span() if line_end else (len(source), len(source))
        row = source[position:stop].replace("\x00", "\ufffd")
        total_cost += 1 / 8 if open_fence else _estimate_row_parsing_cost(row)
        fence_match = _FENCE.match(row)
        if fence_match and not open_fence:
            open_fence = fence_match[1]
        elif fence_match and fence_match[1].startswith(open_fence) and not row[fence_match.end() :].strip():
            open_fence = ""
        if total_cost > MAX_WEIGHTED_LINES or (not fits_length_limit and next_start > MAX_SOURCE_CHARS):
            return starts, rows, position
        starts.append(position)
        rows.append(row)
        position = next_start
    return starts, rows, len(source)


def _map_rows_to_next_blank_row(rows: list[str]) -> list[int]:
    """Return, for each row, the index of the first blank row at or after it."""
    next_blank = [len(rows)] * (len(rows) + 1)
    for row in range(len(rows) - 1, -1, -1):
        next_blank[row] = next_blank[row + 1] if rows[row].strip() else row
    return next_blank


def _find_column_where_content_starts(row: str, tail: str, block: BlockKind) -> int:
    """Return the column of ``row`` at which ``tail`` begins.

    ``tail`` is the end of the row, apart from white space and the closing ``#`` signs of a heading.
    """
    body = tail.strip()
    row = row.rstrip()
    without_hashes = row.rstrip("#")
    if (
        block is BlockKind.HEADING
        and without_hashes != without_hashes.rstrip()
        and without_hashes.rstrip().endswith(body)
    ):
        row = without_hashes.rstrip()
    return len(row) - len(body) - (len(tail) - len(tail.lstrip()))


def _estimate_row_parsing_cost(row: str) -> float:
    """Return how much ``row`` counts towards :data:`MAX_WEIGHTED_LINES`."""
    if not row or row.isspace():
        return 1 / 8
    nesting = _NESTING_MARKERS.match(row)
    return max(1, len(nesting[0].split()) if nesting else 0) + row.count("|") / 4


def _estimate_markup_parsing_cost(content: str) -> int:
    """Return how much ``content`` counts towards :data:`MAX_MARKUP_COST`."""
    slow_character_count = sum(map(content.count, ("[", "<", "![")))
    return sum(map(content.count, _MARKUP_CHARACTERS)) + content.count("#") + 4 * slow_character_count


def _find_parser_rules_that_cannot_match(text: str) -> tuple[str, ...]:
    """Return the block rules that can match nowhere in a long text. markdown-it would try each of them
    several times per line.
    """
    if len(text) < _MIN_CHARS_FOR_REDUCED_PARSER:
        return ()
    return tuple(rule for rule, pattern in _PATTERN_BY_BLOCK_RULE.items() if not pattern.search(text))


@lru_cache(maxsize=8)
def _get_parser(disabled_rules: tuple[str, ...]) -> MarkdownIt:
    parser = MarkdownIt("commonmark")
    parser.block.ruler.enable(["table"])
    parser.block.ruler.at("table", _parse_table, {"alt": ["paragraph", "reference"]})
    parser.block.ruler.at("reference", _parse_link_definition)
    parser.block.ruler.at("html_block", _parse_html_block, {"alt": ["paragraph", "reference", "blockquote"]})
    parser.block.ruler.at("list", _parse_list, {"alt": ["paragraph", "reference", "blockquote"]})
    parser.block.ruler.before("table", "task", _parse_task)
    parser.block.ruler.disable(disabled_rules)
    return parser


def _parse_task(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Skip the checkbox that begins a list item, and parse the item's blocks from there, as GitHub does.

    markdown-it's own option ``tasklists`` sees a checkbox only in a paragraph, and so none before a table.
    """
    item = state.tokens[-1] if state.tokens else None
    if item is None or item.type != "list_item_open" or item.meta.get("is_task"):
        return False
    checkbox = _CHECKBOX.match(state.src, state.bMarks[start] + state.tShift[start], state.eMarks[start])
    if checkbox is None or item.map is None or item.map[0] != start or state.is_code_block(start):
        return False
    item.meta["is_task"] = True
    line_start, indent = state.bMarks[start], state.tShift[start]
    state.bMarks[start], state.tShift[start] = checkbox.end(), 0
    state.md.block.tokenize(state, start, end)
    state.bMarks[start], state.tShift[start] = line_start, indent
    return True


def _parse_table(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Run markdown-it's rule for tables, unless the table is too large, and record where each of its rows begins.

    Unlike GitHub, markdown-it checks for tables before lists and quotes, so it would take ``- a | b`` for a
    row and not for a list item. This function rejects such lines.
    """
    position = state.bMarks[start] + state.tShift[start]
    if _NON_TABLE_BLOCK_START.match(state.src, position) or not table(state, start, end, True):
        return False
    columns = state.src.count("|", state.bMarks[start + 1], state.eMarks[start + 1]) + 1
    if columns * (state.env["blank"][start] - start) > MAX_TABLE_CELLS:
        return False
    if silent or not table(state, start, end, False):
        return silent
    for row in range(start, state.line):
        state.env["begins"][row] = state.bMarks[row] + state.tShift[row]
    return True


def _parse_link_definition(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Run markdown-it's rule for link definitions, except on ``[^1]: words``, which is a footnote on GitHub."""
    position = state.bMarks[start] + state.tShift[start]
    return not state.src.startswith("[^", position) and reference(state, start, end, silent)


def _parse_list(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Run markdown-it's rule for lists, except inside ``- [ ] 1. words``, where the number belongs to the task."""
    position = state.bMarks[start] + state.tShift[start]
    if state.src[position : position + 1].isdecimal() and _PRECEDING_CHECKBOX.search(
        state.src, max(0, position - 9), position
    ):
        return False
    return list_block(state, start, end, silent)


def _parse_html_block(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Run markdown-it's rule for HTML blocks, except inside ``- [ ] <!-- id -->words``, whose checkbox and
    words GitHub shows.
    """
    position = state.bMarks[start] + state.tShift[start]
    has_comment = state.src.startswith("<!--", position) and "-->" in state.src[position : state.eMarks[start]]
    if has_comment and _PRECEDING_CHECKBOX.search(state.src, max(0, position - 9), position):
        return False
    return html_block(state, start, end, silent)
