"""Parses GitHub Flavored Markdown into a :class:`Document`, within limits.

Three limits keep any text near a tenth of a second. What follows the first limit that is reached is not read (see
``Document.read_to``), nor are blocks nested more than 20 deep (ten lists in lists). Half a text is better than none,
because a master issue may be long. Cutting at a line or block changes no block before it.

https://github.github.com/gfm/
"""

import re
from dataclasses import replace
from functools import lru_cache
from itertools import accumulate

from markdown_it import MarkdownIt
from markdown_it.common.utils import mdTrim
from markdown_it.rules_block import StateBlock, html_block, list_block, reference, table
from markdown_it.token import Token

from bot.text.markdown.document import SIGNS, Block, Document, Line
from bot.text.markdown.inline import Kind, scan
from bot.text.markdown.lines import cut
from bot.text.markdown.repository_column import add_repositories

LENGTH_LIMIT = 65_536
"""Code points: GitHub's own limit for bodies and comments."""
LINE_LIMIT = 2_000
"""The most lines. Blank ones and fenced code count ⅛; each further list or quote mark adds 1, each bar ¼."""
EFFORT_LIMIT = 10_000
"""The most characters that may be markup; the slower ones count several times."""
CELL_LIMIT = 4_096
"""Columns times rows of a table; a larger one is read as plain lines."""

