"""Defines the types for the events that other programs get for one log entry. Features define the events themselves.

Events contain no texts of people, so the log always leads to the same events, even after texts were erased.
"""

from collections.abc import Callable, Iterable, Mapping

from msgspec import field

from bot.basics.record import Record
from bot.basics.registry import Registry
from bot.basics.vocabulary import IssueId, ItemState, RepoId
from bot.record.link import Link
from bot.record.payload import Decided, Done, Payload, Received
from bot.state import keys
from bot.state.fold import evolve
from bot.state.model import State

Scalar = str | int | bool | None


class Change(Record):
    """An event at ``item``, with the conditions under which a reader gets it.

    It is for readers who may see the repository of ``item``, that of ``other``, and ``through``. Whether the
    event occurs, and its ``data``, must depend on these repositories alone. Other repositories have an effect
    only through ``also``, ``unless``, ``unless_all`` and ``sums``.
    """

    type: str
    item: IssueId
    other: IssueId | None = None
    data: Mapping[str, Scalar] = field(default_factory=dict)
    through: RepoId | None = None
    """A third repository that the event depends on, and that a reader must see."""
    unless: frozenset[RepoId] = frozenset()
    """A reader who sees any of these repositories does not get the event."""
    sums: Mapping[str, Mapping[RepoId, int]] = field(default_factory=dict)
    """Named numbers by repository. Each is added up over the repositories that the reader sees."""
    inbox: str | None = None
    """The holder of a claim, if the event also goes to that holder's inbox."""
    also: frozenset[RepoId] = frozenset()
    """Further repositories, all of which a reader must see."""
    unless_all: tuple[frozenset[RepoId], ...] = ()
    """A reader who sees all repositories of one of these groups does not get the event."""

    @property
    def required_repos(self) -> set[RepoId]:
        """The repositories that a reader must all see to get the event."""
        item_repos = self.item.repo, (self.other or self.item).repo
        return {*item_repos, self.through or self.item.repo, *self.also}


class StateTransition(Record):
    """A log entry that took effect, with the states before and after it."""

    before: State
    after: State
    payload: Decided | Done
    links: tuple[Link, ...] = ()
    """The links that became confirmed, or stopped being confirmed, through the entry, sorted."""


class EventSource(Record):
    """A feature's declaration of the event types that it publishes, with the function that finds those events."""

    types: tuple[str, ...]
    changes: Callable[[StateTransition], Iterable[Change]]
    """The function that returns the events of ``types`` that a transition leads to."""


EVENT_SOURCES = Registry[EventSource]()


def is_uneventful(payload: Payload | None) -> bool:
    """Return whether ``payload`` is one of the most frequent kinds of entry that lead to no event.

    These are ``Received`` entries, and decisions that change nothing.
    """
    if type(payload) is Decided:
        return not (payload.facts or payload.actions)
    return type(payload) is Received


def build_transition(before: State, after: State, payload: Payload | None) -> StateTransition | None:
    """Return the ``StateTransition`` for a log entry, or None if the entry cannot lead to events."""
    if isinstance(payload, Done) and payload.action in before.outbox:
        return StateTransition(before, after, payload, _find_changed_links(before, after, payload))
    if not isinstance(payload, Decided) or not (payload.facts or payload.actions):
        return None
    if payload.cause not in before.waiting_causes or payload.cause in after.waiting_causes:
        return None
    return StateTransition(before, after, payload, _find_changed_links(before, after, payload))


def is_link_confirmed(state: State, link: Link) -> bool:
    record = state.links.get(link)
    return record is not None and record.is_confirmed


def get_item_state(state: State, item: IssueId) -> ItemState | None:
    """Return whether ``item`` is open, closed or merged, or None if the item is unknown."""
    snapshot = state.items.get(item)
    return snapshot.state if snapshot else None


def _find_changed_links(before: State, after: State, payload: Decided | Done) -> tuple[Link, ...]:
    """Return the links that are confirmed in only one of the two states, sorted."""
    changed_links: set[Link] = set()
    if before.links is not after.links:
        written_items = map(keys.parse_item_key, evolve.predict_written_keys(before, payload))
        touched_items = {item for item in written_items if item is not None}
        changed_links.update(
            link
            for item in touched_items
            for state in (before, after)
            for link in state.links_of.get(item, ())
            if link.source == item and link.target in touched_items
            if is_link_confirmed(before, link) is not is_link_confirmed(after, link)
        )
    return tuple(sorted(changed_links))
