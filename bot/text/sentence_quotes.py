"""Finds the sentence around some words of a text, so that a reader can judge what they were said of."""

import re

from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily
from bot.text.phrases import RELATION_PHRASES
from bot.text.relations import normalize_words
from bot.text.sentences.word_lists import COMMON_WORDS, PREPOSITIONS

MAX_CHARS_AROUND = 200
"""The maximum number of code points that are quoted before the words, and after them."""

_SENTENCE_BOUNDARY = compile_lazily(r"(?<![.!?…])[.!?…]+(?:\s+|$)|<!--|-->|<br ?/?>|\|")
"""Matches the end of a sentence, of a table's cell, or of what is visible."""
_BREAK_WITHIN_SENTENCE = compile_lazily(r"(?<=[^\W\d_]|,) ?\r?\n[ \t]*(?=[a-zà-ÿ])")
_LIST_MARKER = compile_lazily(r"^\s*(?:[-*+]\s+)?(?:\[[ xX]\]\s+)?")
_REFERENCE_TO_REPOSITORY = compile_lazily(
    r"\[[^\[\]]*\]\([^()\s]*\)"
    r"|(?<![\w./-])[\w./-]+#[0-9]+"
    r"|(?<![\w.-])[\w.-]+(?::[0-9]*)?/[^\s)>,;]+(?:\s#[0-9]+)?"
    r"|(?<![\w.#-])(?P<word>[\w.-]+)[*_`]*\s+#[0-9]+"
)
"""Matches a Markdown link, ``web#7``, an address or ``acme/web``, and any word before a number, as in ``web #7``."""
_WORDS_BEFORE_NUMBERS = COMMON_WORDS | PREPOSITIONS | {phrase.split()[-1] for phrase in RELATION_PHRASES}
"""Any other word before ``#7`` may name a repository. Looking it up would tell which hidden ones exist."""


def extract_sentence(source: str, start: int, end: int, *, hides_repositories: bool = False) -> str:
    """Return the sentence that contains ``source[start:end]``, without its final sign.

    A line break ends it too, unless the next line goes on in lower case. With ``hides_repositories``, only the item
    that ends those words keeps the name of its repository.
    """
    source = _BREAK_WITHIN_SENTENCE.sub(lambda line_break: " " * len(line_break[0]), source)
    line_start = find_line_bounds(source, start)[0]
    line_end = find_line_bounds(source, end)[1]
    before = _LIST_MARKER.sub("", _SENTENCE_BOUNDARY.split(source[line_start:start])[-1])
    words = source[start:end]
    after = _SENTENCE_BOUNDARY.split(source[end:line_end], maxsplit=1)[0].rstrip()
    if hides_repositories:
        before = _REFERENCE_TO_REPOSITORY.sub(_mask_reference, before)
        words = hide_repositories_before_last_item(words)
        after = _REFERENCE_TO_REPOSITORY.sub(_mask_reference, after)
    if len(before) > MAX_CHARS_AROUND:
        before = f"…{before[-MAX_CHARS_AROUND:]}"
    if len(after) > MAX_CHARS_AROUND:
        after = f"{after[:MAX_CHARS_AROUND]}…"
    return " ".join(f"{before}{words}{after}".split())


def hide_repositories_before_last_item(words: str) -> str:
    """Return the ``words`` that make a link, with an ellipsis for each earlier item that names a repository."""

    def mask_unless_last(reference: re.Match[str]) -> str:
        is_last = not any(map(str.isalnum, words[reference.end() :]))
        return reference[0] if is_last else _mask_reference(reference)

    return _REFERENCE_TO_REPOSITORY.sub(mask_unless_last, words)


def _mask_reference(reference: re.Match[str]) -> str:
    word = reference["word"]
    return reference[0] if word and normalize_words(word) in _WORDS_BEFORE_NUMBERS else "…"
