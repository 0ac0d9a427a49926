"""Finds code that a model has copied into a text whose readers may not see it. Pure.

It finds runs of words, spans of code, paths, and names such as ``fee_rate``. It cannot find a paraphrase.
"""

import re
from collections.abc import Iterable, Iterator

RUN = 6
"""So many words in a row are a quote. In a span of code or a whole line, ``SHORT_RUN`` are."""
SHORT_RUN = 3

_WORD = re.compile(r"\w+")
_NAME = re.compile(r"\b(?=\w{6})\w*(?:[^\W_]_[^\W_]|[a-z][A-Z])\w*|\b(?=\w*\d)\w{10,}")
_FILE = re.compile(r"[\w-]+(?:/[\w.-]+)+\.[A-Za-z]\w*")
_CODE = re.compile(r"`([^`\n]+)`")
_FENCED = re.compile(r"(```+|~~~+).*?(?:\1|\Z)", re.DOTALL)
_SYNTAX = re.compile(r"[=(\[{]")


class PrivateCode:
    """``private``: the texts that the readers may not see. ``known``: what they may; a quote of that is none."""

    def __init__(self, private: Iterable[str], known: Iterable[str]) -> None:
        self._private = "\n".join(private)
        self._known = "\n".join(known)
        self._private_words = _join_words(self._private)
        self._known_words = _join_words(self._known)

    def is_quoted_in(self, text: str) -> bool:
        pieces = (*_NAME.findall(text), *_FILE.findall(text), *_find_runs(text))
        if any(self._is_private(_join_words(piece)) for piece in pieces):
            return True
        words = _join_words(text)
        statements = (
            _join_words(line) for line in self._private.split("\n") if _SYNTAX.search(line)
        )
        long_ones = (line for line in statements if len(line.split()) >= SHORT_RUN)
        return any(line in words and self._is_private(line) for line in long_ones)

    def _is_private(self, words: str) -> bool:
        return words in self._private_words and words not in self._known_words


def drop_code_blocks(markdown: str) -> str:
    return _FENCED.sub("", markdown)


def find_code_blocks(markdown: str) -> tuple[str, ...]:
    return tuple(block[0] for block in _FENCED.finditer(markdown))


def find_code(markdown: str) -> tuple[str, ...]:
    """Return the blocks and spans of code, and the names and paths in the prose."""
    pieces = (piece for form in (_CODE, _NAME, _FILE) for piece in form.findall(markdown))
    return (*find_code_blocks(markdown), *pieces)


def _find_runs(text: str) -> Iterator[str]:
    words = _WORD.findall(text)
    for start in range(len(words) - RUN + 1):
        yield " ".join(words[start : start + RUN])
    for span in _CODE.findall(text):
        if len(_WORD.findall(span)) >= (2 if _SYNTAX.search(span) else SHORT_RUN):
            yield span


def _join_words(text: str) -> str:
    """Return only the words, with a blank before and after each, so that no change of layout hides a quote."""
    return f" {' '.join(_WORD.findall(text.casefold()))} "
