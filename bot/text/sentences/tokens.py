"""Splits a line into tokens: words without case and accents, and signs that have a meaning. Each group of
items becomes one token.
"""

import unicodedata
from collections.abc import Container, Sequence
from enum import Enum

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.relations import strip_accents

# Markers are white space, so no text can spell one: ``_TOKEN`` skips white space, and folding adds only blanks.
ITEM = "\t"
"""The placeholder word that stands for a group of items among the tokens of a line."""
NEW_LINE = "\n"

_TOKEN = compile_lazily(r":[a-z0-9_+-]{2,}:|[^\W_]+|[^\w\s]")
_HYPHENS_AND_APOSTROPHES = frozenset("-\u2010\u2011\u2012\u2013'’")
"""Characters that only separate two words when they stand between letters, as in ``sub-task`` and ``l'épopée``."""
_IGNORED_CHARACTERS = frozenset("*_`~\x00\x02")


class ReferenceStyle(Enum):
    """How the items that an :data:`ITEM` token stands for are written in the text."""

    PLAIN = "plain"
    WORDED = "worded"
    """The item is written as a link whose text is other words than its number."""
    INSIDE = "inside"
    """The item is written as the URL of a comment or a file within it."""
    LOOKALIKE = "lookalike"
    """The text is only shaped like a reference."""
    ADDRESS = "address"
    """The text is a URL that does not look like an item."""


class Token(Record):
    """One word or sign of a line, whose text is ``line[begin:end]``."""

    word: str
    """The word without case and accents, a single sign, :data:`ITEM` or :data:`NEW_LINE`."""
    begin: int
    end: int
    naming: ReferenceStyle = ReferenceStyle.PLAIN


def tokenize(text: str, items: Sequence[Token] = (), breaks: Container[int] = ()) -> list[Token]:
    """Split ``text`` into tokens, with ``items`` in place of the text that they cover.

    At each position in ``breaks`` a new line begins.
    """
    line_tokens: list[Token] = []
    position = 0
    for item in items:
        _append_tokens(line_tokens, text, (position, item.begin), breaks)
        line_tokens.append(item)
        position = max(position, item.end)
    _append_tokens(line_tokens, text, (position, len(text)), breaks)
    return line_tokens


def _append_tokens(line_tokens: list[Token], text: str, span: tuple[int, int], breaks: Container[int]) -> None:
    """Append the tokens of the part ``span`` of ``text`` to ``line_tokens``."""
    for match in _TOKEN.finditer(text, *span):
        word = match[0]
        (start, end) = match.span()
        if start in breaks:
            line_tokens.append(Token(NEW_LINE, start, end))
        elif word.isascii() and word.isalnum():
            line_tokens.append(Token(word.lower(), start, end))
        elif (
            word in _IGNORED_CHARACTERS
            or _is_emoji_shortcode(word)
            or (word in _HYPHENS_AND_APOSTROPHES and _is_between_alphanumerics(text, start))
        ):
            continue
        elif bare := word if word.isascii() else _strip_accents_and_emoji(word):
            line_tokens.append(Token(bare.casefold(), start, end))


def _is_emoji_shortcode(word: str) -> bool:
    """Return whether ``word`` is the name of an emoji between colons."""
    return len(word) > 1 and word[0] == ":"


def _is_between_alphanumerics(text: str, position: int) -> bool:
    return text[position - 1 : position].isalnum() and text[position + 1 : position + 2].isalnum()


def _strip_accents_and_emoji(word: str) -> str:
    """Return ``word`` without accents. An emoji becomes an empty string, except that an arrow to the right
    becomes ``→``.
    """
    if len(word) == 1 and unicodedata.category(word) in ("So", "Sk", "Mn", "Cf"):
        return "→" if word in "➡⇒" else ""
    return strip_accents(word.replace("œ", "oe").replace("Œ", "oe"))
