"""A registry that features add rows to cannot be read until the features are registered."""

import pytest

from bot.basics import registry
from bot.basics.errors import BrokenInvariant
from bot.basics.registry import Registry, cache_until_registries_change, register_on_first_read


def test_reading_registry_too_early_raises_error_naming_register_features() -> None:
    with pytest.raises(BrokenInvariant, match=r"call register_features\(\)"):
        _ = Registry("core").rows


def test_refilling_registry_replaces_feature_rows_and_derived_values() -> None:
    numbers = Registry(1)
    total = cache_until_registries_change(lambda: sum(numbers.rows))
    numbers.set_feature_rows([2, 3])
    assert (numbers.rows, total()) == ((1, 2, 3), 6)

    numbers.set_feature_rows([10])
    assert (numbers.rows, total()) == ((1, 10), 11)


def test_deferred_registration_runs_once_on_first_registry_read(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "_deferred_registrations", [])
    numbers, waiting = Registry(1), [[2]]
    register_on_first_read(lambda: numbers.set_feature_rows(waiting.pop()))

    assert waiting
    assert numbers.rows == numbers.rows == (1, 2)
