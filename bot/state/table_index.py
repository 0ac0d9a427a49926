"""Finds the rows of a feature's table by something other than their key, without a scan for each question."""

from collections.abc import Callable, Hashable, Mapping
from typing import Generic

from immutables import Map

from bot.state.model import State
from bot.state.table import Value
from bot.state.tables import FeatureTable
from bot.vocabulary import IssueId


class TableIndex(Generic[Value]):
    """Groups the rows of ``table`` by ``get_group``. It keeps the groups of the last table that cannot change."""

    def __init__(self, table: FeatureTable[IssueId, Value], get_group: Callable[[IssueId, Value], Hashable]) -> None:
        self._table = table
        self._get_group = get_group
        self._last: tuple[object, Mapping[Hashable, Mapping[IssueId, Value]]] = (None, {})

    def find_rows(self, group: Hashable, state: State) -> dict[IssueId, Value]:
        """Return the rows of ``group``, sorted by their items."""
        rows = self._table.of(state)
        last_rows, groups = self._last  # Threads that render share this, so it is read and replaced as one.
        if rows is not last_rows:
            groups = self._group_rows(rows)
            if isinstance(rows, Map):
                self._last = rows, groups
        return dict(sorted(groups.get(group, {}).items()))

    def _group_rows(self, rows: Mapping[IssueId, Value]) -> dict[Hashable, dict[IssueId, Value]]:
        groups: dict[Hashable, dict[IssueId, Value]] = {}
        for item, row in rows.items():
            groups.setdefault(self._get_group(item, row), {})[item] = row
        return groups
