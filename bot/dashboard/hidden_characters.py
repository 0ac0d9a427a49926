"""Shows invisible characters by their code, so that a text cannot hide a part of itself."""

import re
from collections.abc import Iterator

from bot.text.bot_address import is_hidden_character

_UNUSUAL_CHARACTER = re.compile(r"([^\t\n -~])")


def reveal_hidden_characters(text: str) -> str:
    """Replace each character that is invisible or changes the direction of text by its code, such as ``<U+202E>``."""
    return "".join(part for _, part in mark_hidden_characters("", text.replace("\r\n", "\n")))


def mark_hidden_characters(style: str, text: str) -> Iterator[tuple[str, str]]:
    """Split ``text`` at its hidden characters, which get the style ``hidden``."""
    start = 0
    for match in _UNUSUAL_CHARACTER.finditer(text):
        if is_hidden_character(match[0]) or match[0] == "\r":  # Some languages end a line there.
            yield style, text[start : match.start()]
            yield "hidden", f"<U+{ord(match[0]):04X}>"
            start = match.end()
    if text[start:]:
        yield style, text[start:]
