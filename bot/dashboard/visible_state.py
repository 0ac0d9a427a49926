"""Filters the state for one viewer, so that hidden repositories, their items and links to them do not exist in it."""

from collections.abc import Callable, Collection, Iterator, Mapping, ValuesView
from itertools import compress
from typing import Any

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import IssueId, RepoId
from bot.record.link import Link
from bot.state.model import State
from bot.state.table import TableView
from bot.state.tables import FEATURE_TABLES, FeatureTable

_TABLES_KEYED_BY_ITEM = (
    *(
        "items",
        "in_state_since",
        "head_commits",
        "head_reported_at",
        "origins_of",
        "reply_times",
        "reply_limit_noticed_at",
    ),
    *("posted_replies", "mistaken_commands", "refused_actions", "restored_edits", "body_edits"),
)


def filter_visible_state(
    state: State,
    sees: Collection[RepoId] | None,
    upstream: Collection[IssueId] | None = None,
    out_of_reach: Collection[RepoId] = (),
) -> State:
    """Return a read-only view of ``state`` with only the repositories in ``sees``. None means all repositories.

    If anything is hidden, only the items in ``upstream`` remain of the repositories that ecos does not serve.
    ``out_of_reach`` has the hidden repositories that the viewer would see otherwise. What their items block
    stays blocked.

    Rows are filtered when they are read, so the cost does not depend on the number of items. Not filtered are
    the policy, the queues, features' tables that belong to no item, and items that a row refers to, such as
    the pull request of a claim: ask the ``Audience`` whether such an item is readable before naming it.
    """
    if sees is None:
        return state
    repos = frozenset(repo for repo in state.repositories if repo in sees)
    if len(repos) == len(state.repositories):
        return state
    fully_visible_repos = repos
    upstream_items = upstream or ()
    if upstream is not None:
        fully_visible_repos = frozenset(repo for repo in repos if state.repositories[repo].installation is not None)
        repos = fully_visible_repos.union(item.repo for item in upstream)

    def is_item_visible(item: IssueId) -> bool:
        return item.repo in fully_visible_repos or item in upstream_items

    def is_link_visible(link: Link) -> bool:
        return link.source.repo in repos and link.target.repo in repos

    visible = (
        _StateWithWiderView(state, filter_visible_state(state, {*sees, *out_of_reach}))
        if out_of_reach
        else state.create_branch()
    )
    visible.repositories = Map({repo: state.repositories[repo] for repo in repos})
    visible.repos_by_name = _FilteredRows(state.repos_by_name, lambda name: state.repos_by_name.get(name) in repos)
    visible.repos_by_former_name = _FilteredRows(
        state.repos_by_former_name, lambda name: state.repos_by_former_name.get(name) in repos
    )
    visible.imports = _FilteredRows(state.imports, repos.__contains__)
    visible.import_changes_since = _FilteredRows(state.import_changes_since, repos.__contains__)
    visible.config_files = Map({place: file for place, file in state.config_files.items() if place.repo in repos})
    for name in _TABLES_KEYED_BY_ITEM:
        setattr(visible, name, _FilteredRows(getattr(state, name), is_item_visible))
    visible.transferred_to = _FilteredRows(
        state.transferred_to, lambda item: {item.repo, state.transferred_to.get(item, item).repo} <= repos
    )
    visible.statements = _FilteredRows(state.statements, lambda origin: origin.item.repo in repos)
    visible.written_aspects = _FilteredRows(state.written_aspects, lambda key: key[0].repo in repos)
    visible.links = _FilteredRows(state.links, is_link_visible)
    visible.retained_links = _FilteredRows(state.retained_links, is_link_visible)
    visible.links_of = _FilteredLinks(state.links_of, is_link_visible)
    visible.tables = Map({table.name: _filter_feature_table(table, state, repos) for table in FEATURE_TABLES.rows})
    return visible


class _StateWithWiderView(State):
    """A copy of a state that also holds a wider state, which includes the repositories that are out of reach."""

    def __init__(self, state: State, wider: State) -> None:
        self.__dict__.update(state.__dict__)
        self._wider = wider

    def include_unreachable_repos(self) -> State:
        return self._wider


def _filter_feature_table(table: FeatureTable[Any, Any], state: State, repos: Collection[RepoId]) -> Any:
    """Return the rows of ``table`` that belong to ``repos``, or all rows if the table belongs to no item."""
    rows = table.of(state)
    if table.whole:
        return rows
    if table.item is None:
        return _FilteredRows(rows, lambda item: item.repo in repos)
    return _FilteredRows(rows, lambda key: key in rows and table.get_row_item(key, rows[key]).repo in repos)


class _FilteredRows[Key, Value](TableView[Key, Value]):
    """A read-only view of a table that hides some keys. It is a ``TableView`` without writes, which makes
    reading faster.
    """

    __slots__ = ()

    def __init__(self, whole: Mapping[Key, Value], sees: Callable[[Key], bool]) -> None:
        super().__init__(whole, sees, whole.keys)

    def __getitem__(self, key: Key) -> Value:
        if self._sees(key):
            return self._whole[key]
        raise KeyError(key)

    def get(self, key: Key, default: Any = None) -> Any:
        return self._whole.get(key, default) if self._sees(key) else default

    def __contains__(self, key: Any) -> bool:
        return self._sees(key) and key in self._whole

    def __iter__(self) -> Iterator[Key]:
        return filter(self._sees, self._whole)

    def __bool__(self) -> bool:
        return any(map(self._sees, self._whole))

    def values(self) -> ValuesView[Value]:
        return _FilteredValues(self)

    def iter_values(self) -> Iterator[Value]:
        """Iterate over the visible values. This is several times as fast as looking up each key."""
        return compress(self._whole.values(), map(self._sees, self._whole))


class _FilteredValues[Value](ValuesView[Value]):
    _mapping: _FilteredRows[Any, Value]

    def __iter__(self) -> Iterator[Value]:
        return self._mapping.iter_values()


class _FilteredLinks(_FilteredRows[IssueId, tuple[Link, ...]]):
    """Maps each item to its visible links. An item without any visible link has no row."""

    __slots__ = ("_is_visible",)

    def __init__(self, whole: Mapping[IssueId, tuple[Link, ...]], is_visible: Callable[[Link], bool]) -> None:
        super().__init__(whole, lambda item: any(map(is_visible, whole.get(item, ()))))
        self._is_visible = is_visible

    def __getitem__(self, key: IssueId) -> tuple[Link, ...]:
        return tuple(filter(self._is_visible, super().__getitem__(key)))

    def iter_values(self) -> Iterator[tuple[Link, ...]]:
        return map(self.__getitem__, self)

    def get(self, key: IssueId, default: Any = None) -> Any:
        return tuple(filter(self._is_visible, self._whole.get(key, ()))) or default
