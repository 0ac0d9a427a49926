"""The subset of parameter combinations outside the long run still covers every parameter value."""

from itertools import product

import pytest

from tests.choice import select_covering_indexes

MANY = [set(combination) for combination in product(range(20), "abc", ("new", "old"))]


@pytest.mark.parametrize("times", [1, 2])
def test_selected_combinations_cover_each_value_the_requested_number_of_times(times: int) -> None:
    chosen = [MANY[nth] for nth in select_covering_indexes(MANY, times)]

    assert len(chosen) <= 30 * times < len(MANY)
    for value in set().union(*MANY):
        assert sum(value in combination for combination in chosen) >= times


def test_all_combinations_are_selected_when_values_are_rarer_than_requested() -> None:
    assert select_covering_indexes([{"a", 1}, {"b", 1}, {"b", 2}], times=3) == {0, 1, 2}


def test_selection_of_combinations_is_deterministic() -> None:
    assert select_covering_indexes(MANY, 1) == select_covering_indexes(MANY, 1)
