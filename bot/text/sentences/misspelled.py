"""Words with one wrong, missing, added or swapped letter."""

from collections import defaultdict
from functools import cache

from bot.text.phrases import PHRASES
from bot.text.relations import RelationWord

_SHORTEST = 9
"""The shortest phrase that is corrected, in letters: shorter ones are too similar to other words."""


def meant(written: str) -> RelationWord | None:
    """The relation of ``written`` if it is a phrase with one typo: ``bloked by``."""
    near = _by_length().get((written[:1], len(written)), ()) if len(written) >= _SHORTEST else ()
    return next((PHRASES[known] for known in near if _is_slip(known, written)), None)


@cache
def _by_length() -> dict[tuple[str, int], list[str]]:
    """The phrases that words with this first letter and this length may mean."""
    index = defaultdict[tuple[str, int], list[str]](list)
    for phrase in PHRASES:
        if len(phrase) < _SHORTEST:
            continue
        for length in range(len(phrase) - 1, len(phrase) + 2):
            index[phrase[0], length].append(phrase)
    return index


def _is_slip(known: str, written: str) -> bool:
    """Whether ``written`` is ``known`` with one typo."""
    if known[1] != written[1] and known[-1] != written[-1] and known[-2] != written[-2]:
        return False
    pairs = zip(known, written, strict=False)
    at = next(
        (index for index, (expected, actual) in enumerate(pairs) if expected != actual),
        min(len(known), len(written)),
    )
    one = known[at:]
    other = written[at:]
    swapped = one[:2] == other[:2][::-1] and one[2:] == other[2:]
    return swapped or one[1:] in (other[1:], other) or other[1:] == one