_EOL = re.compile(r"\r\n|\n|\r")
_FOLD = re.compile(r"<(/?)(details|blockquote)(?![\w-])", re.IGNORECASE)
_LIST = re.compile(r"<[uo]l\b", re.IGNORECASE)
_LIST_END = re.compile(r"</[uo]l\b", re.IGNORECASE)
_FENCE = re.compile(r" {0,3}(`{3,}(?=[^`]*\Z)|~{3,})")
_NESTING = re.compile(r"(?:[ \t]*(?:[-+*>]|[0-9]{1,9}[.)])(?=[ \t>]))*")
_OTHER_BLOCK = re.compile(r"(?:[-+*]|[0-9]{1,9}[.)]|#{1,6})[ \t]|>")
_SIGNS = "!#$%&*+-:<=>@[\\]^_`{}~"
"""Characters at which markdown-it stops reading plain words."""
_BOX_BEFORE = re.compile(r"\[[ xX]\][ \t]+\Z")
_FOOTNOTE = re.compile(r"\[\^[^\]\s]+\]:")
_ALERT = re.compile(r" {0,3}> ?\[!(?:NOTE|TIP|IMPORTANT|WARNING|CAUTION)\]\s*", re.IGNORECASE)
_CREDITED = re.compile(
    r"Originally posted by|(?:wrote|a écrit) ?:|^[> ]{0,4}(?:—|--) ?@", re.MULTILINE
)
"""Credits for a quote. The first is what GitHub adds when it makes an issue of a comment."""
_LONG = 4_096
"""From this length on, a parser with fewer rules saves more time than it takes to build."""
_NEEDED_SIGNS = {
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
_BLOCK_OF = {"heading_open": Block.HEADING, "th_open": Block.CELL, "td_open": Block.CELL}


def read(source: str) -> Document:
    """Parse a text. Never raises, and takes bounded time for any text."""
    reader = _Reader(source)
    reader.run()
    lines = tuple(add_repositories(reader.lines, source))
    return Document(source, lines, reader.read_to, tuple(reader.notes))


class _Reader:
    """One pass over the blocks of one text."""

    def __init__(self, source: str) -> None:
        self.source = source
        self.lines: list[Line] = []
        self.notes: list[Line] = []
        self.quoted = False
        """Whether the text has had a top-level quote, other than an alert, so far."""
        self.noting = False
        """Whether the quote that is open is a note."""
        self.starts, self.rows, self.read_to = _rows(source)
        self.flat = [0, *accumulate(len(row) + 1 for row in self.rows)]
        """Where each row begins in the text that markdown-it gets, which has one character for each line end."""
        self.effort = 0
        self.items = 0
        self.quotes = 0
        self.folds = {"details": 0, "blockquote": 0}
        self.env: dict[str, object] = {}
        self.row = 0
        """The row of the last table cell."""
        self.column = 0
        """The column at which the last table cell ended."""

    def run(self) -> None:
        text = "\n".join(self.rows)
        begins: dict[int, int] = {}
        self.env |= {"blank": _next_blank(self.rows), "begins": begins}
        parser = _parser(_unused(text))
        tokens = parser.block.parse(text, parser, self.env, []) or []
        previous = Token("", "", 0)
        for token in tokens:
            if token.type == "inline" and token.map and not self._take(token, previous, begins):
                self.read_to = self.starts[token.map[0]]
                return
            self._descend(token)
            previous = token

    def _descend(self, token: Token) -> None:
        if token.type in ("list_item_open", "list_item_close"):
            self.items += token.nesting
        elif token.type in ("blockquote_open", "blockquote_close"):
            if not self.quotes and token.map:
                self.noting = self._is_note(token.map[0])
            self.quotes += token.nesting
        elif token.type == "html_block" and not token.content.lstrip().startswith("<!"):
            self._take_html(token)
            self._fold(token.content)

    def _is_note(self, row: int) -> bool:
        """Whether the quote at ``row`` is an alert, or begins the text and is not credited to somebody else."""
        if self.items or _ALERT.fullmatch(self.rows[row]):
            return not self.items
        first = not self.lines and not self.quoted
        self.quoted = True
        return first and not _CREDITED.search(self.source, 0, LENGTH_LIMIT)

    def _fold(self, html: str) -> None:
        for tag in _FOLD.finditer(html):
            name = tag[2].lower()
            self.folds[name] = max(0, self.folds[name] + (-1 if tag[1] else 1))

    def _take(self, token: Token, opener: Token, begins: dict[int, int]) -> bool:
        """Read one block; False if that would exceed the effort limit."""
        content = token.content
        self.effort += _effort(content)
        if self.effort > EFFORT_LIMIT:
            return False
        if self.quotes > self.noting or not content or token.map is None:
            return True
        block = _BLOCK_OF.get(opener.type, Block.PARAGRAPH)
        row, end = token.map
        if block is Block.CELL:
            content = content.replace("|", "\\|")
            starts = [self._cell(content, row, begins)]
        else:
            tails = content.split("\n")
            # markdown-it strips rows of blanks such as U+00A0 from both ends, so count from the last words
            while not mdTrim(self.rows[end - 1]):
                end -= 1
            row = end - len(tails)
            starts = [
                self.starts[row + nth] + _column(self.rows[row + nth], tail, block)
                for nth, tail in enumerate(tails)
            ]
        marks, anchors = scan(content, self.env)
        tags = [content[mark.start : mark.end] for mark in marks if mark.kind is Kind.TAG]
        if not self.folds["blockquote"]:
            depth = self.items + self.folds["details"] + bool(_FOOTNOTE.match(content))
            lines = self.notes if self.quotes else self.lines
            found = cut(content, starts, (block, depth), marks, anchors)
            if self.folds["details"]:
                found = [replace(line, folded=True) for line in found]
            lines += found
        if not self.quotes:
            for tag in tags:
                self._fold(tag)
        return True

    def _take_html(self, token: Token) -> None:
        """Read the words between the tags of an HTML block. HTML lists make lines deeper, as Markdown lists do."""
        content = token.content.rstrip("\n")
        self.effort += _effort(content)
        if (
            self.effort > EFFORT_LIMIT
            or self.quotes
            or self.folds["blockquote"]
            or token.map is None
        ):
            return
        rows = content.split("\n")
        starts = [
            self.starts[token.map[0] + nth]
            + _column(self.rows[token.map[0] + nth], row, Block.HTML)
            for nth, row in enumerate(rows)
        ]
        marks, anchors = scan(content, self.env)
        depth = self.items + self.folds["details"]
        opened = self.folds["details"]
        for line in cut(content, starts, (Block.HTML, depth), marks, anchors):
            written = self.source[line.start : line.end].lower()
            opened += written.count("<details")
            folded = opened > 0
            opened = opened - written.count("</details")
            if not line.text.strip(SIGNS[Kind.TAG] + " "):
                continue
            above = self.source[starts[0] : line.start]
            lists = len(_LIST.findall(above)) - len(_LIST_END.findall(above))
            self.lines.append(replace(line, depth=depth + max(0, lists), folded=folded))

    def _cell(self, content: str, row: int, begins: dict[int, int]) -> int:
        """The offset of a cell: only blanks and bars are between it and the cell before."""
        if row != self.row:
            self.row = row
            self.column = begins[row] - self.flat[row]
        at = self.rows[row].index(content, self.column)
        self.column = at + len(content)
        return self.starts[row] + at


def _rows(source: str) -> tuple[list[int], list[str], int]:
    """(start, text) of each line within the bounds, and the offset where reading stops."""
    starts: list[int] = []
    rows: list[str] = []
    at = 0
    filled = 0.0
    whole = len(source) <= LENGTH_LIMIT
    fence = ""
    while at < len(source):
        end = _EOL.search(source, at, LENGTH_LIMIT + 2)
        stop, following = end.span() if end else (len(source), len(source))
        row = source[at:stop].replace("\x00", "\ufffd")
        filled += 1 / 8 if fence else _cost(row)
        mark = _FENCE.match(row)
        if mark and not fence:
            fence = mark[1]
        elif mark and mark[1].startswith(fence) and not row[mark.end() :].strip():
            fence = ""
        if filled > LINE_LIMIT or (not whole and following > LENGTH_LIMIT):
            return starts, rows, at
        starts.append(at)
        rows.append(row)
        at = following
    return starts, rows, len(source)


def _next_blank(rows: list[str]) -> list[int]:
    """For each row, the index of the next blank row."""
    following = [len(rows)] * (len(rows) + 1)
    for row in range(len(rows) - 1, -1, -1):
        following[row] = following[row + 1] if rows[row].strip() else row
    return following


def _column(row: str, tail: str, block: Block) -> int:
    """Column of the first character of ``tail``, which ends ``row`` except for blanks and a heading's closing signs."""
    body = tail.strip()
    row = row.rstrip()
    closed = row.rstrip("#")
    if block is Block.HEADING and closed != closed.rstrip() and closed.rstrip().endswith(body):
        row = closed.rstrip()
    return len(row) - len(body) - (len(tail) - len(tail.lstrip()))


def _cost(row: str) -> float:
    """The cost of ``row`` against :data:`LINE_LIMIT`."""
    if not row or row.isspace():
        return 1 / 8
    nesting = _NESTING.match(row)
    return max(1, len(nesting[0].split()) if nesting else 0) + row.count("|") / 4


def _effort(content: str) -> int:
    dear = sum(map(content.count, ("[", "<", "![")))
    return sum(map(content.count, _SIGNS)) + content.count("#") + 4 * dear


def _unused(text: str) -> tuple[str, ...]:
    """The rules that match nowhere in a long text. markdown-it would try each of them several times a line."""
    if len(text) < _LONG:
        return ()
    return tuple(rule for rule, sign in _NEEDED_SIGNS.items() if not sign.search(text))


@lru_cache(maxsize=8)
def _parser(unused: tuple[str, ...]) -> MarkdownIt:
    parser = MarkdownIt("commonmark", {"tasklists": True})
    parser.block.ruler.enable(["table"])
    parser.block.ruler.at("table", _table, {"alt": ["paragraph", "reference"]})
    parser.block.ruler.at("reference", _reference)
    parser.block.ruler.at(
        "html_block", _read_html_block, {"alt": ["paragraph", "reference", "blockquote"]}
    )
    parser.block.ruler.at("list", _read_list, {"alt": ["paragraph", "reference", "blockquote"]})
    parser.block.ruler.disable(unused)
    return parser


def _table(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """markdown-it's rule for tables, except for too large ones; it also notes where each row begins.

    Unlike GitHub, markdown-it checks for tables before lists and quotes: ``- a | b`` would be a row, not an item.
    """
    at = state.bMarks[start] + state.tShift[start]
    if _OTHER_BLOCK.match(state.src, at) or not table(state, start, end, True):
        return False
    columns = state.src.count("|", state.bMarks[start + 1], state.eMarks[start + 1]) + 1
    if columns * (state.env["blank"][start] - start) > CELL_LIMIT:
        return False
    if silent or not table(state, start, end, False):
        return silent
    for row in range(start, state.line):
        state.env["begins"][row] = state.bMarks[row] + state.tShift[row]
    return True


def _reference(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """``[^1]: words`` is a footnote on GitHub, not the definition of a link."""
    at = state.bMarks[start] + state.tShift[start]
    return not state.src.startswith("[^", at) and reference(state, start, end, silent)


def _read_list(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """markdown-it's rule for lists, except in ``- [ ] 1. words``, where the number belongs to the task."""
    at = state.bMarks[start] + state.tShift[start]
    if state.src[at : at + 1].isdecimal() and _BOX_BEFORE.search(state.src, max(0, at - 9), at):
        return False
    return list_block(state, start, end, silent)


def _read_html_block(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """markdown-it's rule for HTML, except in ``- [ ] <!-- id -->words``, whose box and words GitHub shows."""
    at = state.bMarks[start] + state.tShift[start]
    has_comment = state.src.startswith("<!--", at) and "-->" in state.src[at : state.eMarks[start]]
    if has_comment and _BOX_BEFORE.search(state.src, max(0, at - 9), at):
        return False
    return html_block(state, start, end, silent)
