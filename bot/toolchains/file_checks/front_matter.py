"""Finds the front matter of a Markdown file."""

import re
from typing import NamedTuple

_OPENING = re.compile(r"(---|\+\+\+)[ \t]*\n")
_CLOSINGS = {"---": re.compile(r"(?m)^(?:---|\.\.\.)[ \t]*$"), "+++": re.compile(r"(?m)^\+\+\+[ \t]*$")}
_KEY = r"""["']?[\w$@][\w.:/-]{0,80}["']?(?::(?:\s|$)|[ \t]*=)"""
_FIRST_KEY = re.compile(rf"(?:#.*\n){{0,50}}(?:{_KEY}|\[[\w.]+\]\n)")
_ANY_KEY = re.compile(rf"(?m)^[ \t]{{0,8}}{_KEY}")


class FrontMatter(NamedTuple):
    """The block of settings with which a Markdown file begins."""

    suffix: str
    """The suffix that a file in its language has."""
    text: str
    """It begins in the file's second line."""
    is_closed: bool


def find_front_matter(text: str, *, is_expected: bool = False) -> FrontMatter | None:
    """Return the front matter of ``text``, or None if it has none or merely begins with a rule.

    ``is_expected`` says that the file had front matter before, so that a damaged one is recognized too.
    """
    if not (opening := _OPENING.match(text)):
        return None
    closing = _CLOSINGS[opening[1]].search(text, opening.end())
    block = text[opening.end() : closing.start() if closing else None]
    is_front_matter = _ANY_KEY.search(block) if is_expected else closing and _FIRST_KEY.match(block)
    if not is_front_matter:
        return None
    return FrontMatter("yaml" if opening[1] == "---" else "toml", block, is_closed=closing is not None)
