"""Prepares texts for agents: removes what readers on GitHub do not see, and marks what the text quotes."""

import re
import unicodedata
from collections.abc import Iterator
from functools import cache
from itertools import count

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.text.bot_address import is_hidden_character
from bot.text.emoji import is_part_of_emoji
from bot.text.lazy_pattern import compile_lazily

QUOTE_MARK = "[untrusted quote]"
MAX_COMMENT_DELIMITERS = 400
"""The maximum number of comment delimiters in a text that is parsed, since parsing them takes quadratic time.

A text with more delimiters loses its comments even inside code.
"""

_COMMENT_DELIMITER = compile_lazily(r"(?P<empty><!---?>)|(?P<open><!--)|(?P<other><[!?][A-Za-z\[])|-->")
_DELIMITER_INDEX = compile_lazily("\ue000([0-9]{1,4})\ue000")
_LITERAL_TOKEN_TYPES = ("text", "code_inline", "code_block", "fence")
_LINE_WITH_ENDING = compile_lazily(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+")
_POSSIBLE_QUOTE_START = compile_lazily(r"(?:^|(?<=\r))[ \t*+\-0-9.)]*>", re.MULTILINE)
_ALERT_HEADER = compile_lazily(r">\s*\[!(?:note|tip|important|warning|caution)\]\s*", re.IGNORECASE)

_REGIONAL_FLAG_EMOJI = "|".join(
    "\U0001f3f4" + "".join(chr(0xE0000 + ord(letter)) for letter in f"{region}\x7f")
    for region in ("gbeng", "gbsct", "gbwls")
)
_TERMINAL_ESCAPE = compile_lazily(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]{0,500}(?:\x07|\x1b\\))")
_FLAG_OR_UNUSUAL_CHARACTER = compile_lazily(rf"{_REGIONAL_FLAG_EMOJI}|[^\t\n\r -~]")
"""Matches one of the three regional flags, or one character that is neither printable ASCII, a tab nor a line end.

These three flags are the only emoji with tag characters, which can otherwise spell out any text.
"""
_IGNORABLE_CHARACTER = compile_lazily("[\u17b4\u17b5\u180b-\u180f\u2065\ufff0-\ufff8\U000e0000-\U000e0fff]")
_VISIBLE_FORMAT_CHARACTERS = "\u0600\u0601\u0602\u0603\u0604\u0605\u06dd\u070f\u0890\u0891\u08e2"
"""Arabic and Syriac signs that Unicode classifies as format characters, although they are visible."""
_JOINING_SCRIPT_LETTER = compile_lazily("[\u0600-\u0dff\u1000-\u109f\u1780-\u17b3\u17b6-\u17ff]")
"""Matches a letter of a script whose spelling needs joiners: Arabic, Persian, and those of South and Southeast Asia."""


def strip_hidden_text(source: str) -> str:
    """Return ``source`` without HTML comments and invisible characters. A comment inside code is visible, so
    it stays.
    """
    # Comments go first: an invisible character can keep a fence from being one.
    return strip_invisible_characters(_strip_html_comments(source))


def blank_hidden_text(source: str) -> str:
    """Remove what :func:`strip_hidden_text` removes, but keep the line numbers. Lines must end in line feeds."""
    visible = _strip_html_comments(source, keeps_lines=True)
    return strip_invisible_characters(re.sub("[\x85\u2028\u2029]", " ", visible))


def strip_terminal_escapes(output: str) -> str:
    """Remove the sequences with which a program sets a terminal's colours, cursor, title or links."""
    return _TERMINAL_ESCAPE.sub("", output)


def strip_invisible_characters(source: str) -> str:
    """Remove the invisible characters from ``source``.

    Single joiners, variation selectors and direction marks stay where an emoji or a script needs them.
    """

    def replace_if_invisible(match: re.Match[str]) -> str:
        character = match[0]
        if len(character) > 1 or character in _VISIBLE_FORMAT_CHARACTERS:
            return character
        if character in "\x85\u2028\u2029":
            return "\n"
        is_invisible = is_hidden_character(character) or _IGNORABLE_CHARACTER.match(character)
        return character if not is_invisible or _is_needed_by_emoji_or_script(source, match.start()) else ""

    return _FLAG_OR_UNUSUAL_CHARACTER.sub(replace_if_invisible, source)


