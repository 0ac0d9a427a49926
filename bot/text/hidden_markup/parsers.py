"""Adapts markdown-it to the places where GitHub's parser reads a text otherwise, and so hides other parts of it."""

from dataclasses import dataclass
from functools import cache
from types import SimpleNamespace

from markdown_it import MarkdownIt, helpers
from markdown_it.common.utils import normalizeReference, unescapeAll
from markdown_it.rules_block import StateBlock, lheading, paragraph, reference, table

from bot.text.lazy_pattern import compile_lazily

MAX_NESTING = 50
"""markdown-it reads no blocks or brackets that are nested more deeply."""
_MAX_NESTED_PARENTHESES = 32
_DESTINATION_SIGN = compile_lazily(r"\\[()\\]|[() \t\n]")
_CHECKBOX = compile_lazily(r"\[[ xX]\][ \t]+")
_ONE_COLUMN_DELIMITER = compile_lazily(r"(?=.*[:|])(?:\|[ \t]*)?:?-+:?[ \t]*(?:\|[ \t]*)?")
_FOOTNOTE_MARK = compile_lazily(r"\[\^([^\]\s]+)\]:[ \t]*")
_FOOTNOTE_INDENT = 4


class GitHubMarkdown(MarkdownIt):
    """A parser that, like GitHub's, takes any address for a link, and leaves it as it is written."""

    def __init__(self) -> None:
        super().__init__("commonmark", {"maxNesting": MAX_NESTING})
        self.helpers = SimpleNamespace(**vars(helpers) | {"parseLinkDestination": _parse_destination})  # type: ignore[assignment]

    def validateLink(self, url: str) -> bool:  # noqa: N802
        return True

    def normalizeLink(self, url: str) -> str:  # noqa: N802
        return url


@dataclass(frozen=True, slots=True)
class _Destination:
    """The address of a link, with the fields that markdown-it's rules read."""

    ok: bool
    pos: int
    str: str


def _parse_destination(text: str, start: int, limit: int) -> object:
    """Read the address of a link. Unlike markdown-it, GitHub allows parentheses that are never closed."""
    if text.startswith("<", start):
        return helpers.parseLinkDestination(text, start, limit)
    depth = 0
    end = limit
    for sign in _DESTINATION_SIGN.finditer(text, start, limit):
        depth += {"(": 1, ")": -1}.get(sign[0], 0)
        if sign[0].isspace() or not 0 <= depth <= _MAX_NESTED_PARENTHESES:
            end = sign.start()
            break
    return _Destination(end > start and depth <= _MAX_NESTED_PARENTHESES, end, unescapeAll(text[start:end]))


@cache
def get_block_parser() -> MarkdownIt:
    """Return the parser of blocks. It leaves their content as it is, and gives a table's row its offset in ``meta``."""
    parser = GitHubMarkdown().disable(["inline", "reference"])
    ruler = parser.block.ruler
    ruler.before("fence", "footnote", _parse_footnote, {"alt": ["paragraph", "reference", "blockquote"]})
    # On GitHub, only what would be a paragraph can become these.
    ruler.before("lheading", "late_table", _parse_table, {"alt": ["paragraph", "reference"]})
    ruler.before("lheading", "bare_table", _skip_table_without_bars, {"alt": ["paragraph", "reference"]})
    ruler.before("lheading", "late_reference", _parse_link_definitions)
    return parser


def _parse_table(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    first_token = len(state.tokens)
    if not table(state, start, end, silent):
        return False
    for token in state.tokens[first_token:]:
        if token.type == "tr_open" and token.map:
            token.meta["start"] = state.bMarks[token.map[0]] + state.tShift[token.map[0]]
    return True


def _skip_table_without_bars(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Skip a table whose header has no bar, so that it is hidden. markdown-it would keep its surplus cells as text."""
    row = start + 1
    if row >= end or state.is_code_block(row) or state.sCount[row] < state.blkIndent:
        return False
    if not _ONE_COLUMN_DELIMITER.fullmatch(state.src, state.bMarks[row] + state.tShift[row], state.eMarks[row]):
        return False
    if not silent:
        state.line = row + 1
        while _continues_block(state, end, "blockquote"):
            state.line += 1
    return True


def _parse_link_definitions(state: StateBlock, start: int, end: int, _: bool) -> bool:
    """Parse link definitions. To GitHub they begin a paragraph, so that no line right after them is code."""
    if not _parse_link_definition(state, start, end):
        return False
    while _continues_block(state, end, "paragraph"):
        line = state.line
        indent, state.sCount[line] = state.sCount[line], state.blkIndent
        is_definition = _parse_link_definition(state, line, end)
        if not (is_definition or lheading(state, line, end, False)):
            paragraph(state, line, end, False)
        state.sCount[line] = indent
        if not is_definition:
            break
    return True


def _parse_link_definition(state: StateBlock, start: int, end: int) -> bool:
    """Parse one link definition, also after the checkbox of a task."""
    indent = state.tShift[start]
    if checkbox := _CHECKBOX.match(state.src, state.bMarks[start] + indent, state.eMarks[start]):
        if checkbox.end() == state.eMarks[start]:
            state.line = start + 1
            return True
        state.tShift[start] += len(checkbox[0])
    is_definition = reference(state, start, end, False)
    state.tShift[start] = indent
    return is_definition


def _continues_block(state: StateBlock, end: int, block: str) -> bool:
    """Return whether the parser's next line has words, and begins nothing that ends a ``block`` of that name."""
    if state.line >= end or state.isEmpty(state.line):
        return False
    parent, state.parentType = state.parentType, block
    is_ended = any(rule(state, state.line, end, True) for rule in state.md.block.ruler.getRules(block))
    state.parentType = parent
    return not is_ended


def _parse_footnote(state: StateBlock, start: int, end: int, silent: bool) -> bool:
    """Parse ``[^label]: words`` with the indented blocks after it. Its token has the label and the mark's offsets."""
    mark = _FOOTNOTE_MARK.match(state.src, state.bMarks[start] + state.tShift[start], state.eMarks[start])
    if mark is None or state.is_code_block(start):
        return False
    if silent:
        return True
    token = state.push("footnote_open", "", 1)
    token.meta = {"label": normalizeReference(mark[1]), "mark": range(mark.start(), mark.end(1) + 1)}
    before = state.bMarks[start], state.tShift[start], state.sCount[start], state.blkIndent
    state.blkIndent += _FOOTNOTE_INDENT
    state.bMarks[start], state.tShift[start], state.sCount[start] = mark.end(), 0, state.blkIndent
    state.md.block.tokenize(state, start, end)
    state.bMarks[start], state.tShift[start], state.sCount[start], state.blkIndent = before
    token.map = [start, state.line]
    state.push("footnote_close", "", -1)
    return True
