"""The tables of the state: persistent ``Map``s, replaced by ``Transient``s while many entries are folded in a row.

All have the same interface: ``table = table.set(key, value)``. A ``Map`` returns a new one and stays unchanged, and so
do the ``Window`` and ``Part`` that a decision reads. A ``Transient`` is changed in place, which is several times as
fast, so only the fold that made it may hold it.
"""

from typing import Self, TypeAlias

from immutables import Map

from bot.state.window import Key, Part, Value, Window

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
