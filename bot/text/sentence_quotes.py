"""Finds the sentence around some words of a text, so that a reader can judge what they were said of."""

from bot.text.bot_address import find_line_bounds
from bot.text.lazy_pattern import compile_lazily

MAX_CHARS_AROUND = 200
"""The maximum number of code points that are quoted before the words, and after them."""

_SENTENCE_BOUNDARY = compile_lazily(r"(?<![.!?…])[.!?…]+(?:\s+|$)|<!--|-->|<br ?/?>|\|")
"""Matches the end of a sentence, of a table's cell, or of what is visible."""
_LIST_MARKER = compile_lazily(r"^\s*(?:[-*+]\s+)?(?:\[[ xX]\]\s+)?")
_REFERENCE_TO_REPOSITORY = compile_lazily(r"(?:https?://[^\s)>]+|(?<![\w./-])[\w./-]+#[0-9]+)")


def extract_sentence(source: str, start: int, end: int, *, hides_repositories: bool = False) -> str:
    """Return the sentence that contains ``source[start:end]``, without its final sign. A line break ends it too.

    With ``hides_repositories``, each address and each ``name#1`` outside those words becomes an ellipsis.
    """
    line_start = find_line_bounds(source, start)[0]
    line_end = find_line_bounds(source, end)[1]
    before = _LIST_MARKER.sub("", _SENTENCE_BOUNDARY.split(source[line_start:start])[-1])
    after = _SENTENCE_BOUNDARY.split(source[end:line_end], maxsplit=1)[0].rstrip()
    if hides_repositories:
        before = _REFERENCE_TO_REPOSITORY.sub("…", before)
        after = _REFERENCE_TO_REPOSITORY.sub("…", after)
    if len(before) > MAX_CHARS_AROUND:
        before = f"…{before[-MAX_CHARS_AROUND:]}"
    if len(after) > MAX_CHARS_AROUND:
        after = f"{after[:MAX_CHARS_AROUND]}…"
    return f"{before}{source[start:end]}{after}"
