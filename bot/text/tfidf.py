"""Finds similar texts by the cosine of their TF-IDF vectors over the keywords of ``words.py``. It is pure and
deterministic.

Index only what the reader may see. Otherwise hidden texts change the weights of words, and so the scores.
"""

import heapq
from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import compress, count
from math import hypot, log
from operator import itemgetter

from bot.text.words import extract_keywords

MAX_BODY_CHARS = 240
"""The number of code points at the start of a body that are indexed."""

TermCounts = Mapping[str, int]


def count_terms(title: str, body: str = "") -> TermCounts:
    """Count how often each keyword occurs in a text. The keywords of the title count twice.

    ``body`` must have no hidden text: see ``to_plain_line``.
    """
    return Counter(extract_keywords(title) * 2 + extract_keywords(body[:MAX_BODY_CHARS]))


class TfidfIndex[Key]:
    """A search index that ranks documents by their TF-IDF similarity to a query.

    Use it as ``TfidfIndex((key, count_terms(title, body)) for …).search(count_terms(query))``.
    """

    def __init__(self, documents: Iterable[tuple[Key, TermCounts]]) -> None:
        self._keys: list[Key] = []
        self._postings: defaultdict[str, array[int]] = defaultdict(lambda: array("I"))
        """For each term, a flat array of pairs: the row of a document that contains the term, and how often it does."""
        for row, (key, term_counts) in enumerate(documents):
            self._keys.append(key)
            for term, frequency in term_counts.items():
                self._postings[term].fromlist([row, frequency])
        squares = [0.0] * len(self._keys)
        for term in self._postings:
            weight = self._compute_idf(term)
            for row, frequency in self._list_postings(term):
                squares[row] += (frequency * weight) ** 2
        self._vector_lengths = array("d", (square**0.5 for square in squares))

    @property
    def keys(self) -> Sequence[Key]:
        """The keys of all documents, in the order in which they were indexed."""
        return self._keys

    def search(self, query: TermCounts, limit: int | None = None) -> list[tuple[Key, float]]:
        """Return up to ``limit`` documents that share a term with ``query``, each with its score, the best first.

        Documents with equal scores keep the order of the index. Scores are between 0 and 1, and an identical
        text has 1.
        """
        query_length = hypot(*(frequency * self._compute_idf(term) for term, frequency in query.items()))
        dot_products = [0.0] * len(self._keys)
        for term, query_frequency in query.items():
            weight = query_frequency * self._compute_idf(term) ** 2 / query_length
            for row, frequency in self._list_postings(term):
                dot_products[row] += weight * frequency
        matching_rows = compress(count(), dot_products)
        scores = {row: dot_products[row] / self._vector_lengths[row] for row in matching_rows}
        best_rows = scores if limit is None else sorted(heapq.nlargest(limit, scores, key=scores.__getitem__))
        matches = [(self._keys[row], round(scores[row], 6)) for row in best_rows]
        return sorted(matches, key=itemgetter(1), reverse=True)

    def _list_postings(self, term: str) -> Iterable[tuple[int, int]]:
        """Return the row of each document that contains ``term``, with the number of occurrences."""
        numbers = iter(self._postings.get(term, ()))
        return zip(numbers, numbers, strict=True)

    def _compute_idf(self, term: str) -> float:
        """Return the smoothed inverse document frequency of ``term``."""
        return 1 + log((1 + len(self._keys)) / (1 + len(self._postings.get(term, ())) // 2))
