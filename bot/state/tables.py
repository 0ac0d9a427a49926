"""Defines ``FeatureTable``, with which a feature adds a table of its own to the state.

Such tables are part of branches, slices, snapshots and the state hash. The rows that belong to an item are
removed with it.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import Index, InstallationId, IssueId
from bot.state import keys
from bot.state import table as window
from bot.state.model import State
from bot.state.table import Table, TableView, build_table_subset


class FeatureTable[Key, Value](Record):
    """The declaration of a table that a feature adds to the state, with the methods to read and write it."""

    name: str
    """The table's name in snapshots."""
    key: type[Key]
    value: type[Value]
    item: Callable[[Key, Value], IssueId] | None = None
    """A function that returns the item that a row belongs to. Without it, the keys of the table are items."""
    whole: bool = False
    """Whether every decision may read the whole table. Its rows then belong to no item, unless ``carried`` is set."""
    moved: Callable[[Value, IssueId, IssueId], Value] | None = None
    """A function that returns a value as it is after an item was transferred, or the same object if nothing changes."""
    carried: Callable[[Value, Value | None], Value] | None = None
    """A function that merges the row of a transferred item with the existing row of the new item, if there is one.

    If it is set, the keys are items, and a row moves with its item in a transfer.
    """

    def of(self, state: State) -> Table[Key, Value]:
        """Return the contents of this table in ``state``, for reading."""
        table: Table[Key, Value] = state.tables[self.name]
        return table

    def find_changed_keys(self, before: State, after: State) -> Sequence[Key]:
        """Return the keys whose value differs between the slice ``before`` and its branch ``after``.

        Most decisions write to no feature table, which is checked first.
        """
        if before.tables is after.tables:
            return ()
        tables: object = after.tables
        if type(tables) is SlicedFeatureTables and not tables.is_written(self.name):
            return ()
        old = self.of(before)
        new = self.of(after)
        if not self.whole:
            return window.find_changed_keys(old, new)
        if old is new:
            return ()
        return [key for key in {*old, *new} if old.get(key) != new.get(key)]

    def put(self, branch: State, key: Key, value: Value, index: Index | None) -> None:
        """Set ``key`` to ``value`` as of the log entry ``index``.

        If ``index`` is None, no version changes, so the write supersedes no decision.
        """
        table = self.of(branch)
        changed_table = table.set(key, value)
        if changed_table is not table:  # A replay changes its tables in place.
            self._replace_contents(branch, changed_table)
        if index is not None:
            self._bump_row_version(branch, key, value, index)

    def drop(self, branch: State, key: Key, index: Index) -> None:
        """Remove ``key`` as of the log entry ``index``, which supersedes decisions that read it earlier."""
        table = self.of(branch)
        if key in table or self.item is None:
            self._bump_row_version(branch, key, table.get(key), index)
        if key in table:
            self._replace_contents(branch, table.delete(key))

    def discard(self, branch: State, key: Key) -> None:
        """Remove ``key`` if it is there, without changing a version, so that no decision is superseded."""
        if key in self.of(branch):
            self._replace_contents(branch, self.of(branch).delete(key))

    def get_row_item(self, key: Any, value: Any) -> IssueId:
        """Return the item that the row with ``key`` and ``value`` belongs to."""
        item: IssueId = key if self.item is None else self.item(key, value)
        return item

    def list_keys_for_items(self, state: State, items: Collection[IssueId]) -> list[Any]:
        """List the keys of the rows that belong to ``items``. It scans the table, unless its keys are items."""
        if self.whole and self.carried is None:
            return []
        table = self.of(state)
        if self.item is None:
            return [item for item in items if item in table]
        return [key for key, value in table.items() if self.item(key, value) in items]

    def _replace_contents(self, branch: State, table: Table[Key, Value]) -> None:
        branch.tables = branch.tables.set(self.name, table)

    def _bump_row_version(self, branch: State, key: Key, value: Value | None, index: Index) -> None:
        """Record that the log entry ``index`` changed the version key under which decisions read this row."""
        version_key = keys.REPOSITORIES if self.whole else keys.make_item_key(self.get_row_item(key, value))
        branch.versions = branch.versions.set(version_key, index)


FEATURE_TABLES = Registry[FeatureTable[Any, Any]]()


