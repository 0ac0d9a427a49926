"""Parses Markdown to tell its prose from code, comments and formulas, for all checks of files.

The parser may hang on a hostile file, so call this module in a process that has limits.
"""

import re
from collections.abc import Iterator
from functools import cache

from markdown_it import MarkdownIt
from markdown_it.token import Token

MARK = "ecos-link-"
"""With a number, it stands for a link. The parser knows no lines inside of a paragraph, so each place gets its own."""
FILE_SIGN = "-ecos-file"
"""Follows the number of a mark that stands for an ordinary link to a file. No one-dollar formula has such a link."""
_NUMBERED_MARK = re.compile(rf"{MARK}(\d{{1,9}})(?:{FILE_SIGN})?")
_SHOWN_MARK = re.compile(rf"\[\[{_NUMBERED_MARK.pattern} ")
"""A mark in a wiki link. An address gets that form once the parser has read it as one."""
_MAX_NESTING = 100
"""Each level of a list counts twice, and the parser skips what lies deeper."""
_OTHER = "\ufffc"
"""Stands for what is neither text nor a link."""
_END_OF_BLOCK = "\n\0\n"
_HIDDEN_HTML = re.compile(r"<!--.*?(?:-->|\Z)|<(script|style|textarea)\b.*?(?:</\1|\Z)", re.DOTALL | re.IGNORECASE)
_HTML_TAG = re.compile(r"<[a-zA-Z][^<>]*>")
_HTML_ADDRESS = re.compile(r"""\s(?:href|src)=\s*["']?([^\s"'>]+)""", re.IGNORECASE)
_COMMENT_OR_FORMULA = re.compile(
    rf"""(%%|\$\$) [^\0]*? \1 | ^(%%|\$\$) (?:(?!\2).)* \2$
    | (?<!\$) \$ (?![^$\n]*{FILE_SIGN}) [^\s$][^$\n]* (?<!\s) \$ (?![\w$])""",
    re.VERBOSE | re.DOTALL | re.MULTILINE,
)
"""The parser knows neither. To reach beyond its paragraph, one must begin a line, and end one."""
_OUTLINE_ITEM = re.compile(r"\t+[-*+] ")


@cache
def _build_parser() -> MarkdownIt:
    return MarkdownIt("commonmark", {"maxNesting": _MAX_NESTING}).enable("table").disable("inline")


def list_fenced_lines(text: str) -> list[range]:
    """Return the lines of each code block that has both of its fences, counted from 0."""
    fences = ((range(*block.map), block) for block in _build_parser().parse(text) if block.map and block.markup)
    return [lines for lines, block in fences if block.type == "fence" and block.content.count("\n") == len(lines) - 2]


def find_shown_marks(text: str) -> set[int]:
    """Return the numbers of the marks that a reader of ``text`` gets in a wiki link, or as an address."""
    prose = _END_OF_BLOCK.join(_iter_prose(text, {}))
    return {int(number) for number in _SHOWN_MARK.findall(_COMMENT_OR_FORMULA.sub("", prose))}


def _iter_prose(text: str, definitions: dict[str, object]) -> Iterator[str]:
    """Yield the text and the addresses of each block that has a mark, or may begin or end a comment or formula."""
    parser = _build_parser()
    blocks = parser.parse(text, definitions)
    signs = (MARK, "%%", "$$", *(["["] if MARK in repr(definitions) else []))
    lines = text.split("\n")
    for block in blocks:
        if block.type == "html_block":
            yield _format_html_addresses(block.content)
        elif block.type == "code_block" and block.map and _OUTLINE_ITEM.match(lines[block.map[0]]):
            # Tools for outlines indent a list below a heading in this way.
            yield from _iter_prose(block.content, definitions)
        elif block.type == "inline" and any(sign in block.content for sign in signs):
            # What a list or a table begins does not reach beyond its item or cell.
            start = _OTHER if block.level > 1 else ""
            yield start + "".join(_iter_inline_prose(parser.inline.parse(block.content, parser, definitions, [])))


def _iter_inline_prose(tokens: list[Token]) -> Iterator[str]:
    is_in_code = False
    for token in tokens:
        if token.type == "html_inline":
            if token.content.lower().startswith(("<code", "</code")):
                is_in_code = token.content[1] != "/"
            yield _format_html_addresses(token.content)
        elif token.type == "text" and not is_in_code:
            yield token.content
        elif token.type in ("softbreak", "hardbreak"):
            yield "\n"
        else:
            yield _format_address(token.attrs.get("href") or token.attrs.get("src"))


def _format_html_addresses(html: str) -> str:
    tags = _HTML_TAG.findall(_HIDDEN_HTML.sub("", html))
    return "".join(_format_address(address) for tag in tags for address in _HTML_ADDRESS.findall(tag))


def _format_address(address: object) -> str:
    return f"[[{address} ]]" if _NUMBERED_MARK.fullmatch(str(address)) else _OTHER
