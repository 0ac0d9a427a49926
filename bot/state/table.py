"""The tables of the state: persistent ``Map``s, replaced by ``Transient``s while many entries are folded in a row.

All have the same interface: ``table = table.set(key, value)``. A ``Map`` returns a new one and stays unchanged, and so
do the ``Window`` and ``Part`` that a decision reads. A ``Transient`` is changed in place, which is several times as
fast, so only the fold that made it may hold it.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from enum import Enum
from typing import Any, Final, Generic, Self, TypeAlias, TypeVar

from immutables import Map

Key = TypeVar("Key")
Value = TypeVar("Value")


class _Mark(Enum):
    GONE = "gone"
    UNWRITTEN = "unwritten"


_GONE: Final = _Mark.GONE
_UNWRITTEN: Final = _Mark.UNWRITTEN
_NOTHING: Final[Map[Any, Any]] = Map()


class Window(Mapping[Key, Value], Generic[Key, Value]):
    """A lazy, copy-on-write view of a part of a table. For a few known keys, :class:`Part` is faster.

    ``sees``: whether a key may be read. ``keys`` lists the candidate keys, possibly with duplicates or absent ones."""

    __slots__ = ("_keys", "_sees", "_whole", "_written")

    def __init__(
        self,
        whole: Mapping[Key, Value],
        sees: Callable[[Key], bool],
        keys: Callable[[], Iterable[Key]],
    ) -> None:
        self._whole = whole
        self._sees = sees
        self._keys = keys
        self._written: Map[Key, Value | _Mark] = _NOTHING

    def set(self, key: Key, value: Value) -> "Window[Key, Value]":
        return self._with(key, value)

    def delete(self, key: Key) -> "Window[Key, Value]":
        """Raises KeyError for a missing key."""
        self[key]
        return self._with(key, _GONE)

    def __getitem__(self, key: Key) -> Value:
        found = self._written.get(key, _UNWRITTEN)
        if found is _UNWRITTEN and self._sees(key):
            return self._whole[key]
        if isinstance(found, _Mark):
            raise KeyError(key)
        return found

    def get(self, key: Key, default: Any = None) -> Any:
        """Faster than ``Mapping.get``, which raises and catches an error for each missing key."""
        found = self._written.get(key, _UNWRITTEN)
        if found is _UNWRITTEN:
            return self._whole.get(key, default) if self._sees(key) else default
        return default if found is _GONE else found

    def __contains__(self, key: Any) -> bool:
        return self.get(key, _GONE) is not _GONE

    def __iter__(self) -> Iterator[Key]:
        listed = dict.fromkeys(self._keys()) | dict.fromkeys(self._written)
        return (key for key in listed if key in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def _with(self, key: Key, value: Value | _Mark) -> "Window[Key, Value]":
        window = Window(self._whole, self._sees, self._keys)
        window._written = self._written.set(key, value)
        return window

    def written(self) -> Iterable[Key]:
        """The keys that were written, also those with an unchanged value."""
        return self._written.keys()


class Part(dict[Key, Value]):
    """The values of a few keys of a table. Read as fast as a ``dict``; a write returns a :class:`Window` over it."""

    __slots__ = ("_keys",)
    _keys: Collection[Key]

    def set(self, key: Key, value: Value) -> Window[Key, Value]:
        return self._window().set(key, value)

    def delete(self, key: Key) -> Window[Key, Value]:
        return self._window().delete(key)

    def _window(self) -> Window[Key, Value]:
        return Window(self, self.__contains__, self._keys.__iter__)


def part_of(table: Mapping[Key, Value], keys: Collection[Key]) -> Part[Key, Value]:
    part: Part[Key, Value] = Part()
    part._keys = keys  # noqa: SLF001 saves the call of an ``__init__``
    for key in keys:
        if key in table:
            part[key] = table[key]
    return part


def changed(before: Mapping[Key, Value], after: Mapping[Key, Value]) -> Sequence[Key]:
    """The keys of a window whose value differs from that before; only written keys are compared."""
    if after is before:
        return ()
    assert isinstance(after, Window), "decisions are made on slices alone"
    return [key for key in after.written() if after.get(key) != before.get(key)]


__all__ = ["Key", "Table", "Transient", "Value"]


class Transient(dict[Key, Value]):
    """A table that is written in place."""

    __slots__ = ()

    def set(self, key: Key, value: Value) -> Self:
        self[key] = value
        return self

    def delete(self, key: Key) -> Self:
        del self[key]
        return self


Table: TypeAlias = Map[Key, Value] | Transient[Key, Value] | Window[Key, Value] | Part[Key, Value]