@cache_until_registries_change
def _get_tables_by_name() -> dict[str, FeatureTable[Any, Any]]:
    return {table.name: table for table in FEATURE_TABLES.rows}


class SlicedFeatureTables(Mapping[str, Table[Any, Any]]):
    """The feature tables as a slice sees them: the rows that belong to ``items``, or all rows of a ``whole`` table.

    Each table's part is built lazily, since a decision reads only a few. As with a ``Map``, ``set`` returns a
    copy.
    """

    __slots__ = ("_items", "_parts", "_state", "_written")

    def __init__(self, state: State, items: Collection[IssueId]) -> None:
        self._state = state
        self._items = items
        self._parts: dict[str, Table[Any, Any]] = {}
        self._written: dict[str, Table[Any, Any]] = {}

    def __getitem__(self, name: str) -> Table[Any, Any]:
        if name in self._written:
            return self._written[name]
        part = self._parts.get(name)
        if part is None:
            part = self._parts[name] = _narrow_table_to_items(_get_tables_by_name()[name], self._state, self._items)
        return part

    def __iter__(self) -> Iterator[str]:
        return iter(self._state.tables)

    def __len__(self) -> int:
        return len(self._state.tables)

    def is_written(self, name: str) -> bool:
        """Return whether the table called ``name`` was replaced since the slice was made."""
        return name in self._written

    def set(self, name: str, table: Table[Any, Any]) -> SlicedFeatureTables:
        """Return a copy in which ``table`` replaces the table called ``name``.

        The copy shares the other tables, so that a table that nobody wrote stays the same object.
        """
        copy = SlicedFeatureTables(self._state, self._items)
        copy._parts = self._parts
        copy._written = self._written | {name: table}
        return copy


def _narrow_table_to_items(table: FeatureTable[Any, Any], state: State, items: Collection[IssueId]) -> Table[Any, Any]:
    """Return the rows of ``table`` that a decision about ``items`` may read."""
    all_rows = table.of(state)
    if table.whole:
        return all_rows
    if table.item is None:
        return build_table_subset(all_rows, items)
    return TableView(
        all_rows,
        lambda key: key in all_rows and table.get_row_item(key, all_rows[key]) in items,
        lambda: table.list_keys_for_items(state, items),
    )


def find_items_in_feature_tables(state: State) -> set[IssueId]:
    """Return the items that own a row in any feature table, not counting the ``whole`` tables."""
    per_item_tables = (table for table in FEATURE_TABLES.rows if not table.whole)
    return {table.get_row_item(key, value) for table in per_item_tables for key, value in table.of(state).items()}


def update_references_after_transfer(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Update the values in feature tables that refer to ``item``, which was transferred and is now ``new_item``."""
    for table in FEATURE_TABLES.rows:
        if (update_value := table.moved) is not None:
            for key, value in [*table.of(branch).items()]:
                if (new_value := update_value(value, item, new_item)) is not value:
                    table.put(branch, key, new_value, index)


def carry_rows_after_transfer(branch: State, item: IssueId, new_item: IssueId, index: Index) -> None:
    """Give the rows of the transferred ``item`` to ``new_item``, in the feature tables that have a
    ``carried`` function.
    """
    for table in FEATURE_TABLES.rows:
        rows = table.of(branch)
        if table.carried is not None and item in rows:
            table.put(branch, new_item, table.carried(rows[item], rows.get(new_item)), index)


def move_installation_rows(branch: State, old: InstallationId, new: InstallationId, index: Index) -> None:
    """Move the rows of the installation ``old`` to ``new``, in the feature tables whose keys are installations."""
    for table in FEATURE_TABLES.rows:
        if table.key is InstallationId and old in table.of(branch):
            table.put(branch, new, table.of(branch)[old], index)
            table.discard(branch, old)


def prefer_new_item_row[Value](old_row: Value, new_row: Value | None) -> Value:
    """Return the new item's row if it has one, and otherwise the old item's. Use it as a table's ``carried``
    function.
    """
    return old_row if new_row is None else new_row


def remove_item_rows(branch: State, items: Collection[IssueId], index: Index) -> None:
    """Remove the rows that belong to ``items`` from all feature tables."""
    for table in FEATURE_TABLES.rows:
        for key in table.list_keys_for_items(branch, items):
            table.drop(branch, key, index)
