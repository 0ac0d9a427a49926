"""People's words as one plain line that contains only what a reader would see.

For what is compared, counted or shown to a model. The result is not safe as Markdown: see ``escape.py``.
"""

import re
import unicodedata

from bot.text.address import visible

_COMMENT = re.compile(r"<!--(?:-?>|.*?(?:-->|\Z))|<[!?][A-Za-z\[][^>]*(?:>|\Z)", re.DOTALL)
"""Comments, declarations and instructions of HTML; GitHub shows none of them."""


def plain(words: str, limit: int) -> str:
    """``words`` without HTML comments and hidden characters, blanks folded, at most ``limit`` code points.

    An unclosed comment goes to the end. Each comment becomes a blank, so that the parts around it do not form a new
    one.
    """
    return shortened(" ".join(_COMMENT.sub(" ", visible(words)).split()), limit)


def shortened(line: str, limit: int) -> str:
    """At most ``limit`` code points of ``line``, with an ellipsis if anything is cut off."""
    return line if len(line) <= limit else line[: limit - 1].rstrip() + "…"


LIMIT = 120
"""Code points between the quotation marks, at most."""

_ADDRESS = re.compile(r"\S*://\S*|[A-Za-z][A-Za-z0-9+.-]*:/+\S*|www\.\S*", re.IGNORECASE)
"""What GitHub might turn into a link, and what looks like it."""
_CALL = re.compile(r"(?<![\w.])/+(?=\w)|@+")
_JOINED = re.compile(r"!+(?=\[)|(?<=\])(?=[(\[:])")
_SIGNS = str.maketrans(
    {"<": "‹", ">": "›", "“": "'", "”": "'", "«": "'", "»": "'", '"': "'", "＠": "", "﹫": ""}
)


def borrowed(words: str) -> str:
    """``words`` as they may be quoted; empty if nothing is left of them.

    The result is one line between “ and ” that mentions nobody, links and hides nothing, and cannot end the quotation.
    It must still be escaped when it is rendered. Idempotent.
    """
    line = plain(words, 10_000).translate(_SIGNS)
    while (stripped := _inert(line)) != line:
        line = stripped  # A removal may have joined two parts into a new command, mention or URL.
    return plain(_JOINED.sub(" ", line), LIMIT)


def _inert(line: str) -> str:
    return _CALL.sub("", _ADDRESS.sub("…", unicodedata.normalize("NFC", line)))
