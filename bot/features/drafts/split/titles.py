"""The title of an issue that is made from a line of the plan, without a model. Pure."""

import re

from bot.crews.proposal import TITLE_LIMIT
from bot.text.entries import Entry
from bot.text.escape import code
from bot.text.plain import shortened

ABOVE = 50
"""Code points of a title for the line or heading that the line is under."""
_SPAN = re.compile(r"(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)")
_PERSON = re.compile(r"(?<![^\s(])@(?=[A-Za-z0-9-]++(?!/))")
_WORD = re.compile(r"\S*[^\s.,;]")
_MARKUP = re.compile(r"(?<![A-Za-z0-9])@\w|<[\w/!?]|`|\][(:]|://|\bwww\.")


def title_of(line: Entry, above: Entry | None, source: str) -> str:
    """Code stays code. A word that would be a mention or markup becomes code; a person's name loses its ``@``."""
    start = f"{_fitted(above, source, ABOVE)}: " if above else ""
    return start + _fitted(line, source, TITLE_LIMIT - len(start))


def _fitted(line: Entry, source: str, limit: int) -> str:
    spans = [one[2].strip() for one in _SPAN.finditer(source, line.start, line.end)]
    titles = (_marked(shortened(line.words, size), spans) for size in range(limit, 0, -1))
    return next(one for one in titles if len(one) <= limit)


def _marked(words: str, spans: list[str]) -> str:
    """``words`` have lost the backticks around ``spans``."""
    parts: list[str] = []
    for span in filter(None, spans):
        if found := re.search(rf"(?<!\w(?=\w)){re.escape(span)}(?!(?<=\w)\w)", words):
            parts += _prose(words[: found.start()]), code(span)
            words = words[found.end() :]
    return "".join((*parts, _prose(words)))


def _prose(words: str) -> str:
    named = _PERSON.sub("", words)
    return _WORD.sub(lambda one: code(one[0]) if _MARKUP.search(one[0]) else one[0], named)
