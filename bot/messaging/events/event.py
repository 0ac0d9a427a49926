"""Defines an event as readers receive it, and lists the names of the event types."""

from collections.abc import Iterable, Mapping

from bot.basics.errors import UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import Instant, ItemKind, ItemState, RepoId
from bot.config.values import quote_for_error
from bot.state.events import EVENT_SOURCES, Scalar

EVENT_TYPE_PREFIX = "ecos."


class EventItem(Record):
    """The issue or pull request that an event is about."""

    repository: str
    """The name of the repository, as ``owner/name``."""
    repository_id: RepoId
    number: int
    kind: ItemKind | None
    """Whether it is an issue or a pull request, or None if ecos does not know the item."""
    state: ItemState | None
    """The state of the item, or None if ecos does not know the item."""

    def __str__(self) -> str:
        return f"{self.repository}#{self.number}"


class FeedEvent(Record):
    """A change to an issue or pull request, as one reader receives it."""

    id: str
    type: str
    time: Instant
    """When ecos received the cause of the event."""
    item: EventItem
    other: EventItem | None
    data: Mapping[str, Scalar]
    sequence: str | None = None
    """The index of the event's log entry, and its place among that entry's events.

    Gaps in the sequence would reveal hidden activity, so only readers who see everything get it.
    """


def list_event_types() -> list[str]:
    """Return the names of all event types, without their prefix."""
    return [name for source in EVENT_SOURCES.rows for name in source.types]


def parse_event_types(names: Iterable[str]) -> frozenset[str]:
    """Validate the event types that somebody asks for, with or without their prefix, and return them without it.

    Raises UserMistake for an unknown type.
    """
    types = frozenset(name.removeprefix(EVENT_TYPE_PREFIX) for name in names)
    if unknown := types.difference(list_event_types()):
        choices = ", ".join(list_event_types())
        raise UserMistake(f"{quote_for_error(min(unknown))} is no type of event: choose from {choices}")
    return types
