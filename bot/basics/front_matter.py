"""Finds the front matter of a Markdown text, for the reader of plans and the check of changed files."""

import re
from typing import NamedTuple

_OPENING = re.compile(r"\ufeff?(---|\+\+\+)[ \t]*\r?\n")
_CLOSINGS = {"---": re.compile(r"(?m)^(?:---|\.\.\.)[ \t]*\r?$"), "+++": re.compile(r"(?m)^\+\+\+[ \t]*\r?$")}
_KEY = r"""["']?[\w$@][\w.:/-]{0,80}["']?(?::(?:\s|$)|[ \t]*=)"""
_KEY_WITHOUT_BLANK = r"[a-z_][\w-]{0,80}:(?!//)"
_FIRST_KEY = re.compile(rf"(?:#.*\n){{0,50}}(?:{_KEY}|{_KEY_WITHOUT_BLANK}|\[[\w.]+\]\r?\n)")
_ANY_KEY = re.compile(rf"(?m)^(?:[ \t]{{0,8}}{_KEY}|{_KEY_WITHOUT_BLANK})")


class FrontMatterBlock(NamedTuple):
    """The block of settings with which a Markdown text begins."""

    suffix: str
    """The suffix that a file in its language has."""
    text: str
    """The lines between its opening and its closing line."""
    text_offset: int
    end_offset: int | None
    """Where its closing line ends, or None if it has none."""


def find_front_matter(text: str, start: int = 0, *, is_expected: bool = False) -> FrontMatterBlock | None:
    """Return the front matter at the offset ``start``, or None if there is none or merely a rule.

    ``is_expected`` says that the text had front matter before, so that a damaged one is recognized too.
    """
    if not (opening := _OPENING.match(text, start)):
        return None
    closing = _CLOSINGS[opening[1]].search(text, opening.end())
    block = text[opening.end() : closing.start() if closing else None]
    is_front_matter = _ANY_KEY.search(block) if is_expected else closing and _FIRST_KEY.match(block)
    if not is_front_matter:
        return None
    return FrontMatterBlock(
        suffix="yaml" if opening[1] == "---" else "toml",
        text=block,
        text_offset=opening.end(),
        end_offset=closing.end() if closing else None,
    )
