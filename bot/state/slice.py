"""The part of a state that one decision may read: only what its keys name.

So ``based_on`` is always complete. The leader, a replay and a replica that checks the leader all build the slice from
these keys.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import cache, partial
from operator import attrgetter

from immutables import Map

from bot.record.action import Aspect
from bot.record.link import Link, Origin
from bot.record.payload import Read
from bot.state import keys, tables
from bot.state.kept import kept
from bot.state.model import FIELDS, NEVER, LinkRecord, State
from bot.state.pending import Own
from bot.state.table import Table, Value, Window, part_of
from bot.vocabulary import Index, IssueId

Items = Mapping[IssueId, None]
Narrow = Callable[[State, Items], object]
ALWAYS = (keys.POLICY, keys.REPOSITORIES)
_WHOLE = (
    *("applied", "policy", "policy_hash", "files", "first_owner"),
    *("installations", "repositories", "left", "uninstalled", "names", "former"),
)
"""The fields that a slice contains in full."""
_whole = attrgetter(*_WHOLE)


def reads(state: State, wanted: Iterable[str]) -> tuple[Read, ...]:
    """The ``wanted`` keys with their versions, sorted: what a decision is based on."""
    versions = state.versions
    return tuple([Read(key, versions.get(key, NEVER)) for key in sorted(set(wanted))])


def slice_of(state: State, wanted: Iterable[str]) -> State:
    """The part of ``state`` that ``wanted`` names.

    The policy and the repositories are always there, whole: every decision is based on :data:`ALWAYS`. ``applied`` is
    kept to number what a decision finds; no rule may read it.
    """
    items: dict[IssueId, None] = {}
    versions: dict[str, Index] = {}
    for key in sorted(wanted):
        versions[key] = state.versions.get(key, NEVER)
        if (item := keys.parse_item_key(key)) is not None:
            items[item] = None
    found = Slice(state, items)
    found.versions = Map(versions)
    return found


class Slice(State):
    """The part of ``whole`` that belongs to ``items``; a copy of ``whole`` if ``items`` is ``None``.

    Most fields are computed lazily, since most decisions need few: see :class:`_Field`.
    """

    def __init__(self, whole: State, items: Items | None) -> None:
        self.whole = whole
        self.among = items
        if items is not None:
            self.__dict__.update(zip(_WHOLE, _whole(whole), strict=True))

    def branch(self) -> State:
        copy = Slice(self.whole if self.among is None else self, None)
        copy.__dict__ = self.__dict__ | copy.__dict__  # Keep the fields that are computed already.
        return copy


class _Field:
    """A lazy field of :class:`Slice`. It has no ``__set__``, so the cached value in the slice overrides it."""

    def __init__(self, name: str, narrow: Narrow) -> None:
        self._name = name
        self._narrow = narrow

    def __get__(self, part: Slice, owner: type) -> object:
        whole = part.whole
        items = part.among
        value = getattr(whole, self._name) if items is None else self._narrow(whole, items)
        setattr(part, self._name, value)
        return value


def _by_origin(state: State, table: Table[Origin, Value], items: Items) -> Window[Origin, Value]:
    """The rows of ``table`` that belong to texts of ``items``."""
    return Window(
        table,
        lambda origin: origin.item in items,
        lambda: (origin for item in items for origin in state.origins_of.get(item, ())),
    )


def _links_at(state: State, items: Items) -> Window[Link, LinkRecord]:
    """The links of ``items``. An item may have thousands, so they are listed only when somebody iterates."""
    return Window(
        state.links,
        lambda link: link.source in items or link.target in items,
        lambda: (link for item in items for link in state.links_of.get(item, ())),
    )


def _away_at(state: State, items: Items) -> Window[Link, LinkRecord]:
    """As :func:`_links_at`, with a scan of the table, which is small."""
    return Window(
        state.away,
        lambda link: link.source in items or link.target in items,
        lambda: (link for link in state.away if link.source in items or link.target in items),
    )


def _own_at(state: State, items: Items) -> Window[tuple[IssueId, Aspect], Own]:
    return Window(
        state.own,
        lambda place: place[0] in items,
        lambda: ((item, aspect) for item in items for aspect in kept()),
    )


def _narrowed() -> dict[str, Narrow]:
    """How the other fields of the state look in a slice; those that are not named here are empty there."""
    found: dict[str, Narrow] = {name: partial(_nothing, name) for name in FIELDS}
    for name in (
        *("items", "moved", "since", "turned", "origins_of", "links_of", "replies", "limited"),
        *("spoken", "heads", "headed", "mistaken", "refused", "restores", "bodies"),
    ):
        found[name] = partial(_by_item, name)
    return found | {
        "statements": lambda state, items: _by_origin(state, state.statements, items),
        "links": _links_at,
        "away": _away_at,
        "own": _own_at,
        "tables": tables.SeenTables,
    }


_empty = cache(State)


def _nothing(name: str, state: State, items: Items) -> object:
    return getattr(_empty(), name)


def _by_item(name: str, state: State, items: Items) -> object:
    return part_of(getattr(state, name), items)


for _name, _narrow in _narrowed().items():
    setattr(Slice, _name, _Field(_name, _narrow))
