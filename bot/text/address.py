"""Whether a line addresses the bot: ``/ecos …`` or ``@slug …``, even with hidden characters in it.

``commands`` runs such lines, and ``links`` ignores them. What a command means is not known here.
"""

import re
import unicodedata

_SLASH = re.compile(r"/ecos(?=\s|$)", re.IGNORECASE)
_ROW_END = re.compile(r"[\r\n]")
_BLANK = "\t\n\r"


def is_hidden(letter: str) -> bool:
    """Whether a reader cannot see ``letter``: control, bidi, zero-width, tag and filler characters, lone surrogates.

    Unicode's classes Cc, Cf, Cs, Co, Zl and Zp, variation selectors and the Hangul fillers.
    """
    return letter not in _BLANK and (
        unicodedata.category(letter) in ("Cc", "Cf", "Cs", "Co", "Zl", "Zp")
        or letter in "\u034f\u115f\u1160\u3164\uffa0"
        or "\ufe00" <= letter <= "\ufe0f"
        or "\U000e0100" <= letter <= "\U000e01ef"
    )


def visible(row: str) -> str:
    """The row without its hidden characters."""
    if row.isascii() and row.isprintable():
        return row
    return "".join(letter for letter in row if not is_hidden(letter))


def address(row: str, slug: str) -> int | None:
    """Length of the words with which ``row`` addresses the bot, or None if it does not."""
    call = _SLASH.match(row) or re.match(
        rf"@{re.escape(slug)}(?:\[bot\])?[:,]?(?=\s|$)", row, re.IGNORECASE
    )
    return call.end() if call and row[: call.end()].isascii() else None


def is_addressed(row: str, slug: str) -> bool:
    """Whether the row addresses the bot once its hidden characters are removed."""
    calls = "/" in row or "@" in row  # most rows need no closer look
    return calls and address(visible(row).strip(), slug) is not None


def whole_row(source: str, at: int) -> tuple[int, int]:
    """The line of ``source`` that contains the offset ``at``, without its line end."""
    start = source.rfind("\n", 0, at) + 1
    end = _ROW_END.search(source, at)
    return source.rfind("\r", start, at) + 1 or start, end.start() if end else len(source)
