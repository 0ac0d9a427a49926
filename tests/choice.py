"""Selects the cases of a parametrized test that run outside the long run: named ones, or enough to use every value."""

from collections import Counter
from collections.abc import Collection, Hashable, Iterable, Sequence
from itertools import groupby
from random import Random

import pytest


def mark_long_except(values: Iterable[object], *quick: object) -> list[object]:
    """Return ``values`` as the cases of one parameter, all marked as long except those in ``quick``."""
    cases = list(values)
    assert all(value in cases for value in quick), "a quick case is not among the values"
    return [case if case in quick else pytest.param(case, marks=pytest.mark.long) for case in cases]


def select_covering_indexes(combinations: Sequence[Collection[Hashable]], times: int) -> set[int]:
    """Return the indexes of a small subset of ``combinations`` in which each value occurs at least ``times`` times.

    A value that occurs less often than that in all combinations is included every time. The selection is
    deterministic.
    """
    occurrences = Counter(value for combination in combinations for value in combination)
    missing = Counter({value: min(times, count) for value, count in occurrences.items()})
    candidates = list(range(len(combinations)))
    Random(1).shuffle(candidates)
    chosen: set[int] = set()
    while +missing:
        best = max(candidates, key=lambda index: sum(missing[value] > 0 for value in combinations[index]))
        candidates.remove(best)
        chosen.add(best)
        missing.subtract(combinations[best])
    return chosen


def list_redundant_cases(items: Iterable[pytest.Item]) -> list[pytest.Item]:
    """Return the cases that only the long run has, of the parametrized tests that are marked ``each_choice(times)``."""
    redundant: list[pytest.Item] = []
    for _, tests in groupby(items, lambda item: item.nodeid.partition("[")[0]):
        cases = list(tests)
        mark = cases[0].get_closest_marker("each_choice")
        if mark:
            chosen = select_covering_indexes([_get_parameter_pairs(item) for item in cases], *mark.args)
            redundant += (item for index, item in enumerate(cases) if index not in chosen)
    return redundant


def _get_parameter_pairs(item: pytest.Item) -> set[Hashable]:
    assert isinstance(item, pytest.Function)
    return set(item.callspec.params.items())
