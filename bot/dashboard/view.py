"""The state as one viewer sees it: other repositories do not exist there, nor their items, nor links to them."""

from collections.abc import Callable, Collection, Iterator, Mapping, ValuesView
from itertools import compress
from typing import Any

from immutables import Map

from bot.record.link import Link
from bot.state.model import State
from bot.state.table import Key, TableView, Value
from bot.state.tables import FEATURE_TABLES, FeatureTable
from bot.vocabulary import IssueId, RepoId

_BY_ITEM = (
    *("items", "since", "heads", "headed", "origins_of", "replies", "limited"),
    *("spoken", "mistaken", "refused", "restores", "bodies"),
)


def seen_by(
    state: State,
    sees: Collection[RepoId] | None,
    upstream: Collection[IssueId] | None = None,
    out_of_reach: Collection[RepoId] = (),
) -> State:
    """``state`` with the repositories ``sees`` alone, for reading; ``None``: all of them.

    ``upstream``: if anything is hidden, only these items remain of the repositories that ecos does not serve.
    ``out_of_reach``: hidden repositories that the viewer would see otherwise. What they block stays blocked.

    Rows are filtered when they are read, so the cost does not depend on the number of items. Not filtered are the
    policy, the queues, features' tables that belong to no item, and items that a row refers to, such as the pull
    request of a claim: ask ``Audience.readable`` before naming one.
    """
    if sees is None:
        return state
    repos = frozenset(repo for repo in state.repositories if repo in sees)
    if len(repos) == len(state.repositories):
        return state
    whole = repos
    named = upstream or ()
    if upstream is not None:
        whole = frozenset(one for one in repos if state.repositories[one].installation is not None)
        repos = whole.union(item.repo for item in upstream)

    def has(item: IssueId) -> bool:
        return item.repo in whole or item in named

    def both(link: Link) -> bool:
        return link.source.repo in repos and link.target.repo in repos

    seen = (
        _Beside(state, seen_by(state, {*sees, *out_of_reach}))
        if out_of_reach
        else state.create_branch()
    )
    seen.repositories = Map({repo: state.repositories[repo] for repo in repos})
    seen.names = _Rows(state.names, lambda name: state.names.get(name) in repos)
    seen.former = _Rows(state.former, lambda name: state.former.get(name) in repos)
    seen.imports = _Rows(state.imports, repos.__contains__)
    seen.changed = _Rows(state.changed, repos.__contains__)
    seen.files = Map({place: file for place, file in state.files.items() if place.repo in repos})
    for name in _BY_ITEM:
        setattr(seen, name, _Rows(getattr(state, name), has))
    seen.moved = _Rows(state.moved, lambda one: {one.repo, state.moved.get(one, one).repo} <= repos)
    seen.statements = _Rows(state.statements, lambda origin: origin.item.repo in repos)
    seen.own = _Rows(state.own, lambda key: key[0].repo in repos)
    seen.links = _Rows(state.links, both)
    seen.away = _Rows(state.away, both)
    seen.links_of = _LinksOf(state.links_of, both)
    seen.tables = Map(
        {table.name: _of_feature(table, state, repos) for table in FEATURE_TABLES.rows}
    )
    return seen


class _Beside(State):
    """A copy of ``state`` that knows a ``wider`` one, with the repositories that are out of reach."""

    def __init__(self, state: State, wider: State) -> None:
        self.__dict__.update(state.__dict__)
        self._wider = wider

    def include_unreachable_repos(self) -> State:
        return self._wider


def _of_feature(table: FeatureTable[Any, Any], state: State, repos: Collection[RepoId]) -> Any:
    rows = table.of(state)
    if table.whole:
        return rows
    if table.item is None:
        return _Rows(rows, lambda item: item.repo in repos)
    return _Rows(rows, lambda key: key in rows and table.get_row_item(key, rows[key]).repo in repos)


class _Rows(TableView[Key, Value]):
    """A window that nobody writes to, which makes reading faster."""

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
        return _Values(self)

    def rows(self) -> Iterator[Value]:
        """Several times as fast as to look up each key."""
        return compress(self._whole.values(), map(self._sees, self._whole))


class _Values(ValuesView[Value]):
    _mapping: _Rows[Any, Value]

    def __iter__(self) -> Iterator[Value]:
        return self._mapping.rows()


class _LinksOf(_Rows[IssueId, tuple[Link, ...]]):
    """The links at each item that are ``shown``; an item without any has no row."""

    __slots__ = ("_is_visible",)

    def __init__(
        self, whole: Mapping[IssueId, tuple[Link, ...]], shown: Callable[[Link], bool]
    ) -> None:
        super().__init__(whole, lambda item: any(map(shown, whole.get(item, ()))))
        self._shown = shown

    def __getitem__(self, key: IssueId) -> tuple[Link, ...]:
        return tuple(filter(self._shown, super().__getitem__(key)))

    def rows(self) -> Iterator[tuple[Link, ...]]:
        return map(self.__getitem__, self)

    def get(self, key: IssueId, default: Any = None) -> Any:
        return tuple(filter(self._shown, self._whole.get(key, ()))) or default
