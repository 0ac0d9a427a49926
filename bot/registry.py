"""Tables that features add rows to. The code that reads a table owns it, and ``bot/feature_list.py`` fills them all.

So no import goes upwards. A table that was not filled cannot be read: nothing runs with features missing.
"""

from collections.abc import Callable, Iterable
from functools import cache, cached_property
from typing import Generic, ParamSpec, TypeVar, cast

from bot.errors import BrokenInvariant

Row = TypeVar("Row")
Result = TypeVar("Result")
Arguments = ParamSpec("Arguments")

_cache_clears: list[Callable[[], None]] = []
_deferred: list[Callable[[], None]] = []


class Registry(Generic[Row]):
    """``core``: the rows that belong to no feature. Features must not read ``rows`` while they are imported."""

    def __init__(self, *core: Row) -> None:
        self.core = core

    @cached_property
    def rows(self) -> tuple[Row, ...]:
        """The rows of the core, then those of the features. Raises BrokenInvariant if these are not registered."""
        for register in _deferred:
            register()
        if "rows" not in vars(self):
            raise BrokenInvariant(
                "the features are not registered: call bot.feature_list.register_features() first"
            )
        return self.rows

    def fill(self, rows: Iterable[Row]) -> None:
        """Replace the rows of the features."""
        self.rows = (*self.core, *rows)
        for clear in _cache_clears:
            clear()


def derived(function: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
    """Like ``functools.cache``, for what is computed from registries: filling one empties the cache."""
    cached = cache(function)
    _cache_clears.append(cached.cache_clear)
    return cast(Callable[Arguments, Result], cached)


def register_on_first_read(register: Callable[[], None]) -> None:
    """For a program that may not need the features, which take long to import."""
    _deferred[:] = [register]
