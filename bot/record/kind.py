"""The names of types in the log. A class may be renamed or moved; its name here never changes."""

from collections.abc import Callable, Mapping
from typing import TypeVar, dataclass_transform

from bot.frozen import dataclass, field
from bot.registry import Registry

Noun = TypeVar("Noun")

_nouns: dict[str, type] = {}
_kinds: dict[type, str] = {}

NOUNS: Mapping[str, type] = _nouns
"""The class of each name."""
KINDS: Mapping[type, str] = _kinds
"""The name of each class."""
ALL_KINDS = Registry[str]()
"""All names. ``NOUNS`` has only those of the modules that are imported so far."""


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def kind(name: str) -> Callable[[type[Noun]], type[Noun]]:
    """Make the class a frozen dataclass, called ``name`` in the log. Raises ValueError if one of the two is taken."""

    def register(noun: type[Noun]) -> type[Noun]:
        if name in _nouns:
            raise ValueError(f"{name!r} is the kind of {_nouns[name].__name__} already")
        if noun in _kinds:
            raise ValueError(f"{noun.__name__} is of the kind {_kinds[noun]!r} already")
        noun = dataclass(frozen=True, slots=True)(noun)
        _nouns[name] = noun
        _kinds[noun] = name
        return noun

    return register


@dataclass(frozen=True, slots=True)
class Fact:
    """Something that a decision found out. The row of ``Fold`` for its class writes it into the state."""
