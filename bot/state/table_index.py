"""Finds the rows of a feature's table by something other than their key, without a scan for each question."""

from collections.abc import Callable, Hashable, Mapping

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import IssueId
from bot.state.model import State
from bot.state.tables import FeatureTable


def derive_once[Value, Derived](
    table: FeatureTable[IssueId, Value], derive: Callable[[Mapping[IssueId, Value]], Derived]
) -> Callable[[State], Derived]:
    """Return a function that applies ``derive`` to a state's ``table``, and reuses the result until that changes."""
    last: tuple[object, Derived] | None = None

    def get_derived(state: State) -> Derived:
        nonlocal last
        rows = table.of(state)
        known = last  # A thread that renders may replace it meanwhile.
        if known and known[0] is rows:
            return known[1]
        derived = derive(rows)
        if isinstance(rows, Map):  # Other kinds of table change in place, or live for one decision.
            last = rows, derived
        return derived

    return get_derived


class TableIndex[Value]:
    """Groups the rows of ``table`` by ``get_group``."""

    def __init__(self, table: FeatureTable[IssueId, Value], get_group: Callable[[IssueId, Value], Hashable]) -> None:
        self._get_group = get_group
        self._get_groups = derive_once(table, self._group_rows)

    def find_rows(self, group: Hashable, state: State) -> dict[IssueId, Value]:
        """Return the rows of ``group``, sorted by their items."""
        return dict(sorted(self._get_groups(state).get(group, {}).items()))

    def _group_rows(self, rows: Mapping[IssueId, Value]) -> dict[Hashable, dict[IssueId, Value]]:
        groups: dict[Hashable, dict[IssueId, Value]] = {}
        for item, row in rows.items():
            groups.setdefault(self._get_group(item, row), {})[item] = row
        return groups
