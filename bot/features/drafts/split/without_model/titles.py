"""Writes words of a plan as the title of an issue, or as a line of its body. Pure."""

import re
from itertools import pairwise

from bot.crews.proposal import TITLE_LIMIT
from bot.text.escape import code
from bot.text.plain import shortened
from bot.text.plan.details import Words

ABOVE = 50
"""Code points of a title for the line or heading that the line is under."""
_SPAN = re.compile(r"(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)")
_PERSON = re.compile(r"(?<![^\s(])@(?=[A-Za-z0-9-]++(?!/))")
_WORD = re.compile(r"\S*[^\s.,;]")
_MARKUP = re.compile(r"(?<![A-Za-z0-9])@\w|<[\w/!?]|`|\][(:]|://|\bwww\.")
_REFERENCE = re.compile(r"#[0-9]|\bGH-[0-9]")
_MARKUP_OR_REFERENCE = re.compile(f"{_MARKUP.pattern}|{_REFERENCE.pattern}")
"""For where ``#12`` would mean something else than in the plan."""
_MARKUP_IN_BODY = re.compile(rf"{_MARKUP_OR_REFERENCE.pattern}|^\W*/|[*~\\<]|&#?\w+;|\b_|^[>#\[]")
"""In a body, a word could also be a command or Markdown, and a reference could make a link."""


def title_of(line: Words, above: Words | None, source: str, *, may_cite: bool = False) -> str:
    """Code stays code. A word that would be a mention or markup becomes code; a person's name loses its ``@``."""
    markup = _MARKUP if may_cite else _MARKUP_OR_REFERENCE
    start = f"{_fit_title(above, source, ABOVE, markup)}: " if above else ""
    return start + _fit_title(line, source, TITLE_LIMIT - len(start), markup)


def write_inert(line: Words, source: str) -> str:
    """Write ``line`` for a body, so that it mentions nobody, links nothing and commands nothing."""
    return _mark_code(line.words, _find_code(line, source), _MARKUP_IN_BODY)


def _fit_title(line: Words, source: str, limit: int, markup: re.Pattern[str]) -> str:
    spans = _find_code(line, source)
    titles = (
        _mark_code(shortened(line.words, size), spans, markup) for size in range(limit, 0, -1)
    )
    return next(title for title in titles if len(title) <= limit)


def _find_code(line: Words, source: str) -> list[str]:
    return [span[2].strip() for span in _SPAN.finditer(source, line.start, line.end)]


def _mark_code(words: str, spans: list[str], markup: re.Pattern[str]) -> str:
    """``words`` have lost the backticks around ``spans``."""
    parts: list[str] = []
    for span in filter(None, spans):
        if found := re.search(rf"(?<!\w(?=\w)){re.escape(span)}(?!(?<=\w)\w)", words):
            parts += _prose(words[: found.start()], markup), code(span)
            words = words[found.end() :]
    parts.append(_prose(words, markup))
    # Two spans of code that touch would be read as one.
    return "".join(
        f" {part}" if before.endswith("`") and part.startswith("`") else part
        for before, part in pairwise(["", *filter(None, parts)])
    )


def _prose(words: str, markup: re.Pattern[str]) -> str:
    named = _PERSON.sub("", words)
    return _WORD.sub(lambda word: code(word[0]) if markup.search(word[0]) else word[0], named)
