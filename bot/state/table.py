"""Defines the kinds of table that the state consists of.

Tables are normally persistent ``Map`` objects, and are replaced by ``TransientTable`` objects while many entries
are folded in a row.

All have the same interface: ``table = table.set(key, value)``. A ``Map`` returns a new table and stays
unchanged, and so do the ``TableView`` and ``TableSubset`` that a decision reads. A ``TransientTable`` is changed
in place, which is several times as fast, so only the fold that made it may hold it.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from enum import Enum
from typing import Any, Final, Self

from bot.basics.persistent_map import Map


class _Sentinel(Enum):
    """The markers for a key that was deleted in a view, and for a key that was not written there."""

    GONE = "gone"
    UNWRITTEN = "unwritten"


_DELETED: Final = _Sentinel.GONE
_UNWRITTEN: Final = _Sentinel.UNWRITTEN
_EMPTY_MAP: Final[Map[Any, Any]] = Map()


class TableView[Key, Value](Mapping[Key, Value]):
    """A lazy, copy-on-write view of a part of a table. For a few known keys, :class:`TableSubset` is faster.

    ``sees`` tells whether a key may be read. ``keys`` lists the candidate keys, and may include duplicates or
    keys that the table lacks.
    """

    __slots__ = ("_keys", "_sees", "_whole", "_written")

    def __init__(
        self, whole: Mapping[Key, Value], sees: Callable[[Key], bool], keys: Callable[[], Iterable[Key]]
    ) -> None:
        self._whole = whole
        self._sees = sees
        self._keys = keys
        self._written: Map[Key, Value | _Sentinel] = _EMPTY_MAP

    def set(self, key: Key, value: Value) -> TableView[Key, Value]:
        """Return a new view in which ``key`` has ``value``."""
        return self._copy_with_write(key, value)

    def delete(self, key: Key) -> TableView[Key, Value]:
        """Return a new view without ``key``. Raises KeyError if the key is missing."""
        self[key]
        return self._copy_with_write(key, _DELETED)

    def __getitem__(self, key: Key) -> Value:
        written_value = self._written.get(key, _UNWRITTEN)
        if written_value is _UNWRITTEN and self._sees(key):
            return self._whole[key]
        if isinstance(written_value, _Sentinel):
            raise KeyError(key)
        return written_value

    def get(self, key: Key, default: Any = None) -> Any:
        """Return the value of ``key``, or ``default`` if the view lacks it.

        This is faster than ``Mapping.get``, which raises and catches an error for each missing key.
        """
        written_value = self._written.get(key, _UNWRITTEN)
        if written_value is _UNWRITTEN:
            return self._whole.get(key, default) if self._sees(key) else default
        return default if written_value is _DELETED else written_value

    def __contains__(self, key: Any) -> bool:
        return self.get(key, _DELETED) is not _DELETED

    def __iter__(self) -> Iterator[Key]:
        candidates = dict.fromkeys(self._keys()) | dict.fromkeys(self._written)
        return (key for key in candidates if key in self)

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def _copy_with_write(self, key: Key, value: Value | _Sentinel) -> TableView[Key, Value]:
        view = TableView(self._whole, self._sees, self._keys)
        view._written = self._written.set(key, value)
        return view

    def list_written_keys(self) -> Iterable[Key]:
        """Return the keys that were set or deleted in this view, including those whose value did not change."""
        return self._written.keys()


class TableSubset[Key, Value](dict[Key, Value]):
    """A copy of the rows of a few keys of a table.

    It is as fast to read as a ``dict``. A write leaves it unchanged, and returns a :class:`TableView` over
    it.
    """

    __slots__ = ("_keys",)
    _keys: Collection[Key]

    def set(self, key: Key, value: Value) -> TableView[Key, Value]:
        return self._create_view().set(key, value)

    def delete(self, key: Key) -> TableView[Key, Value]:
        return self._create_view().delete(key)

    def _create_view(self) -> TableView[Key, Value]:
        return TableView(self, self.__contains__, self._keys.__iter__)


def build_table_subset[Key, Value](table: Mapping[Key, Value], keys: Collection[Key]) -> TableSubset[Key, Value]:
    """Return a copy of the rows of ``table`` that have one of ``keys``."""
    subset: TableSubset[Key, Value] = TableSubset()
    subset._keys = keys  # noqa: SLF001 saves the call of an ``__init__``
    for key in keys:
        if key in table:
            subset[key] = table[key]
    return subset


def find_changed_keys[Key, Value](before: Mapping[Key, Value], after: Mapping[Key, Value]) -> Sequence[Key]:
    """Return the keys whose value in the view ``after`` differs from that in ``before``.

    Only the keys that were written in the view are compared.
    """
    if after is before:
        return ()
    assert isinstance(after, TableView), "decisions are made on slices alone"
    return [key for key in after.list_written_keys() if after.get(key) != before.get(key)]


class TransientTable[Key, Value](dict[Key, Value]):
    """A table whose ``set`` and ``delete`` change it in place."""

    __slots__ = ()

    def set(self, key: Key, value: Value) -> Self:
        self[key] = value
        return self

    def delete(self, key: Key) -> Self:
        del self[key]
        return self


type Table[Key, Value] = Map[Key, Value] | TransientTable[Key, Value] | TableView[Key, Value] | TableSubset[Key, Value]
