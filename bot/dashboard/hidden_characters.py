"""Shows invisible characters by their code, so that a text cannot hide a part of itself."""

import re
from collections.abc import Iterator, Sequence

from bot.text.emoji import is_hidden_at

_UNUSUAL_CHARACTER = re.compile(r"([^\t\n -~])")


def reveal_hidden_characters(text: str) -> str:
    """Replace each character that is invisible or changes the direction of text by its code, such as ``<U+202E>``."""
    return "".join(part for _, part in mark_hidden_characters([("", text.replace("\r\n", "\n"))]))


def mark_hidden_characters(pieces: Sequence[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """Split the ``pieces`` of a text, each with its style, at the hidden characters, which get the style ``hidden``."""
    whole_text = "".join(text for _, text in pieces)  # An emoji may reach over several pieces.
    piece_offset = 0
    for style, text in pieces:
        start = 0
        for match in _UNUSUAL_CHARACTER.finditer(text):
            # Some languages end a line at a carriage return.
            if is_hidden_at(whole_text, piece_offset + match.start()) or match[0] == "\r":
                yield style, text[start : match.start()]
                yield "hidden", f"<U+{ord(match[0]):04X}>"
                start = match.end()
        if text[start:]:
            yield style, text[start:]
        piece_offset += len(text)
