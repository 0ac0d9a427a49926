"""Finds similar texts: the cosine of TF-IDF vectors over the keys of ``words.py``. Pure and deterministic.

Index only what the reader may see. Otherwise hidden texts change the weights of words, and so the scores.
"""

from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from math import hypot, log
from typing import Generic, TypeVar

from bot.text.words import keys

BODY = 240
"""Code points at the start of a body that count."""

Key = TypeVar("Key")
Terms = Mapping[str, int]


def terms(title: str, body: str = "") -> Terms:
    """How often each key occurs; those of the title count twice. ``body``: without hidden text, see ``plain``."""
    return Counter(keys(title) * 2 + keys(body[:BODY]))


class Index(Generic[Key]):
    """Used as ``Index((key, terms(title, body)) for …).search(terms(query))``."""

    def __init__(self, documents: Iterable[tuple[Key, Terms]]) -> None:
        self._keys: list[Key] = []
        self._rows: defaultdict[str, array[int]] = defaultdict(lambda: array("I"))
        """For each term, the documents that have it, each followed by how often."""
        for row, (key, found) in enumerate(documents):
            self._keys.append(key)
            for term, times in found.items():
                self._rows[term].extend((row, times))
        squares = [0.0] * len(self._keys)
        for term in self._rows:
            weight = self._weight(term)
            for row, times in self._having(term):
                squares[row] += (times * weight) ** 2
        self._lengths = array("d", (square**0.5 for square in squares))

    def search(self, query: Terms) -> list[tuple[Key, float]]:
        """The documents that share a term with ``query``, best first; equal ones in the order of the index.

        Scores are between 0 and 1, and an equal text has 1.
        """
        length = hypot(*(times * self._weight(term) for term, times in query.items()))
        sums: defaultdict[int, float] = defaultdict(float)
        for term, asked in query.items():
            weight = asked * self._weight(term) ** 2 / length
            for row, times in self._having(term):
                sums[row] += weight * times
        scores = {row: round(sums[row] / self._lengths[row], 6) for row in sorted(sums)}
        best = sorted(scores, key=scores.__getitem__, reverse=True)
        return [(self._keys[row], scores[row]) for row in best]

    def _having(self, term: str) -> Iterable[tuple[int, int]]:
        numbers = iter(self._rows.get(term, ()))
        return zip(numbers, numbers, strict=True)

    def _weight(self, term: str) -> float:
        """The smoothed inverse document frequency."""
        return 1 + log((1 + len(self._keys)) / (1 + len(self._rows.get(term, ())) // 2))
