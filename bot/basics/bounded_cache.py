"""Provides a cache that drops its oldest entries when it is full."""

from collections import OrderedDict
from collections.abc import Callable, ItemsView, ValuesView


class BoundedCache[Key, Value]:
    """Holds values by key, and drops the oldest once their sizes add up to more than ``max_size``.

    Each value has the size 1, unless ``measure`` says otherwise. Whoever reads with ``get_and_renew`` has the
    least recently used entries dropped first.
    """

    def __init__(self, max_size: int, measure: Callable[[Value], int] = lambda _: 1) -> None:
        self.max_size = max_size
        self._measure = measure
        self._size = 0
        self._entries: OrderedDict[Key, Value] = OrderedDict()

    def __len__(self) -> int:
        return len(self._entries)

    def __contains__(self, key: Key) -> bool:
        return key in self._entries

    def __getitem__(self, key: Key) -> Value:
        return self._entries[key]

    def items(self) -> ItemsView[Key, Value]:
        return self._entries.items()

    def values(self) -> ValuesView[Value]:
        return self._entries.values()

    def get(self, key: Key) -> Value | None:
        return self._entries.get(key)

    def get_and_renew(self, key: Key) -> Value | None:
        """Return the value of ``key`` and make it the newest entry, or return None if there is none."""
        if key not in self._entries:
            return None
        self._entries.move_to_end(key)
        return self._entries[key]

    def put(self, key: Key, value: Value) -> list[Value]:
        """Store ``value``, and return the values that were dropped to make room. A known key keeps its age."""
        if key in self._entries:
            self._size -= self._measure(self._entries[key])
        self._entries[key] = value
        self._size += self._measure(value)
        dropped_values = []
        while self._size > self.max_size:
            _, oldest = self._entries.popitem(last=False)
            self._size -= self._measure(oldest)
            dropped_values.append(oldest)
        return dropped_values

    def pop(self, key: Key) -> Value | None:
        """Remove ``key`` and return its value, or return None if there is none."""
        if key not in self._entries:
            return None
        value = self._entries.pop(key)
        self._size -= self._measure(value)
        return value
