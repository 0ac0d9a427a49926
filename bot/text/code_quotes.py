"""Finds code that a model has copied into a text whose readers may not see it. Pure.

It finds runs of words, spans of code, paths, and names such as ``fee_rate``. It cannot find a paraphrase.
"""

import re
from collections.abc import Iterable, Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily

MIN_QUOTE_WORDS = 6
"""The number of consecutive words that count as a quote."""
MIN_CODE_QUOTE_WORDS = 3
"""The number of words that count as a quote if they are a span of code or a whole line."""

_WORD = compile_lazily(r"\w+")
_IDENTIFIER = compile_lazily(r"\b(?=\w{6})\w*(?:[^\W_]_[^\W_]|[a-z][A-Z])\w*|\b(?=\w*\d)\w{10,}")
_FILE_PATH = compile_lazily(r"[\w-]+(?:/[\w.-]+)+\.[A-Za-z]\w*")
_CODE_SPAN = compile_lazily(r"`([^`\n]+)`")
_FENCED_BLOCK = compile_lazily(r"(```+|~~~+).*?(?:\1|\Z)", re.DOTALL)
_CODE_PUNCTUATION = compile_lazily(r"[=(\[{]")


class PrivateCodeDetector:
    """Detects whether a text quotes code that its readers may not see.

    ``private`` are the texts that the readers may not see, and ``public`` are those that they may see. Words
    that are in both do not count as a quote.
    """

    def __init__(self, private: Iterable[str], public: Iterable[str]) -> None:
        self._private = "\n".join(private)
        self._public = "\n".join(public)
        self._private_words = _normalize_words(self._private)
        self._public_words = _normalize_words(self._public)

    def is_quoted_in(self, text: str) -> bool:
        """Return whether ``text`` has an identifier, a path, a word sequence or a statement that is only in
        the private code.
        """
        if any(map(self._is_private, _list_quotable_phrases(text))):
            return True
        words = _normalize_words(text)
        return any(line in words and self._is_private(line) for line in _list_statements(self._private))

    def _is_private(self, words: str) -> bool:
        return words in self._private_words and words not in self._public_words


def find_shared_phrases(texts: Sequence[str], files: Iterable[str]) -> tuple[str, ...]:
    """Return what ``texts`` may have copied from ``files``.

    For these texts, the result can stand in for the files in a ``PrivateCodeDetector``.
    """
    sought = {phrase: {*phrase.split()} for text in texts for phrase in _list_quotable_phrases(text)}
    text_words = _normalize_words("\n".join(texts))
    vocabulary = {*text_words.split()}
    found = set[str]()
    for file in files:
        file_words = _normalize_words(file)
        shared_words = vocabulary.intersection(file_words.split())
        found.update(phrase for phrase, words in sought.items() if words <= shared_words and phrase in file_words)
        # With the bracket, the detector takes the line for a statement again.
        found.update(
            f"{line}(" for line in _list_statements(file) if vocabulary.issuperset(line.split()) and line in text_words
        )
    return tuple(sorted(found))


def _list_quotable_phrases(text: str) -> Iterator[str]:
    """Yield the normalized identifiers, paths and word sequences of ``text``."""
    pieces = (*_IDENTIFIER.findall(text), *_FILE_PATH.findall(text), *_find_word_sequences(text))
    return map(_normalize_words, pieces)


def _list_statements(code: str) -> Iterator[str]:
    """Yield the normalized lines of ``code`` that are statements, and long enough to count as a quote."""
    lines = (_normalize_words(line) for line in code.split("\n") if _CODE_PUNCTUATION.search(line))
    return (line for line in lines if len(line.split()) >= MIN_CODE_QUOTE_WORDS)


def drop_code_blocks(markdown: str) -> str:
    return _FENCED_BLOCK.sub("", markdown)


def find_code_blocks(markdown: str) -> tuple[str, ...]:
    return tuple(block[0] for block in _FENCED_BLOCK.finditer(markdown))


def find_code_fragments(markdown: str) -> tuple[str, ...]:
    """Return the code blocks and code spans of ``markdown``, and the identifiers and paths in its prose."""
    pieces = (piece for pattern in (_CODE_SPAN, _IDENTIFIER, _FILE_PATH) for piece in pattern.findall(markdown))
    return (*find_code_blocks(markdown), *pieces)


def _find_word_sequences(text: str) -> Iterator[str]:
    """Yield the word sequences and code spans of ``text`` that are long enough to count as a quote."""
    words = _WORD.findall(text)
    for start in range(len(words) - MIN_QUOTE_WORDS + 1):
        yield " ".join(words[start : start + MIN_QUOTE_WORDS])
    for span in _CODE_SPAN.findall(text):
        if len(_WORD.findall(span)) >= (2 if _CODE_PUNCTUATION.search(span) else MIN_CODE_QUOTE_WORDS):
            yield span


def _normalize_words(text: str) -> str:
    """Return only the words of ``text``, case-folded and each between spaces, so that no change of layout
    hides a quote.
    """
    return f" {' '.join(_WORD.findall(text.casefold()))} "
