"""The words of a line, folded, without meaningless signs, and with each group of items as one word."""

import re
import unicodedata
from collections.abc import Container, Sequence
from enum import Enum

from bot.frozen import dataclass
from bot.text.relations import unaccented

# Markers are white space, so no text can spell one: ``_TOKEN`` skips white space, and folding adds only blanks.
ITEM = "\t"
"""The word that stands for a group of items."""
NEW_LINE = "\n"

_TOKEN = re.compile(r":[a-z0-9_+-]{2,}:|[^\W_]+|[^\w\s]")
_JOINING = frozenset("-\u2010\u2011\u2012\u2013'’")
"""Between two letters, these characters separate words: ``sub-task``, ``l'épopée``."""
_SILENT = frozenset("*_`~\x00\x02")


class Naming(Enum):
    """How an :data:`ITEM` is written."""

    PLAIN = "plain"
    WORDED = "worded"
    """As a link with other words."""
    INSIDE = "inside"
    """As the address of a comment or a file in it."""
    LOOKALIKE = "lookalike"
    """It is only shaped like a reference."""
    ADDRESS = "address"
    """An address that looks like no item."""


@dataclass(frozen=True, slots=True)
class Token:
    """``line[begin:end]`` as ``word``: folded, one sign, :data:`ITEM` or :data:`NEW_LINE`."""

    word: str
    begin: int
    end: int
    naming: Naming = Naming.PLAIN


def tokens(text: str, items: Sequence[Token] = (), breaks: Container[int] = ()) -> list[Token]:
    """The words of ``text``, with ``items`` in place of what they cover. At each of ``breaks`` a new line begins."""
    found: list[Token] = []
    at = 0
    for item in items:
        _spell(found, text, (at, item.begin), breaks)
        found.append(item)
        at = max(at, item.end)
    _spell(found, text, (at, len(text)), breaks)
    return found


def _spell(found: list[Token], text: str, span: tuple[int, int], breaks: Container[int]) -> None:
    for match in _TOKEN.finditer(text, *span):
        word = match[0]
        (start, end) = match.span()
        if start in breaks:
            found.append(Token(NEW_LINE, start, end))
        elif word.isascii() and word.isalnum():
            found.append(Token(word.lower(), start, end))
        elif word in _SILENT or _is_emoji(word) or (word in _JOINING and _parts(text, start)):
            continue
        elif bare := word if word.isascii() else _plain(word):
            found.append(Token(bare.casefold(), start, end))


def _is_emoji(word: str) -> bool:
    """Whether it is the name of an emoji between colons."""
    return len(word) > 1 and word[0] == ":"


def _parts(text: str, at: int) -> bool:
    return text[at - 1 : at].isalnum() and text[at + 1 : at + 2].isalnum()


def _plain(word: str) -> str:
    """``word`` without accents; empty for an emoji."""
    if len(word) == 1 and unicodedata.category(word) in ("So", "Sk", "Mn", "Cf"):
        return "→" if word in "➡⇒" else ""
    return unaccented(word.replace("œ", "oe").replace("Œ", "oe"))
