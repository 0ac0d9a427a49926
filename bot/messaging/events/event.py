"""An event as readers get it, and the names of its types."""

from collections.abc import Iterable, Mapping

from bot.config.values import quote_for_error
from bot.errors import UserMistake
from bot.frozen import dataclass
from bot.state.events import EVENT_SOURCES, Scalar
from bot.vocabulary import Instant, ItemKind, ItemState, RepoId

PREFIX = "ecos."


@dataclass(frozen=True, slots=True)
class Item:
    """``repository``: ``owner/name``. ``kind`` and ``state`` are ``None`` for an item that ecos does not know."""

    repository: str
    repository_id: RepoId
    number: int
    kind: ItemKind | None
    state: ItemState | None

    def __str__(self) -> str:
        return f"{self.repository}#{self.number}"


@dataclass(frozen=True, slots=True)
class Event:
    """``time``: when ecos received its cause. ``sequence``: the index of its entry, and its place among that entry's
    events. Gaps in it would show hidden activity, so only readers who see everything get it.
    """

    id: str
    type: str
    time: Instant
    item: Item
    other: Item | None
    data: Mapping[str, Scalar]
    sequence: str | None = None


def all_types() -> list[str]:
    return [name for source in EVENT_SOURCES.rows for name in source.types]


def types_named(names: Iterable[str]) -> frozenset[str]:
    """The types that somebody asks for, with or without their prefix. Raises UserMistake."""
    types = frozenset(name.removeprefix(PREFIX) for name in names)
    if unknown := types.difference(all_types()):
        known = ", ".join(all_types())
        raise UserMistake(
            f"{quote_for_error(min(unknown))} is no type of event: choose from {known}"
        )
    return types
