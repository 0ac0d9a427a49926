"""Keeps track of what is left of each character of a text, so that all offsets stay valid while it is edited."""

import re
from collections.abc import Iterable, Sequence
from html import unescape

from bot.text.lazy_pattern import compile_lazily

NOWHERE = -1
"""The offset of white space that the parser has put into a block's content."""
_ADDRESS = compile_lazily(r"""(?:https?:|mailto:|(?![^/?#]*:))[^\s<>"\ufffd]+""", re.IGNORECASE)
_TAG_OTHER_THAN_IMAGE = compile_lazily(r"</?(?!img)\w+>")


def is_address(text: str) -> bool:
    """Return whether GitHub keeps ``text`` as the target of a link or image, and it is no sentence."""
    return _ADDRESS.fullmatch(text) is not None


class ShownCharacters:
    """A text in which characters are removed or replaced one by one. Line ends always stay."""

    def __init__(self, source: str) -> None:
        self._source = source
        self.remains = [*source]
        """For each offset of the text, what stands there now. That may be nothing, or several characters."""

    def hide(self, offsets: Iterable[int]) -> None:
        for offset in offsets:
            if offset != NOWHERE and self._source[offset] not in "\r\n":
                self.remains[offset] = ""

    def replace(self, offsets: Sequence[int], text: str) -> None:
        """Put ``text`` in the place of the characters at ``offsets``, one for one if it fits on their first line."""
        self.hide(offsets)
        start = offsets[0]
        room = self._source[start : min(start + len(text), max(offsets) + 1)]
        if len(room) == len(text) and "\n" not in room and "\r" not in room:
            self.remains[start : start + len(text)] = text
        else:
            self.remains[start] = text

    def is_anything_shown(self, start: int, end: int) -> bool:
        """Return whether a reader sees a word, a sign or an image between two offsets."""
        words = unescape(_TAG_OTHER_THAN_IMAGE.sub("", "".join(self.remains[start:end])))
        return any(character.isprintable() and character not in " *_~\\" for character in words)
