"""Recognizes relation phrases that have one wrong, missing, added or swapped letter."""

from collections import defaultdict
from functools import cache

from bot.text.phrases import RELATION_PHRASES
from bot.text.relations import DirectedRelation

_MIN_PHRASE_LETTERS = 9
"""The length of the shortest phrase that is corrected. Shorter phrases are too similar to other words."""


def match_misspelled_phrase(written: str) -> DirectedRelation | None:
    """Return the relation that ``written`` means if it is a phrase with one typo, such as ``bloked by``, or None."""
    candidates = (
        _index_phrases_by_first_letter_and_length().get((written[:1], len(written)), ())
        if len(written) >= _MIN_PHRASE_LETTERS
        else ()
    )
    return next((RELATION_PHRASES[phrase] for phrase in candidates if _differs_by_one_typo(phrase, written)), None)


@cache
def _index_phrases_by_first_letter_and_length() -> dict[tuple[str, int], list[str]]:
    """Return a table from a first letter and a length to the phrases that a text with that letter and length
    may mean.
    """
    index = defaultdict[tuple[str, int], list[str]](list)
    for phrase in RELATION_PHRASES:
        if len(phrase) < _MIN_PHRASE_LETTERS:
            continue
        for length in range(len(phrase) - 1, len(phrase) + 2):
            index[phrase[0], length].append(phrase)
    return index


def _differs_by_one_typo(phrase: str, written: str) -> bool:
    """Return whether ``written`` is ``phrase`` with one typo."""
    if phrase[1] != written[1] and phrase[-1] != written[-1] and phrase[-2] != written[-2]:
        return False
    pairs = zip(phrase, written, strict=False)
    first_difference = next(
        (index for index, (expected, actual) in enumerate(pairs) if expected != actual), min(len(phrase), len(written))
    )
    phrase_rest = phrase[first_difference:]
    written_rest = written[first_difference:]
    swapped = phrase_rest[:2] == written_rest[:2][::-1] and phrase_rest[2:] == written_rest[2:]
    return swapped or phrase_rest[1:] in (written_rest[1:], written_rest) or written_rest[1:] == phrase_rest