def _is_needed_by_emoji_or_script(source: str, offset: int) -> bool:
    """Return whether an emoji or a script needs the invisible character at ``offset``."""
    character = source[offset]
    before = source[offset - 1 : offset]
    after = source[offset + 1 : offset + 2]
    if is_part_of_emoji(source, offset):
        return True
    if character in "\u200c\u200d" and _JOINING_SCRIPT_LETTER.match(before):
        return not is_hidden_character(before)
    if character in "\u200e\u200f\u061c":
        neighbours = (neighbour for neighbour in before + after if not is_hidden_character(neighbour))
        return any(unicodedata.bidirectional(neighbour) in ("R", "AL") for neighbour in neighbours)
    return False


def _strip_html_comments(source: str, *, keeps_lines: bool = False) -> str:
    """Remove the HTML comments that GitHub does not show.

    As in a browser, declarations such as ``<?php`` are comments too, and an unclosed comment extends to the
    end of the text.
    """
    if "<!" not in source and "<?" not in source:
        return source
    delimiters = [*_COMMENT_DELIMITER.finditer(source)]
    literal_indices = _find_visible_comment_delimiters(source) if len(delimiters) <= MAX_COMMENT_DELIMITERS else set()
    active_delimiters = (delimiter for index, delimiter in enumerate(delimiters) if index not in literal_indices)
    parts = list[str]()
    position = 0
    for delimiter in active_delimiters:
        if delimiter.start() < position or delimiter.lastgroup is None:
            continue
        parts.append(source[position : delimiter.start()])
        if delimiter["open"]:
            position = next((closing.end() for closing in active_delimiters if closing[0].endswith("-->")), len(source))
        else:
            position = source.find(">", delimiter.start()) + 1 or len(source)
        if keeps_lines:
            parts.append("\n" * source.count("\n", delimiter.start(), position))
    return "".join((*parts, source[position:]))


def _find_visible_comment_delimiters(source: str) -> set[int]:
    """Return the indices of the matches of ``_COMMENT_DELIMITER`` that GitHub shows as text, for example in code.

    The parser gives no offsets, so each delimiter is tagged with its index before the text is parsed.
    """
    numbers = count()

    def tag_delimiter_with_index(delimiter: re.Match[str]) -> str:
        number = f"\ue000{next(numbers)}\ue000"
        if delimiter["empty"]:
            return f"<!--{number}-->"
        return delimiter[0] + number if delimiter.lastgroup else number + delimiter[0]

    tokens = _get_markdown_parser().parse(
        _COMMENT_DELIMITER.sub(tag_delimiter_with_index, source.replace("\ue000", "\ue001"))
    )
    return {int(number) for text in _list_text_and_code_contents(tokens) for number in _DELIMITER_INDEX.findall(text)}


def _list_text_and_code_contents(tokens: list[Token]) -> Iterator[str]:
    """Yield the content of the tokens that are shown as written: plain text and code."""
    for token in tokens:
        if token.type in _LITERAL_TOKEN_TYPES:
            yield token.content
        elif token.type == "inline":
            yield from _list_text_and_code_contents(token.children or [])


def mark_block_quotes_as_untrusted(source: str) -> str:
    """Begin each block quote with ``QUOTE_MARK``, since a reply may quote anybody.

    Alerts are not marked, since they are the writer's own words.
    """
    source = re.sub(r"(?i)<blockquote\b[^<>]*>", rf"\g<0>{QUOTE_MARK} ", source)
    if not _POSSIBLE_QUOTE_START.search(source):
        return source
    lines = _LINE_WITH_ENDING.findall(source)
    quote_end = 0
    indent_by_line = dict[int, str]()
    for token in _get_markdown_parser(inline=False).parse(source):
        if token.type == "blockquote_open" and token.map and token.map[0] >= quote_end:
            line = lines[token.map[0]]
            if not (token.level == 0 and _ALERT_HEADER.fullmatch(line.lstrip())):
                indent_by_line[token.map[0]] = line[: line.index(">")]
                quote_end = token.map[1]
    for number, indent in indent_by_line.items():
        quote = lines[number][len(indent) :]
        lines[number] = f"{indent}> {QUOTE_MARK}\n{' ' * len(indent)}{quote}"
    return "".join(lines)


def mark_block_quotes_in_place(source: str) -> str:
    """Mark block quotes as untrusted within their first line, so that each line keeps its number."""
    marked = mark_block_quotes_as_untrusted(source.replace(f"{QUOTE_MARK}\n", f"{QUOTE_MARK} \n"))
    # A sign that no space follows stays, since it may be part of ">=".
    return re.sub(rf"(?<={re.escape(QUOTE_MARK)})\n *(?:> )?", " ", marked)


@cache
def _get_markdown_parser(*, inline: bool = True) -> MarkdownIt:
    parser = MarkdownIt("commonmark").enable("table")
    return parser if inline else parser.disable("inline")
