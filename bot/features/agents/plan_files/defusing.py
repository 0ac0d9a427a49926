"""Makes a file's Markdown harmless in an issue. Pure.

In a file, GitHub gives ``@name``, ``#2`` and ``/ecos`` no meaning. In an issue they would notify, link and command, so
they become code. ecos takes even ``#2`` in code for a mistyped item, so a short number, with which a plan counts its
own boxes or sections, becomes ``№2``. An item that is named with its repository or by its address stays.
"""

import re
from functools import cache
from html import unescape

from markdown_it import MarkdownIt

from bot.text.hidden_text import strip_hidden_text
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import would_last_block_absorb_appended_comment

_EMPTY_HTML_COMMENT = "<!-- -->"
_USER_MENTION = r"(?: \\?@ | &commat; | &\#0*64; | &\#x0*40; ) [a-z0-9] (?: [a-z0-9/_-]* [a-z0-9] )?"
_BARE_ITEM_NUMBER = r"(?: \\?\# | &num; | &\#0*35; | &\#x0*23; | GH\\?- ) [0-9]+ (?:\.[0-9]+)* (?![a-z0-9])"
_COMMAND = r"(?<![^\s>]) \\?/ecos (?![\w/.-])"
_ACTIVE_TEXT = (
    r"(?P<live> (?<![a-z0-9]) (?!(?<=&)\#[0-9]+;) "
    rf"(?: {_USER_MENTION} | {_BARE_ITEM_NUMBER} )+ | {_COMMAND} )"
)
"""Matches what would notify, link or command in an issue: a mention, a bare item number or ``/ecos``."""
_ATTRIBUTE = r"""[a-z_:][\w.:-]* (?: \s*=\s* (?: "[^"]*" | '[^']*' | [^\s"'=<>`]+ ) )?"""
_TAG = rf"</?[a-z][a-z0-9-]* (?: \s+ {_ATTRIBUTE} )* \s* /?>"
_HTML_ELEMENTS = (
    "a|abbr|b|blockquote|br|caption|center|cite|code|dd|del|details|div|dl|dt|em|h[1-6]|hr|i|img|ins|kbd|li|mark|ol"
    "|p|picture|pre|q|s|samp|small|source|span|strike|strong|sub|summary|sup|table|tbody|td|tfoot|th|thead|tr|tt|u|ul|var"
)
"""The names that count as HTML. Any other word in angle brackets, as in ``/export/<id>``, is text that GitHub
would hide.
"""
_HTML_TOKEN = compile_lazily(rf"{_ACTIVE_TEXT} | {_TAG}", re.VERBOSE | re.IGNORECASE)
_MARKDOWN_TOKEN = compile_lazily(
    rf"""
      {_ACTIVE_TEXT}
    | \\.                                                  # an escaped character
    | (?P<ticks>`+) (?!`) .+? (?<!`) (?P=ticks) (?!`)      # code
    | (?P<stray>`+)
    | (?P<placeholder> < (?! (?:{_HTML_ELEMENTS}) [\s>] ) [a-z] [a-z0-9 -]* > )
    | {_TAG}
    | \]\( [^\s()]* \)                                     # the address of a link
    | \b https?://[a-z0-9] [^\s<>`]*
    """,
    re.VERBOSE | re.IGNORECASE | re.DOTALL,
)
_SHORT_NUMBERS = compile_lazily(r"(?:#[0-9]{1,2}(?:\.[0-9]+)*)+")
_RAW_HTML_START = compile_lazily(r" {0,3}<(?P<name>pre|script|style|textarea|[!?])", re.IGNORECASE)
"""Matches the start of an HTML block that an empty line does not end."""
_CELL_END = compile_lazily(r"((?<!\\)\|)")


