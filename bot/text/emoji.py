"""Tells the invisible characters that an emoji is made of from those that could hide something. Pure."""

from bot.text.bot_address import is_hidden_character
from bot.text.lazy_pattern import compile_lazily

_EMOJI = compile_lazily(
    "[\xa9\xae\u203c\u2049\u2122\u2139\u2194-\u2199\u21a9\u21aa\u231a\u231b\u2328\u23cf\u23e9-\u23fa\u24c2"
    "\u25aa\u25ab\u25b6\u25c0\u25fb-\u25fe\u2600-\u27bf\u2934\u2935\u2b05-\u2b07\u2b1b\u2b1c\u2b50\u2b55"
    "\u3030\u303d\u3297\u3299\U0001f000-\U0001faff]"
)
_KEYCAP = compile_lazily("[#*0-9][\ufe0e\ufe0f]\u20e3")


def is_part_of_emoji(text: str, offset: int) -> bool:
    """Return whether ``text`` has at ``offset`` a variation selector right after an emoji, or a joiner between two."""
    if offset == 0:
        return False
    character = text[offset]
    before = text[offset - 1]
    if character in "\ufe0e\ufe0f":
        return bool(_EMOJI.match(before) or _KEYCAP.match(text[offset - 1 : offset + 2]))
    if character == "\u200d":
        base = text[offset - 2 : offset - 1] if before == "\ufe0f" else before
        return bool(_EMOJI.match(base) and _EMOJI.match(text[offset + 1 : offset + 2]))
    return False


def is_hidden_at(text: str, offset: int) -> bool:
    """Return whether the character at ``offset`` is invisible, and a reader should be shown that it is there.

    A part of an emoji is not, unless more invisible characters follow than the emoji needs.
    """
    if not is_hidden_character(text[offset]):
        return False
    if not is_part_of_emoji(text, offset):
        return True
    return offset + 1 < len(text) and is_hidden_at(text, offset + 1)
