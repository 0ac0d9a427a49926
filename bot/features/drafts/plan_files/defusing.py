"""Makes a file's Markdown harmless in an issue. Pure.

In a file, GitHub gives ``@name``, ``#2`` and ``/ecos`` no meaning. In an issue they would notify, link and command, so
they become code. ecos takes even ``#2`` in code for a mistyped item, so a short number, with which a plan counts its
own boxes or sections, becomes ``№2``. An item that is named with its repository or by its address stays.
"""

import re
from functools import cache
from html import unescape

from markdown_it import MarkdownIt

from bot.text.hidden import without_hidden
from bot.text.markdown.blocks import hides_what_follows

_SEPARATOR = "<!-- -->"
_PERSON = r"(?: \\?@ | &commat; | &\#0*64; | &\#x0*40; ) [a-z0-9] (?: [a-z0-9/_-]* [a-z0-9] )?"
_NUMBER = r"(?: \\?\# | &num; | &\#0*35; | &\#x0*23; | GH\\?- ) [0-9]+ (?:\.[0-9]+)* (?![a-z0-9])"
_COMMAND = r"(?<![^\s>]) \\?/ecos (?![\w/.-])"
_LIVE = rf"(?P<live> (?<![a-z0-9]) (?!(?<=&)\#[0-9]+;) (?: {_PERSON} | {_NUMBER} )+ | {_COMMAND} )"
_ATTRIBUTE = r"""[a-z_:][\w.:-]* (?: \s*=\s* (?: "[^"]*" | '[^']*' | [^\s"'=<>`]+ ) )?"""
_TAG = rf"</?[a-z][a-z0-9-]* (?: \s+ {_ATTRIBUTE} )* \s* /?>"
_ELEMENTS = (
    "a|abbr|b|blockquote|br|caption|center|cite|code|dd|del|details|div|dl|dt|em|h[1-6]|hr|i|img|ins|kbd|li|mark|ol"
    "|p|picture|pre|q|s|samp|small|source|span|strike|strong|sub|summary|sup|table|tbody|td|tfoot|th|thead|tr|tt|u|ul|var"
)
"""Any other word in angle brackets, as in ``/export/<id>``, is text that GitHub would hide."""
_IN_HTML = re.compile(rf"{_LIVE} | {_TAG}", re.VERBOSE | re.IGNORECASE)
_IN_MARKDOWN = re.compile(
    rf"""
      {_LIVE}
    | \\.                                                  # an escaped character
    | (?P<ticks>`+) (?!`) .+? (?<!`) (?P=ticks) (?!`)      # code
    | (?P<stray>`+)
    | (?P<placeholder> < (?! (?:{_ELEMENTS}) [\s>] ) [a-z] [a-z0-9 -]* > )
    | {_TAG}
    | \]\( [^\s()]* \)                                     # the address of a link
    | \b https?://[a-z0-9] [^\s<>`]*
    """,
    re.VERBOSE | re.IGNORECASE | re.DOTALL,
)
_OWN_NUMBERS = re.compile(r"(?:#[0-9]{1,2}(?:\.[0-9]+)*)+")
_RAW_HTML = re.compile(r" {0,3}<(?P<name>pre|script|style|textarea|[!?])", re.IGNORECASE)
"""Begins a block that no empty line ends."""
_CELL_END = re.compile(r"((?<!\\)\|)")


def defuse(text: str) -> str:
    """Return ``text`` without hidden parts, mentions, commands and bare numbers of items, and with its code closed."""
    # Comments are left only in code. There, too, none may pass for one of ecos's markers.
    text = without_hidden(text).replace("<!-- ecos:", "<!--  ecos:").strip("\n").rstrip()
    lines = text.split("\n")
    tokens = _build_parser().parse(text)
    last = tokens[-1] if tokens else None
    opening = _RAW_HTML.match(last.content) if last and last.type == "html_block" else None
    if last and last.map and opening and hides_what_follows(text, "\n\n"):
        return defuse(_escape_opening(opening["name"], lines, last.map[0]))
    is_in_row = False
    for token in tokens:
        if token.type in ("tr_open", "tr_close"):
            is_in_row = token.type == "tr_open"
        if token.map is None:
            continue
        first, after = token.map
        block = "\n".join(lines[first:after])
        if token.type == "tr_open":
            block = "".join(map(_defuse_markdown, _CELL_END.split(block)))
        elif token.type == "inline" and not is_in_row:
            block = _defuse_markdown(block)
        elif token.type == "html_block":
            block = _IN_HTML.sub(_break_up, block)
        else:
            continue
        lines[first:after] = block.split("\n")
    text = "\n".join(lines)
    if last and last.type == "fence" and hides_what_follows(text, "\n\n"):
        return f"{text}\n{last.markup}"
    return text


def _escape_opening(name: str, lines: list[str], first: int) -> str:
    """Make text of the tag ``name``, which nothing closes from the line ``first`` on."""
    opening = re.compile(rf"^( {{0,3}})<(?={re.escape(name)})", re.IGNORECASE)
    return "\n".join((*lines[:first], *(opening.sub(r"\1&lt;", line) for line in lines[first:])))


def defuse_title(title: str) -> str:
    """Return ``title`` without mentions and bare numbers of items. A title shows code, but hides no comment."""
    return _defuse_markdown(title).replace(_SEPARATOR, " ").replace("\\<", "<")


def _defuse_markdown(block: str) -> str:
    return _IN_MARKDOWN.sub(_turn_into_code, block)


def _turn_into_code(found: re.Match[str]) -> str:
    """A backtick without a partner is escaped, since it would pair with a new one."""
    if found["stray"]:
        return "\\`" * len(found["stray"])
    if found["placeholder"]:
        return f"\\{found[0]}"
    if not found["live"]:
        return found[0]
    shown = _show(found["live"])
    if _OWN_NUMBERS.fullmatch(shown):
        return shown.replace("#", "№")
    before = _SEPARATOR if found.string.endswith("`", 0, found.start()) else ""
    after = _SEPARATOR if _IN_MARKDOWN.match(found.string, found.end()) else ""
    return f"{before}`{shown}`{after}"


def _break_up(found: re.Match[str]) -> str:
    """Backticks mean nothing in HTML, so a comment comes after the first character."""
    if not found["live"]:
        return found[0]
    shown = _show(found["live"])
    return f"{shown[0]}{_SEPARATOR}{shown[1:]}"


def _show(written: str) -> str:
    return unescape(written).replace("\\", "")


@cache
def _build_parser() -> MarkdownIt:
    """A footnote looks like the definition of a link, so both are read as paragraphs."""
    return MarkdownIt("commonmark").enable("table").disable(["inline", "reference"])
