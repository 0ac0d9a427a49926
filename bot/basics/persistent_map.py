"""A mapping that never changes: ``set`` and ``delete`` return a new one, which shares most of its memory with the old.

The state consists of such maps, so the speed of the fold depends on this module. ``docs/dev/decisions.md`` says why
ecos takes no library for it.
"""

from collections.abc import ItemsView, Iterable, Iterator, Mapping, ValuesView
from enum import Enum
from typing import Any, Final, overload

SMALL_SIZE: Final = 32
"""Most writes copy fewer entries than this: all rows of a small map, and else its newest layer."""
LAYER_RATIO: Final = 16
"""A full layer is merged into the one below, unless that is at least so many times as large."""


class _Marker(Enum):
    DELETED = "deleted"


_DELETED: Final = _Marker.DELETED
_create_object: Final = object.__new__
type _Layer[Key, Value] = dict[Key, Value | _Marker]


class Map[Key, Value](Mapping[Key, Value]):
    """An immutable mapping, made of dictionaries that it shares with earlier maps: its rows, and layers of changes.

    A write copies only the newest layer. Each older one is many times as large, and is copied that much more rarely.
    So a read looks into a handful of dictionaries, even if the map has a million rows.

    Invariants: no dictionary is changed once a map has it, and a small map has no layers. The order of the keys
    depends on how the map was built, so sort them where it matters.
    """

    __slots__ = ("_layers", "_rows")

    def __init__(self, rows: Mapping[Key, Value] | Iterable[tuple[Key, Value]] = ()) -> None:
        self._rows: dict[Key, Value] = rows._merge() if isinstance(rows, Map) else dict(rows)  # noqa: SLF001
        self._layers: tuple[_Layer[Key, Value], ...] = ()
        """The newest comes first."""

    def set(self, key: Key, value: Value) -> Map[Key, Value]:
        """Return a new map in which ``key`` has ``value``."""
        changed: Map[Key, Value] = _create_object(Map)  # The fold writes so often that each call counts.
        layers = self._layers
        if layers and len(layers[0]) < SMALL_SIZE:
            newest = layers[0].copy()
            newest[key] = value
            changed._rows, changed._layers = self._rows, (newest,) + layers[1:]  # noqa: RUF005 faster
        elif len(self._rows) < SMALL_SIZE:
            changed._rows, changed._layers = self._rows.copy(), ()
            changed._rows[key] = value
        else:
            return self._begin_layer(key, value)
        return changed

    def delete(self, key: Key) -> Map[Key, Value]:
        """Return a new map without ``key``. Raises KeyError if the key is missing."""
        if len(self._rows) < SMALL_SIZE:
            rows = self._rows.copy()
            del rows[key]
            return _assemble_map(rows, ())
        if key not in self:
            raise KeyError(key)
        return self.set(key, _DELETED)  # type: ignore[arg-type] # A map of this size writes into a layer.

    def update(self, rows: Mapping[Key, Value]) -> Map[Key, Value]:
        """Return a new map that also has ``rows``. It copies the whole map."""
        return _assemble_map({**self._merge(), **rows}, ())

    def __getitem__(self, key: Key) -> Value:
        for layer in self._layers:
            if key in layer:
                value = layer[key]
                if value is _DELETED:
                    raise KeyError(key)
                return value
        return self._rows[key]

    @overload
    def get(self, key: Key, /) -> Value | None: ...
    @overload
    def get(self, key: Key, default: Value, /) -> Value: ...
    @overload
    def get[Default](self, key: Key, default: Default, /) -> Value | Default: ...
    def get(self, key: Key, default: object = None, /) -> object:
        for layer in self._layers:
            if key in layer:
                value = layer[key]
                return default if value is _DELETED else value
        return self._rows.get(key, default)

    def __contains__(self, key: Any) -> bool:
        for layer in self._layers:
            if key in layer:
                return layer[key] is not _DELETED
        return key in self._rows

    def __iter__(self) -> Iterator[Key]:
        return iter(self._merge())

    def items(self) -> ItemsView[Key, Value]:
        return self._merge().items()

    def values(self) -> ValuesView[Value]:
        return self._merge().values()

    def __len__(self) -> int:
        rows = self._rows
        if not self._layers:
            return len(rows)
        changes = _join_layers(self._layers)
        return len(rows) + sum((value is not _DELETED) - (key in rows) for key, value in changes.items())

    def __bool__(self) -> bool:
        if not self._layers:
            return bool(self._rows)
        return len(self._rows) > sum(map(len, self._layers)) or len(self) > 0

    def __eq__(self, other: object) -> bool:
        return self is other or (isinstance(other, Map) and self._merge() == other._merge())

    def __hash__(self) -> int:
        return hash(frozenset(self.items()))  # Frozen records have maps as fields and defaults.

    def __repr__(self) -> str:
        return f"Map({self._merge()!r})"

    def _begin_layer(self, key: Key, value: Value) -> Map[Key, Value]:
        """Write to a large map whose newest layer is full or missing, and merge layers of similar sizes."""
        merged: _Layer[Key, Value] = {key: value}
        if not self._layers:
            return _assemble_map(self._rows, (merged,))
        merged, older = self._layers[0] | merged, self._layers[1:]
        while older and len(merged) * LAYER_RATIO > len(older[0]):
            merged, older = older[0] | merged, older[1:]
        if not older and len(merged) * LAYER_RATIO > len(self._rows):
            return _assemble_map(_apply_changes(self._rows, merged), ())
        return _assemble_map(self._rows, ({}, merged, *older))

    def _merge(self) -> dict[Key, Value]:
        """Return the rows with the changes applied. The result may be shared, so nobody may change it."""
        return _apply_changes(self._rows, _join_layers(self._layers)) if self._layers else self._rows


def _assemble_map[Key, Value](rows: dict[Key, Value], layers: tuple[_Layer[Key, Value], ...]) -> Map[Key, Value]:
    """Return a map that has these very dictionaries. ``Map(rows)`` would copy the first."""
    assembled: Map[Key, Value] = _create_object(Map)
    assembled._rows = rows  # noqa: SLF001
    assembled._layers = layers  # noqa: SLF001
    return assembled


def _join_layers[Key, Value](layers: tuple[_Layer[Key, Value], ...]) -> _Layer[Key, Value]:
    joined: _Layer[Key, Value] = {}
    for layer in reversed(layers):
        joined |= layer
    return joined


def _apply_changes[Key, Value](rows: dict[Key, Value], changes: _Layer[Key, Value]) -> dict[Key, Value]:
    changed: dict[Key, Any] = rows | changes
    for key, value in changes.items():
        if value is _DELETED:
            del changed[key]
    return changed
