"""A table that features add rows to is complete, or cannot be read."""

import pytest

from bot import registry
from bot.errors import BrokenInvariant
from bot.registry import Registry, cache_until_registries_change, register_on_first_read


def test_reading_before_the_features_are_registered_says_what_to_call() -> None:
    with pytest.raises(BrokenInvariant, match=r"call bot\.feature_list\.register_features\(\)"):
        _ = Registry("core").rows


def test_filling_again_replaces_the_rows_of_features_and_what_was_derived() -> None:
    numbers = Registry(1)
    total = cache_until_registries_change(lambda: sum(numbers.rows))
    numbers.set_feature_rows([2, 3])
    assert (numbers.rows, total()) == ((1, 2, 3), 6)

    numbers.set_feature_rows([10])
    assert (numbers.rows, total()) == ((1, 10), 11)


def test_a_deferred_registration_runs_at_the_first_read(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "_deferred_registrations", [])
    numbers, waiting = Registry(1), [[2]]
    register_on_first_read(lambda: numbers.set_feature_rows(waiting.pop()))

    assert waiting
    assert numbers.rows == numbers.rows == (1, 2)
