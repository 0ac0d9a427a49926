"""Reduces people's words to one plain line that contains only what a reader would see.

Use it for words that are compared, counted or shown to a model. The result is not safe as Markdown: see
``escape.py``.
"""

import re
import unicodedata

from bot.text.bot_address import strip_hidden_characters
from bot.text.lazy_pattern import compile_lazily

_HTML_COMMENT = compile_lazily(r"<!--(?:-?>|.*?(?:-->|\Z))|<[!?][A-Za-z\[][^>]*(?:>|\Z)", re.DOTALL)
"""Matches the comments, declarations and processing instructions of HTML. GitHub shows none of them."""


def to_plain_line(words: str, limit: int) -> str:
    """Return ``words`` as one line of at most ``limit`` code points, without HTML comments and hidden characters.

    Runs of white space become one space. An unclosed comment extends to the end. Each comment becomes a
    space, so that the parts around it do not form a new comment.
    """
    return truncate_line(" ".join(_HTML_COMMENT.sub(" ", strip_hidden_characters(words)).split()), limit)


def truncate_line(line: str, limit: int) -> str:
    """Cut ``line`` to at most ``limit`` code points, ending in an ellipsis if anything is cut off."""
    return line if len(line) <= limit else line[: limit - 1].rstrip() + "…"


MAX_QUOTATION_CHARS = 120
"""The maximum number of code points between the quotation marks."""

_URL = compile_lazily(r"\S*://\S*|[A-Za-z][A-Za-z0-9+.-]*:/+\S*|www\.\S*", re.IGNORECASE)
"""Matches what GitHub might turn into a link, and anything that looks like such a URL."""
_COMMAND_SIGN = compile_lazily(r"(?<![\w.)~])/+(?=[^\W\d])(?![\w.-]{1,40}/\w)(?=(?P<for_ecos>(?i:ecos))?)")
"""Matches the slash of a command, unlike those of ``(n-1)/2``, ``~/notes`` or ``/usr/bin``."""
_DIVISION_SLASH = "\u2215"
"""Stands for the slash of ``/tmp``, which may be a path or the command of another bot."""
_LINK_SYNTAX_JOINT = compile_lazily(r"!+(?=\[)|(?<=\])(?=[(\[:])")
"""Matches the places where a space keeps brackets from forming a Markdown image, link or link definition."""
_SAFE_REPLACEMENTS = str.maketrans(
    {"<": "‹", ">": "›", "“": "'", "”": "'", "«": "'", "»": "'", '"': "'", "＠": "", "﹫": ""}
)


def sanitize_quotation(words: str) -> str:
    """Make ``words`` safe to quote, and return an empty string if nothing is left of them.

    The result is one line, to be put between “ and ”, that mentions nobody, links and hides nothing, and
    cannot end the quotation. It must still be escaped when it is rendered. The function is idempotent.
    """
    line = to_plain_line(words, 10_000).translate(_SAFE_REPLACEMENTS)
    while (stripped := _defuse_urls_mentions_and_commands(line)) != line:
        line = stripped  # A removal may have joined two parts into a new command, mention or URL.
    return to_plain_line(_LINK_SYNTAX_JOINT.sub(" ", line), MAX_QUOTATION_CHARS)


def _defuse_urls_mentions_and_commands(line: str) -> str:
    """Replace URLs with an ellipsis, remove the ``@`` of mentions, and remove or replace the ``/`` of commands."""
    line = _URL.sub("…", unicodedata.normalize("NFC", line)).replace("@", "")
    return _COMMAND_SIGN.sub(lambda sign: "" if sign["for_ecos"] else _DIVISION_SLASH, line)
