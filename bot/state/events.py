"""The events that other programs get for one log entry. Features define them.

Events contain no texts of people, so the log always leads to the same ones, also after texts were erased.
"""

from collections.abc import Callable, Iterable, Mapping

from bot.frozen import dataclass, field
from bot.record.link import Link
from bot.record.payload import Decided, Done, Payload, Received
from bot.registry import Registry
from bot.state import keys
from bot.state.fold import evolve
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState, RepoId

Scalar = str | int | bool | None


@dataclass(frozen=True, slots=True)
class Change:
    """An event at ``item``, for readers who may see its repository, that of ``other``, and ``through``.

    Whether the event occurs, and its ``data``, must depend on these repositories alone. Other repositories act through
    further fields: a reader must see all of ``also``, none of ``unless``, and no whole group of ``unless_all``.
    ``sums`` are added up over the repositories that the reader sees. ``inbox``: the holder of a claim, if the event
    also goes to its inbox.
    """

    type: str
    item: IssueId
    other: IssueId | None = None
    data: Mapping[str, Scalar] = field(default_factory=dict)
    through: RepoId | None = None
    unless: frozenset[RepoId] = frozenset()
    sums: Mapping[str, Mapping[RepoId, int]] = field(default_factory=dict)
    inbox: str | None = None
    also: frozenset[RepoId] = frozenset()
    unless_all: tuple[frozenset[RepoId], ...] = ()

    @property
    def needs(self) -> set[RepoId]:
        ends = self.item.repo, (self.other or self.item).repo
        return {*ends, self.through or self.item.repo, *self.also}


@dataclass(frozen=True, slots=True)
class Transition:
    """An entry that took effect. ``links``: the links that it began or ended, sorted."""

    before: State
    after: State
    payload: Decided | Done
    links: tuple[Link, ...] = ()


@dataclass(frozen=True, slots=True)
class EventSource:
    """``changes`` finds the events of these ``types``."""

    types: tuple[str, ...]
    changes: Callable[[Transition], Iterable[Change]]


EVENT_SOURCES = Registry[EventSource]()


def is_uneventful(payload: Payload | None) -> bool:
    """True for the most frequent entries that lead to no event: ``Received``, and decisions that change nothing."""
    if type(payload) is Decided:
        return not (payload.facts or payload.actions)
    return type(payload) is Received


def transition(before: State, after: State, payload: Payload | None) -> Transition | None:
    """``None`` for an entry that cannot lead to events."""
    if isinstance(payload, Done) and payload.action in before.outbox:
        return Transition(before, after, payload, _links(before, after, payload))
    if not isinstance(payload, Decided) or not (payload.facts or payload.actions):
        return None
    if payload.cause not in before.waiting or payload.cause in after.waiting:
        return None
    return Transition(before, after, payload, _links(before, after, payload))


def confirmed(state: State, link: Link) -> bool:
    record = state.links.get(link)
    return record is not None and record.confirmed


def state_of(state: State, item: IssueId) -> ItemState | None:
    known = state.items.get(item)
    return known.state if known else None


def _links(before: State, after: State, payload: Decided | Done) -> tuple[Link, ...]:
    found: set[Link] = set()
    if before.links is not after.links:
        written = map(keys.parse_item_key, evolve.writes(before, payload))
        touched = {item for item in written if item is not None}
        found.update(
            link
            for item in touched
            for state in (before, after)
            for link in state.links_of.get(item, ())
            if link.source == item and link.target in touched
            if confirmed(before, link) is not confirmed(after, link)
        )
    return tuple(sorted(found))