def defuse_markdown(text: str) -> str:
    """Return ``text`` made harmless for an issue: without hidden parts, live mentions, commands and bare item numbers.

    A code block that is still open at the end is closed.
    """
    # Comments are left only in code. There, too, none may pass for one of ecos's markers.
    text = strip_hidden_text(text).replace("<!-- ecos:", "<!--  ecos:").strip("\n").rstrip()
    lines = text.split("\n")
    tokens = _build_parser().parse(text)
    last_token = tokens[-1] if tokens else None
    opening = _RAW_HTML_START.match(last_token.content) if last_token and last_token.type == "html_block" else None
    if last_token and last_token.map and opening and would_last_block_absorb_appended_comment(text, "\n\n"):
        return defuse_markdown(_escape_unclosed_tag(opening["name"], lines, last_token.map[0]))
    is_in_row = False
    for token in tokens:
        if token.type in ("tr_open", "tr_close"):
            is_in_row = token.type == "tr_open"
        if token.map is None:
            continue
        start_line, end_line = token.map
        block = "\n".join(lines[start_line:end_line])
        if token.type == "tr_open":
            block = "".join(map(_defuse_inline_markdown, _CELL_END.split(block)))
        elif token.type == "inline" and not is_in_row:
            block = _defuse_inline_markdown(block)
        elif token.type == "html_block":
            block = _HTML_TOKEN.sub(_defuse_html_token, block)
        else:
            continue
        lines[start_line:end_line] = block.split("\n")
    text = "\n".join(lines)
    if last_token and last_token.type == "fence" and would_last_block_absorb_appended_comment(text, "\n\n"):
        return f"{text}\n{last_token.markup}"
    return text


def _escape_unclosed_tag(name: str, lines: list[str], start_line: int) -> str:
    """Join ``lines``, with the unclosed tag ``name`` escaped wherever it begins a line from ``start_line`` on."""
    opening = re.compile(rf"^( {{0,3}})<(?={re.escape(name)})", re.IGNORECASE)
    return "\n".join((*lines[:start_line], *(opening.sub(r"\1&lt;", line) for line in lines[start_line:])))


def defuse_title(title: str) -> str:
    """Return ``title`` without live mentions and bare item numbers.

    GitHub renders code in a title, but does not hide HTML comments there.
    """
    return _defuse_inline_markdown(title).replace(_EMPTY_HTML_COMMENT, " ").replace("\\<", "<")


def _defuse_inline_markdown(block: str) -> str:
    return _MARKDOWN_TOKEN.sub(_defuse_markdown_token, block)


def _defuse_markdown_token(match: re.Match[str]) -> str:
    """Return the harmless form of a Markdown token: a mention, number or command becomes code, a short number ``№2``.

    A backtick without a partner is escaped, since it would pair with a new one.
    """
    if match["stray"]:
        return "\\`" * len(match["stray"])
    if match["placeholder"]:
        return f"\\{match[0]}"
    if not match["live"]:
        return match[0]
    shown = _unescape_text(match["live"])
    if _SHORT_NUMBERS.fullmatch(shown):
        return shown.replace("#", "№")
    before = _EMPTY_HTML_COMMENT if match.string.endswith("`", 0, match.start()) else ""
    after = _EMPTY_HTML_COMMENT if _MARKDOWN_TOKEN.match(match.string, match.end()) else ""
    return f"{before}`{shown}`{after}"


def _defuse_html_token(match: re.Match[str]) -> str:
    """Break up a mention, number or command in HTML with an empty comment after its first character.

    Backticks cannot be used, since they mean nothing in HTML.
    """
    if not match["live"]:
        return match[0]
    shown = _unescape_text(match["live"])
    return f"{shown[0]}{_EMPTY_HTML_COMMENT}{shown[1:]}"


def _unescape_text(source: str) -> str:
    """Return ``source`` as a reader sees it, with HTML entities decoded and backslashes removed."""
    return unescape(source).replace("\\", "")


@cache
def _build_parser() -> MarkdownIt:
    """Build the parser for Markdown blocks.

    A footnote looks like the definition of a link, so the parser reads both as paragraphs.
    """
    return MarkdownIt("commonmark").enable("table").disable(["inline", "reference"])
