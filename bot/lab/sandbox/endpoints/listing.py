"""What lists have in common: the start date and the order."""

from collections.abc import Callable, Iterable, Mapping
from typing import TypeVar

from bot.lab.sandbox.call import Call
from bot.lab.sandbox.model.refusal import invalid
from bot.lab.sandbox.shapes.timestamps import instant
from bot.vocabulary import Instant

T = TypeVar("T")
Keys = Mapping[str, Callable[[T], tuple[int, int]]]
"""Sort keys by GitHub's name for them; ``created`` is the default."""


def since(call: Call) -> Instant:
    """The date from which on the list starts; 0 if none is given."""
    text = call.query.get("since")
    if not text:
        return Instant(0)
    try:
        return instant(text)
    except ValueError as wrong:
        raise invalid("Issue", "since") from wrong


def ordered(call: Call, items: Iterable[T], keys: Keys[T], direction: str) -> list[T]:
    """In the requested order; ``direction`` is the default."""
    wanted, way = call.query.get("sort", "created"), call.query.get("direction", direction)
    if wanted not in keys:
        raise invalid("Issue", "sort")
    if way not in ("asc", "desc"):
        raise invalid("Issue", "direction")
    return sorted(items, key=keys[wanted], reverse=way == "desc")
