"""Tables that features add to the state.

They are part of branches, slices, snapshots and the state hash. What belongs to an item is removed with it.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any, Generic

from bot.frozen import dataclass
from bot.registry import Registry, derived
from bot.state import keys
from bot.state import table as window
from bot.state.model import State
from bot.state.table import Key, Table, Value, Window, part_of
from bot.vocabulary import Index, InstallationId, IssueId


@dataclass(frozen=True, slots=True)
class FeatureTable(Generic[Key, Value]):
    """``name``: the table's name in snapshots. ``item``: returns the item that a row belongs to; without it, the keys
    are items.

    ``whole``: every decision may read the whole table; its rows belong to no item, unless ``carried`` is set.
    ``moved``: returns a value as it is after an item was transferred; the same object if nothing changes. ``carried``:
    the keys are items, and a row moves with a transferred item. The function merges that row with the new item's
    existing row.
    """

    name: str
    key: type[Key]
    value: type[Value]
    item: Callable[[Key, Value], IssueId] | None = None
    whole: bool = False
    moved: Callable[[Value, IssueId, IssueId], Value] | None = None
    carried: Callable[[Value, Value | None], Value] | None = None

    def of(self, state: State) -> Table[Key, Value]:
        """The table in ``state``, for reading."""
        table: Table[Key, Value] = state.tables[self.name]
        return table

    def changed(self, before: State, after: State) -> Sequence[Key]:
        """The keys whose value differs between a slice and its branch. Most decisions write to no such table."""
        if before.tables is after.tables:
            return ()
        old = self.of(before)
        new = self.of(after)
        if not self.whole:
            return window.changed(old, new)
        if old is new:
            return ()
        return [key for key in {*old, *new} if old.get(key) != new.get(key)]

    def put(self, branch: State, key: Key, value: Value, index: Index | None) -> None:
        """Set ``key`` to ``value`` as of entry ``index``; without an index, this supersedes no decision."""
        table = self.of(branch)
        changed_table = table.set(key, value)
        if changed_table is not table:  # A replay changes its tables in place.
            self._replace(branch, changed_table)
        if index is not None:
            self._touch(branch, key, value, index)

    def drop(self, branch: State, key: Key, index: Index) -> None:
        """Remove ``key`` as of entry ``index``."""
        table = self.of(branch)
        if key in table or self.item is None:
            self._touch(branch, key, table.get(key), index)
        if key in table:
            self._replace(branch, table.delete(key))

    def discard(self, branch: State, key: Key) -> None:
        """Remove ``key`` if it is there, and supersede no decision."""
        if key in self.of(branch):
            self._replace(branch, self.of(branch).delete(key))

    def item_of(self, key: Any, value: Any) -> IssueId:
        item: IssueId = key if self.item is None else self.item(key, value)
        return item

    def keys_at(self, state: State, items: Collection[IssueId]) -> list[Any]:
        """The keys that belong to ``items``. Scans the table, unless its keys are items."""
        if self.whole and self.carried is None:
            return []
        table = self.of(state)
        if self.item is None:
            return [item for item in items if item in table]
        return [key for key, value in table.items() if self.item(key, value) in items]

    def _replace(self, branch: State, table: Table[Key, Value]) -> None:
        branch.tables = branch.tables.set(self.name, table)

    def _touch(self, branch: State, key: Key, value: Value | None, index: Index) -> None:
        read = keys.REPOSITORIES if self.whole else keys.item_key(self.item_of(key, value))
        branch.versions = branch.versions.set(read, index)


FEATURE_TABLES = Registry[FeatureTable[Any, Any]]()


@derived
def _by_name() -> dict[str, FeatureTable[Any, Any]]:
    return {table.name: table for table in FEATURE_TABLES.rows}


class SeenTables(Mapping[str, Table[Any, Any]]):
    """The part of each table that belongs to ``items``, or all of a ``whole`` table.

    Parts are built lazily, since a decision reads few. As with a ``Map``, ``set`` returns a copy.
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
            part = self._parts[name] = _window(_by_name()[name], self._state, self._items)
        return part

    def __iter__(self) -> Iterator[str]:
        return iter(self._state.tables)

    def __len__(self) -> int:
        return len(self._state.tables)

    def set(self, name: str, table: Table[Any, Any]) -> "SeenTables":
        """The copy shares the other parts, so that a table that nobody wrote stays the same object."""
        copy = SeenTables(self._state, self._items)
        copy._parts = self._parts
        copy._written = self._written | {name: table}
        return copy


def _window(
    table: FeatureTable[Any, Any], state: State, items: Collection[IssueId]
) -> Table[Any, Any]:
    whole = table.of(state)
    if table.whole:
        return whole
    if table.item is None:
        return part_of(whole, items)
    return Window(
        whole,
        lambda key: key in whole and table.item_of(key, whole[key]) in items,
        lambda: table.keys_at(state, items),
    )


def items_in(state: State) -> set[IssueId]:
    """The items that the tables contain anything about."""
    some = (table for table in FEATURE_TABLES.rows if not table.whole)
    return {table.item_of(key, value) for table in some for key, value in table.of(state).items()}


def follow(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Update the values that refer to ``item``, which is ``to`` now."""
    for table in FEATURE_TABLES.rows:
        if (moved := table.moved) is not None:
            for key, value in [*table.of(branch).items()]:
                if (now := moved(value, item, to)) is not value:
                    table.put(branch, key, now, index)


def carry(branch: State, item: IssueId, to: IssueId, index: Index) -> None:
    """Move the rows of ``item`` to ``to``, in the tables that have ``carried``."""
    for table in FEATURE_TABLES.rows:
        rows = table.of(branch)
        if table.carried is not None and item in rows:
            table.put(branch, to, table.carried(rows[item], rows.get(to)), index)


def hand_over(branch: State, old: InstallationId, new: InstallationId, index: Index) -> None:
    """Give ``new`` the rows of ``old``, in the tables whose keys are installations."""
    for table in FEATURE_TABLES.rows:
        if table.key is InstallationId and old in table.of(branch):
            table.put(branch, new, table.of(branch)[old], index)
            table.discard(branch, old)


def unless_newer(row: Value, newer: Value | None) -> Value:
    """A ``carried`` function that prefers the new item's row."""
    return row if newer is None else newer


def forget(branch: State, items: Collection[IssueId], index: Index) -> None:
    """Remove all that belongs to ``items``."""
    for table in FEATURE_TABLES.rows:
        for key in table.keys_at(branch, items):
            table.drop(branch, key, index)
