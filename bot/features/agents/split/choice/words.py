"""Splits the values of ``--repository`` into words, and joins them again. The terminal imports it."""

import re
from collections.abc import Iterable, Iterator

from bot.text.lazy_pattern import compile_lazily
from bot.text.searches import QUOTED_VALUE, QUOTES

_ALL_QUOTES = "`'\"“”„«»‘’"
_NEXT_PART = r",?\s+(?:except\s|sauf\s|[\"'`]?(?:file|language|text|topic|users):)|\s*$"
# A shell has taken the quotes from `text:"a b"`, so a value without any goes on after a space.
_SEARCH = compile_lazily(
    rf"(?<![^\s,;])(?:(?P<quoted>(?=.(?:file|text):){QUOTED_VALUE})|(?:file|text):{QUOTED_VALUE}(?![^\s,;.!])"
    rf"|text:.*?(?={_NEXT_PART})|file:.*?(?=[,;]|{_NEXT_PART}))",
    re.IGNORECASE | re.MULTILINE,
)
_WHOLLY_QUOTED = compile_lazily(QUOTED_VALUE)


def split_repository_names(*values: str) -> tuple[str, ...]:
    """Split the names that a person has typed with commas, semicolons or spaces between them.

    Quotes are dropped, which a Windows shell may pass on, and so are the marks of Markdown. A search for a file or
    a text stays as it was typed, and gets quotes, so that the words can be joined and split again.
    """
    return tuple(word for value in values for word in _split_value(unquote(value.strip())))


def join_repository_names(words: Iterable[str]) -> str:
    """Join split names as a person writes them, with no comma around "except"."""
    joined = ""
    follows_name = False
    for word in words:
        is_name = not is_except_word(word)
        joined += (", " if is_name and follows_name else " ") + word
        follows_name = is_name
    return joined.strip()


def is_except_word(word: str) -> bool:
    return word.lower() in ("except", "sauf")


def unquote(text: str) -> str:
    """Return ``text`` without the one pair of quotes that encloses it. French ones have spaces inside."""
    if not _WHOLLY_QUOTED.fullmatch(text):
        return text
    return text[1:-1].strip() if text[0] == "«" else text[1:-1]


def _split_value(value: str) -> Iterator[str]:
    position = 0
    for search in _SEARCH.finditer(value):
        yield from _split_names(value[position : search.start()])
        prefix, _, wanted = (unquote(search[0]) if search["quoted"] else search[0]).partition(":")
        yield f"{prefix}:{_quote(unquote(wanted.strip()))}"
        position = search.end()
    yield from _split_names(value[position:])


def _split_names(names: str) -> Iterator[str]:
    words = names.replace("\\*", "*").replace(",", " ").replace(";", " ").split()
    return filter(None, (word.strip(_ALL_QUOTES).rstrip(".!") for word in words))


def _quote(text: str) -> str:
    opening = next((opening for opening, closing in QUOTES.items() if closing not in text), '"')
    return f"{opening}{text}{QUOTES[opening]}"
