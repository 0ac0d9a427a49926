"""Builds the slice of a state: the part that one decision may read, which is only what its keys name.

So the ``based_on`` of a decision is always complete. The leader, a replay and a replica that checks the
leader all build the slice from these keys.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import cache, partial
from operator import attrgetter

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Index, IssueId
from bot.record.action import Aspect
from bot.record.link import Link, Origin
from bot.record.payload import Read
from bot.state import keys, tables
from bot.state.maintained_aspects import get_maintained_aspects
from bot.state.model import INITIAL_VERSION, STATE_FIELD_NAMES, LinkRecord, State
from bot.state.pending import WrittenAspect
from bot.state.table import Table, TableView, build_table_subset

ItemSet = Mapping[IssueId, None]
"""An ordered set of items, held as the keys of a mapping."""
FieldNarrower = Callable[[State, ItemSet], object]
"""A function that returns one field of a state, restricted to the given items."""
ALWAYS_READ_KEYS = (keys.POLICY, keys.REPOSITORIES)
"""The keys that every decision is based on."""
_UNRESTRICTED_FIELDS = (
    *("applied_index", "policy", "policy_hash", "config_files", "first_owner"),
    *(
        "installations",
        "repositories",
        "removed_repos",
        "deleted_installations",
        "repos_by_name",
        "repos_by_former_name",
    ),
)
"""The fields of the state that a slice contains in full."""
_get_unrestricted_fields = attrgetter(*_UNRESTRICTED_FIELDS)


def list_key_versions(state: State, read_keys: Iterable[str]) -> tuple[Read, ...]:
    """Return ``read_keys`` with their current versions, sorted. A decision stores this as what it is based on."""
    versions = state.versions
    return tuple([Read(key, versions.get(key, INITIAL_VERSION)) for key in sorted(set(read_keys))])


def build_slice(state: State, read_keys: Iterable[str]) -> State:
    """Return the part of ``state`` that ``read_keys`` name.

    The policy and the repositories are always there in full, since every decision is based on
    :data:`ALWAYS_READ_KEYS`. ``applied_index`` is kept in order to number what a decision finds, but no rule may
    read it.
    """
    items: dict[IssueId, None] = {}
    versions: dict[str, Index] = {}
    for key in sorted(read_keys):
        versions[key] = state.versions.get(key, INITIAL_VERSION)
        if (item := keys.parse_item_key(key)) is not None:
            items[item] = None
    state_slice = Slice(state, items)
    state_slice.versions = Map(versions)
    return state_slice


class Slice(State):
    """A state that holds only the part of the state ``whole`` that belongs to ``items``.

    If ``items`` is None, it is a copy of ``whole``. Most fields are computed lazily, since most decisions
    need only a few; see :class:`_LazyField`.
    """

    def __init__(self, whole: State, items: ItemSet | None) -> None:
        self.whole = whole
        self.included_items = items
        if items is not None:
            self.__dict__.update(zip(_UNRESTRICTED_FIELDS, _get_unrestricted_fields(whole), strict=True))

    def create_branch(self) -> State:
        copy = Slice(self.whole if self.included_items is None else self, None)
        copy.__dict__ = self.__dict__ | copy.__dict__  # Keep the fields that are computed already.
        return copy


class _LazyField:
    """A descriptor that computes one field of a :class:`Slice` on first access.

    It has no ``__set__``, so the value that is then cached in the slice overrides it.
    """

    def __init__(self, name: str, narrow: FieldNarrower) -> None:
        self._name = name
        self._narrow = narrow

    def __get__(self, state_slice: Slice, owner: type) -> object:
        whole = state_slice.whole
        items = state_slice.included_items
        value = getattr(whole, self._name) if items is None else self._narrow(whole, items)
        setattr(state_slice, self._name, value)
        return value


def _narrow_by_origin[Value](state: State, table: Table[Origin, Value], items: ItemSet) -> TableView[Origin, Value]:
    """Return a view of the rows of ``table`` that belong to the texts of ``items``."""
    return TableView(
        table,
        lambda origin: origin.item in items,
        lambda: (origin for item in items for origin in state.origins_of.get(item, ())),
    )


def _narrow_links(state: State, items: ItemSet) -> TableView[Link, LinkRecord]:
    """Return a view of the links that have one of ``items`` at either end.

    An item may have thousands of links, so they are listed only when somebody iterates over the view.
    """
    return TableView(
        state.links,
        lambda link: link.source in items or link.target in items,
        lambda: (link for item in items for link in state.links_of.get(item, ())),
    )


def _narrow_retained_links(state: State, items: ItemSet) -> TableView[Link, LinkRecord]:
    """Return a view of the retained links of removed repositories that have one of ``items`` at either end.

    Iterating scans the whole table, which is small.
    """
    return TableView(
        state.retained_links,
        lambda link: link.source in items or link.target in items,
        lambda: (link for link in state.retained_links if link.source in items or link.target in items),
    )


def _narrow_written_aspects(state: State, items: ItemSet) -> TableView[tuple[IssueId, Aspect], WrittenAspect]:
    """Return a view of the comments, labels and sections that ecos keeps up to date at ``items``."""
    return TableView(
        state.written_aspects,
        lambda place: place[0] in items,
        lambda: ((item, aspect) for item in items for aspect in get_maintained_aspects()),
    )


def _build_field_narrowers() -> dict[str, FieldNarrower]:
    """Return, for each field of the state, the function that computes its value in a slice.

    A field that is neither named here nor in ``_UNRESTRICTED_FIELDS`` is empty in a slice.
    """
    narrowers: dict[str, FieldNarrower] = {name: partial(_get_empty_field, name) for name in STATE_FIELD_NAMES}
    for name in (
        *(
            "items",
            "transferred_to",
            "in_state_since",
            "state_changed_at",
            "origins_of",
            "links_of",
            "reply_times",
            "reply_limit_noticed_at",
        ),
        *(
            "posted_replies",
            "head_commits",
            "head_reported_at",
            "mistaken_commands",
            "refused_actions",
            "restored_edits",
            "body_edits",
        ),
    ):
        narrowers[name] = partial(_narrow_by_item, name)
    return narrowers | {
        "statements": lambda state, items: _narrow_by_origin(state, state.statements, items),
        "links": _narrow_links,
        "retained_links": _narrow_retained_links,
        "written_aspects": _narrow_written_aspects,
        "tables": tables.SlicedFeatureTables,
    }


_get_empty_state = cache(State)


def _get_empty_field(name: str, state: State, items: ItemSet) -> object:
    """Return the value that the field ``name`` has in an empty state."""
    return getattr(_get_empty_state(), name)


def _narrow_by_item(name: str, state: State, items: ItemSet) -> object:
    """Return the rows of ``items`` from the table in the field ``name``, whose keys are items."""
    return build_table_subset(getattr(state, name), items)


for _name, _narrow in _build_field_narrowers().items():
    setattr(Slice, _name, _LazyField(_name, _narrow))
