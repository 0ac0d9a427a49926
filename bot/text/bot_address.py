"""Detects lines that address the bot with ``/ecos …`` or ``@slug …``, even if they contain hidden characters.

``commands`` runs such lines, and ``links`` ignores them. This module does not know what a command means.
"""

import re
import unicodedata

from bot.text.lazy_pattern import compile_lazily

_SLASH_COMMAND = compile_lazily(r"/ecos(?=\s|$)", re.IGNORECASE)
_LINE_END = compile_lazily(r"[\r\n]")
_WHITESPACE_CONTROLS = "\t\n\r"
_NOT_PLAIN_ASCII = compile_lazily(rf"[^{_WHITESPACE_CONTROLS} -~]")


def is_hidden_character(character: str) -> bool:
    """Return whether ``character`` is invisible to a reader.

    That applies to control, bidi, zero-width, tag and filler characters, and to lone surrogates. In Unicode's
    terms, these are the classes Cc, Cf, Cs, Co, Zl and Zp, the variation selectors and the Hangul fillers.
    Tabs and line ends do not count as hidden.
    """
    return character not in _WHITESPACE_CONTROLS and (
        unicodedata.category(character) in ("Cc", "Cf", "Cs", "Co", "Zl", "Zp")
        or character in "\u034f\u115f\u1160\u3164\uffa0"
        or "\ufe00" <= character <= "\ufe0f"
        or "\U000e0100" <= character <= "\U000e01ef"
    )


def strip_hidden_characters(row: str) -> str:
    """Return ``row`` without its hidden characters."""
    if row.isascii() and row.isprintable():
        return row
    hidden = filter(is_hidden_character, set(_NOT_PLAIN_ASCII.findall(row)))
    deletions = dict.fromkeys(map(ord, hidden))
    return row.translate(deletions) if deletions else row


def find_command_prefix_length(row: str, slug: str) -> int | None:
    """Return the length of the ``/ecos`` or ``@slug`` that ``row`` begins with, or None if it does not
    address the bot.
    """
    prefix = _SLASH_COMMAND.match(row) or re.match(rf"@{re.escape(slug)}(?:\[bot\])?[:,]?(?=\s|$)", row, re.IGNORECASE)
    return prefix.end() if prefix and row[: prefix.end()].isascii() else None


def is_addressed_to_bot(row: str, slug: str) -> bool:
    """Return whether ``row`` addresses the bot once its hidden characters are removed."""
    may_address_bot = "/" in row or "@" in row  # most rows need no closer look
    return may_address_bot and find_command_prefix_length(strip_hidden_characters(row).strip(), slug) is not None


def find_line_bounds(source: str, offset: int) -> tuple[int, int]:
    """Return the start and end of the line of ``source`` that contains ``offset``, without its line break."""
    start = source.rfind("\n", 0, offset) + 1
    end = _LINE_END.search(source, offset)
    return source.rfind("\r", start, offset) + 1 or start, end.start() if end else len(source)
