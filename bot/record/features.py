"""Gives the layers below the features access to them: by name and on first use, so that no import goes upwards.

So the log is always read with all features known, whatever was imported before. Do not call it while modules are
loaded.
"""

from functools import cache
from importlib import import_module
from types import ModuleType
from typing import Any, TypeVar

Row = TypeVar("Row")


def features() -> tuple[Any, ...]:
    """``FEATURES`` of ``bot.features``; ``bot/orchestrator/feature.py`` documents the fields."""
    found: tuple[Any, ...] = _module().FEATURES
    return found


def with_features(core: tuple[Row, ...], name: str) -> tuple[Row, ...]:
    """The rows of the core, then those of the features, from their field ``name``."""
    listed = _module().FEATURES
    known = _joined.get(name)
    if known is not None and known[0] is core and known[1] is listed:
        return known[2]
    joined = (*core, *(row for feature in listed for row in getattr(feature, name)))
    _joined[name] = core, listed, joined
    return joined


@cache
def _module() -> ModuleType:
    return import_module("bot.feature_list")


_joined: dict[str, tuple[tuple[Any, ...], tuple[Any, ...], tuple[Any, ...]]] = {}
"""By field: the rows of the core and the features that the last answer was made from, and that answer."""
