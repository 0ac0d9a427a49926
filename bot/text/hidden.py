"""Removes from a text what its readers on GitHub do not see, and marks what it quotes. For texts that agents get."""

import re
import unicodedata
from collections.abc import Iterator
from functools import cache
from itertools import count

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.text.address import is_hidden

QUOTE_MARK = "[untrusted quote]"
MOST_SIGNS = 400
"""A text with more comment delimiters is not parsed, since that takes quadratic time: it loses them in code too."""

_SIGN = re.compile(r"(?P<empty><!---?>)|(?P<open><!--)|(?P<other><[!?][A-Za-z\[])|-->")
_NUMBER = re.compile("\ue000([0-9]{1,4})\ue000")
_LITERAL = ("text", "code_inline", "code_block", "fence")
_LINE = re.compile(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+")
_MAY_QUOTE = re.compile(r"(?:^|(?<=\r))[ \t*+\-0-9.)]*>", re.MULTILINE)
_ALERT = re.compile(r">\s*\[!(?:note|tip|important|warning|caution)\]\s*", re.IGNORECASE)

_FLAGS = "|".join(
    "\U0001f3f4" + "".join(chr(0xE0000 + ord(letter)) for letter in f"{region}\x7f")
    for region in ("gbeng", "gbsct", "gbwls")
)
_TERMINAL_ESCAPE = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]{0,500}(?:\x07|\x1b\\))")
_UNUSUAL = re.compile(rf"{_FLAGS}|[^\t\n\r -~]")
"""These three flags are the only emoji with tag characters, which can otherwise spell out any text."""
_IGNORABLE = re.compile("[\u17b4\u17b5\u180b-\u180f\u2065\ufff0-\ufff8\U000e0000-\U000e0fff]")
_PRINTED = "\u0600\u0601\u0602\u0603\u0604\u0605\u06dd\u070f\u0890\u0891\u08e2"
"""Arabic and Syriac signs that are format characters, but visible."""
_EMOJI = re.compile(
    "[\xa9\xae\u203c\u2049\u2122-\u2bff\u3030\u303d\u3297\u3299\U0001f000-\U0001faff]"
)
_JOINING = re.compile("[\u0600-\u0dff\u1000-\u109f\u1780-\u17b3\u17b6-\u17ff]")
"""Scripts whose spelling needs joiners: Arabic, Persian, and those of South and Southeast Asia."""


def without_hidden(source: str) -> str:
    """``source`` without HTML comments and invisible characters. A comment in code is visible, so it stays."""
    # Comments go first: an invisible character can keep a fence from being one.
    return without_invisible(_without_comments(source))


def without_escapes(output: str) -> str:
    """Remove the sequences with which a program sets a terminal's colours, cursor, title or links."""
    return _TERMINAL_ESCAPE.sub("", output)


def without_invisible(source: str) -> str:
    """Single joiners, variation selectors and direction marks stay where emoji or a script need them."""

    def kept(match: re.Match[str]) -> str:
        letter = match[0]
        if len(letter) > 1 or letter in _PRINTED:
            return letter
        if letter in "\x85\u2028\u2029":
            return "\n"
        hidden = is_hidden(letter) or _IGNORABLE.match(letter)
        return letter if not hidden or _is_needed(source, match.start()) else ""

    return _UNUSUAL.sub(kept, source)


def _is_needed(source: str, at: int) -> bool:
    letter = source[at]
    before = source[at - 1 : at]
    after = source[at + 1 : at + 2]
    if letter in "\ufe0e\ufe0f":
        return bool(_EMOJI.match(before)) or (after == "\u20e3" and before in "#*0123456789")
    if letter in "\u200c\u200d" and _JOINING.match(before):
        return not is_hidden(before)
    if letter == "\u200d":
        base = source[at - 2 : at - 1] if before == "\ufe0f" else before
        return bool(_EMOJI.match(base) and _EMOJI.match(after))
    if letter in "\u200e\u200f\u061c":
        letters = (side for side in before + after if not is_hidden(side))
        return any(unicodedata.bidirectional(side) in ("R", "AL") for side in letters)
    return False


def _without_comments(source: str) -> str:
    """As in a browser, declarations such as ``<?php`` are comments too, and an unclosed one goes to the end."""
    if "<!" not in source and "<?" not in source:
        return source
    signs = [*_SIGN.finditer(source)]
    literal = _literal_signs(source) if len(signs) <= MOST_SIGNS else set()
    markup = (sign for nth, sign in enumerate(signs) if nth not in literal)
    parts = list[str]()
    at = 0
    for sign in markup:
        if sign.start() < at or sign.lastgroup is None:
            continue
        parts.append(source[at : sign.start()])
        if sign["open"]:
            at = next((end.end() for end in markup if end[0].endswith("-->")), len(source))
        else:
            at = source.find(">", sign.start()) + 1 or len(source)
    return "".join((*parts, source[at:]))


def _literal_signs(source: str) -> set[int]:
    """Which matches of ``_SIGN`` GitHub prints. The parser gives no offsets, so each gets its number inside."""
    numbers = count()

    def numbered(sign: re.Match[str]) -> str:
        number = f"\ue000{next(numbers)}\ue000"
        if sign["empty"]:
            return f"<!--{number}-->"
        return sign[0] + number if sign.lastgroup else number + sign[0]

    tokens = _parser().parse(_SIGN.sub(numbered, source.replace("\ue000", "\ue001")))
    return {int(number) for text in _printed(tokens) for number in _NUMBER.findall(text)}


def _printed(tokens: list[Token]) -> Iterator[str]:
    for token in tokens:
        if token.type in _LITERAL:
            yield token.content
        elif token.type == "inline":
            yield from _printed(token.children or [])


def with_quotes_marked(source: str) -> str:
    """Begins each block quote with ``QUOTE_MARK``: a reply may quote anybody. Alerts are the writer's own words."""
    source = re.sub(r"(?i)<blockquote\b[^<>]*>", rf"\g<0>{QUOTE_MARK} ", source)
    if not _MAY_QUOTE.search(source):
        return source
    lines = _LINE.findall(source)
    end = 0
    marks = dict[int, str]()
    for token in _parser(inline=False).parse(source):
        if token.type == "blockquote_open" and token.map and token.map[0] >= end:
            line = lines[token.map[0]]
            if not (token.level == 0 and _ALERT.fullmatch(line.lstrip())):
                marks[token.map[0]] = line[: line.index(">")]
                end = token.map[1]
    for number, indent in marks.items():
        quote = lines[number][len(indent) :]
        lines[number] = f"{indent}> {QUOTE_MARK}\n{' ' * len(indent)}{quote}"
    return "".join(lines)


@cache
def _parser(*, inline: bool = True) -> MarkdownIt:
    parser = MarkdownIt("commonmark").enable("table")
    return parser if inline else parser.disable("inline")
