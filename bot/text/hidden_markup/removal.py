"""Returns another person's text without the markup that GitHub does not show. Each line keeps its number.

What stays is Markdown. Links and images keep their addresses. Invisible characters are left to ``hidden_text.py``.
"""

from collections.abc import Sequence
from functools import lru_cache

from bot.text.hidden_markup.blocks import find_shown_characters
from bot.text.lazy_pattern import compile_lazily

_FILLER = "\u200b"
_FILLERS_AT_LINE_END = compile_lazily(f"(?<!{_FILLER}){_FILLER}+(?=[\r\n]|\\Z)")
_TAG_CHARACTER_ENTITY = compile_lazily(r"&#(?:[xX]0*[eE]0[0-9a-fA-F]{3}|0*91[78][0-9]{3})(?![0-9]);?")
"""Matches an entity for one of Unicode's tag characters or variation selectors, which can spell out any text unseen."""


def strip_hidden_markup(source: str, start: int = 0, end: int | None = None) -> str:
    """Return what a reader on GitHub sees of ``source[start:end]``.

    Pass the whole text, since what stands around a passage decides what it is.
    """
    return "".join(_list_remains(source)[start:end])


def mask_hidden_markup(source: str) -> str:
    """Return ``source`` with blank or invisible characters in place of hidden markup, so that all offsets stay."""
    masked = "".join(remains[:1] or _FILLER for remains in _list_remains(source))
    # A space at the start of a line could make it code, and a line of fillers would be a paragraph.
    return _FILLERS_AT_LINE_END.sub(lambda fillers: " " * len(fillers[0]), masked)


@lru_cache(maxsize=32)
def _list_remains(source: str) -> Sequence[str]:
    shown = find_shown_characters(source)
    for entity in _TAG_CHARACTER_ENTITY.finditer(source):
        shown.hide(offset for offset in range(*entity.span()) if shown.remains[offset] == source[offset])
    return shown.remains
