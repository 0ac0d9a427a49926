"""Reads only what a replay needs of a decision: what it depends on, and what it changes."""

from collections.abc import Callable
from functools import cache
from operator import attrgetter
from typing import Any, Generic, TypeVar

import msgspec

from bot.record import codec
from bot.record.action import Action
from bot.record.entry import Entry
from bot.record.fact import Fact
from bot.record.observed import AppSeen
from bot.record.payload import Decided, Read
from bot.vocabulary import Instant

Found = TypeVar("Found")
Wanted = TypeVar("Wanted")

_OPENING = codec.opening(codec.kind_of(Decided))
_bare = attrgetter("data")


class _Observed(msgspec.Struct, gc=False):
    at: Instant
    app: AppSeen


class _Effect(msgspec.Struct, Generic[Found, Wanted], gc=False):
    cause: str
    based_on: tuple[Read, ...]
    observed: _Observed
    facts: tuple[Found, ...]
    actions: tuple[Wanted, ...]


Effect = _Effect[Fact, Action]
"""The fields of ``Decided`` that the fold reads."""


def effect(entry: Entry) -> Effect | None:
    """The effect of a decision, in two thirds of the time that it takes to decode it whole.

    ``None`` for what only the codec can read.
    """
    if not entry.payload.startswith(_OPENING):
        return None
    try:
        found = _decoder()(entry.payload)
    except (msgspec.MsgspecError, ValueError):
        return None
    if found.facts:
        found.facts = tuple(map(_bare, found.facts))
    if found.actions:
        found.actions = tuple(map(_bare, found.actions))
    return found


@cache
def _decoder() -> Callable[[bytes], _Effect[Any, Any]]:
    shape: Any = _Effect
    return codec.decoder(shape[codec.tagged_today(), codec.tagged_today()])
