"""Provides registries, which are tables that features add rows to.

The code that reads a table owns it, and ``bot/features/feature_list.py`` fills them all, so the core never imports a
feature. A table that was not filled cannot be read, so nothing runs with features missing.
"""

from collections.abc import Callable, Iterable
from functools import cache, cached_property
from typing import cast

from bot.basics.errors import BrokenInvariant

_cache_clears: list[Callable[[], None]] = []
_deferred_registrations: list[Callable[[], None]] = []


class Registry[Row]:
    """A table with the rows of the core and the rows that features add.

    Features must not read ``rows`` while they are being imported.
    """

    def __init__(self, *core: Row) -> None:
        self.core = core
        """The rows that belong to no feature."""

    @cached_property
    def rows(self) -> tuple[Row, ...]:
        """The rows of the core, then those of the features. Raises BrokenInvariant if these are not registered."""
        for register in _deferred_registrations:
            register()
        if "rows" not in vars(self):
            raise BrokenInvariant("the features are not registered: call register_features() first")
        return self.rows

    def set_feature_rows(self, rows: Iterable[Row]) -> None:
        """Replace the rows of the features, and clear every cache that was computed from a registry."""
        self.rows = (*self.core, *rows)
        for clear in _cache_clears:
            clear()


def cache_until_registries_change[**Arguments, Result](
    function: Callable[Arguments, Result],
) -> Callable[Arguments, Result]:
    """Cache a function that is computed from registries, like ``functools.cache``. Filling a registry clears
    the cache.
    """
    cached = cache(function)
    _cache_clears.append(cached.cache_clear)
    return cast(Callable[Arguments, Result], cached)


def register_on_first_read(register: Callable[[], None]) -> None:
    """Defer ``register`` until a registry is first read.

    This is for a program that may not need the features, which take long to import.
    """
    _deferred_registrations[:] = [register]
