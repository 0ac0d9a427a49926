"""A mapping that never changes: ``set`` and ``delete`` return a new one, which shares most of its memory with the old.

The state consists of such maps, so the speed of the fold depends on this module. ``docs/dev/decisions.md`` says why
ecos takes no library for it.
"""

from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from enum import Enum
from typing import Any, Final, TypeVar, overload

Key = TypeVar("Key")
Value = TypeVar("Value")
Default = TypeVar("Default")

SMALL_SIZE: Final = 64
"""A write to a map with fewer rows copies all of them, which is faster than keeping the change apart."""


class _Marker(Enum):
    DELETED = "deleted"


_DELETED: Final = _Marker.DELETED
_NO_CHANGES: Final[dict[Any, Any]] = {}


class Map(Mapping[Key, Value]):
    """An immutable mapping, made of two dictionaries: the rows that it shares with earlier maps, and the changes since.

    A write copies only the changes. Once they outnumber about the square root of the rows, it merges them into new
    rows. So that root is what a write costs on average, and a read is at most two lookups.

    Invariants: neither dictionary is changed once a map has it, and a small map has no changes. The order of the keys
    depends on how the map was built, so sort them where it matters.
    """

    __slots__ = ("_changes", "_rows")

    def __init__(self, rows: Mapping[Key, Value] | Iterable[tuple[Key, Value]] = ()) -> None:
        self._rows: dict[Key, Value] = rows._merge() if isinstance(rows, Map) else dict(rows)  # noqa: SLF001
        self._changes: dict[Key, Value | _Marker] = _NO_CHANGES

    def set(self, key: Key, value: Value) -> "Map[Key, Value]":
        """Return a new map in which ``key`` has ``value``."""
        if len(self._rows) >= SMALL_SIZE:
            return self._add_change(key, value)
        rows = self._rows.copy()
        rows[key] = value
        return _assemble_map(rows, _NO_CHANGES)

    def delete(self, key: Key) -> "Map[Key, Value]":
        """Return a new map without ``key``. Raises KeyError if the key is missing."""
        if len(self._rows) >= SMALL_SIZE:
            if key not in self:
                raise KeyError(key)
            return self._add_change(key, _DELETED)
        rows = self._rows.copy()
        del rows[key]
        return _assemble_map(rows, _NO_CHANGES)

    def update(self, rows: Mapping[Key, Value]) -> "Map[Key, Value]":
        """Return a new map that also has ``rows``. It copies the whole map."""
        return _assemble_map({**self._merge(), **rows}, _NO_CHANGES)

    def __getitem__(self, key: Key) -> Value:
        if not self._changes or key not in self._changes:
            return self._rows[key]
        value = self._changes[key]
        if value is _DELETED:
            raise KeyError(key)
        return value

    @overload
    def get(self, key: Key, /) -> Value | None: ...
    @overload
    def get(self, key: Key, default: Value, /) -> Value: ...
    @overload
    def get(self, key: Key, default: Default, /) -> Value | Default: ...
    def get(self, key: Key, default: object = None, /) -> object:
        if not self._changes or key not in self._changes:
            return self._rows.get(key, default)
        value = self._changes[key]
        return default if value is _DELETED else value

    def __contains__(self, key: Any) -> bool:
        if not self._changes or key not in self._changes:
            return key in self._rows
        return self._changes[key] is not _DELETED

    def __iter__(self) -> Iterator[Key]:
        return iter(self._merge())

    def items(self) -> ItemsView[Key, Value]:
        return self._merge().items()

    def values(self) -> ValuesView[Value]:
        return self._merge().values()

    def __len__(self) -> int:
        rows = self._rows
        return len(rows) + sum((value is not _DELETED) - (key in rows) for key, value in self._changes.items())

    def __bool__(self) -> bool:
        return bool(self._rows)  # There are always fewer changes than rows.

    def __eq__(self, other: object) -> bool:
        return self is other or (isinstance(other, Map) and self._merge() == other._merge())

    def __hash__(self) -> int:
        return hash(frozenset(self.items()))  # Frozen records have maps as fields and defaults.

    def __repr__(self) -> str:
        return f"Map({self._merge()!r})"

    def _add_change(self, key: Key, value: Value | _Marker) -> "Map[Key, Value]":
        changes = self._changes.copy()
        changes[key] = value
        changed = _assemble_map(self._rows, changes)
        if len(changes) ** 2 > 2 * len(self._rows):
            return _assemble_map(changed._merge(), _NO_CHANGES)  # noqa: SLF001
        return changed

    def _merge(self) -> dict[Key, Value]:
        """Return the rows with the changes applied. The result may be shared, so nobody may change it."""
        if not self._changes:
            return self._rows
        rows = self._rows.copy()
        for key, value in self._changes.items():
            if value is _DELETED:
                rows.pop(key, None)
            else:
                rows[key] = value
        return rows


def _assemble_map(rows: dict[Key, Value], changes: dict[Key, Value | _Marker]) -> Map[Key, Value]:
    """Return a map that has these very dictionaries. ``Map(rows)`` would copy the first."""
    assembled: Map[Key, Value] = object.__new__(Map)
    assembled._rows = rows  # noqa: SLF001
    assembled._changes = changes  # noqa: SLF001
    return assembled
