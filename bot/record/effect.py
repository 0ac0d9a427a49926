"""Reads only what a replay needs of a decision: what it depends on, and what it changes."""

from collections.abc import Callable
from functools import cache
from operator import attrgetter
from typing import Any, Generic, final

import msgspec

from bot.record import codec
from bot.record.action import Action
from bot.record.entry import Entry
from bot.record.fact import Fact
from bot.record.observed import AppSeen
from bot.record.payload import Decided, Payload, Read
from bot.record.written import One
from bot.vocabulary import Instant

_OPENING = codec.opening(codec.kind_of(Decided))
_bare = attrgetter("data")


class _Observed(msgspec.Struct, gc=False):
    at: Instant
    app: AppSeen


@final
class Effect(msgspec.Struct, gc=False):
    """The fields of ``Decided`` that the fold reads."""

    cause: str
    based_on: tuple[Read, ...]
    observed: _Observed
    facts: tuple[Fact, ...]
    actions: tuple[Action, ...]


class _Written(msgspec.Struct, Generic[One], gc=False):
    cause: str
    based_on: tuple[Read, ...]
    observed: _Observed
    facts: tuple[One, ...]
    actions: tuple[One, ...]


def effect(entry: Entry) -> Effect | Payload:
    """The effect of a decision; the whole of one that was written in another version. Raises as ``codec.decode``."""
    if not entry.payload.startswith(_OPENING):
        return codec.decode(entry)
    try:
        found = _decoder()(entry.payload)
    except (msgspec.MsgspecError, ValueError):
        return codec.decode(entry)
    facts = (*map(_bare, found.facts),) if found.facts else ()
    actions = (*map(_bare, found.actions),) if found.actions else ()
    return Effect(found.cause, found.based_on, found.observed, facts, actions)


@cache
def _decoder() -> Callable[[bytes], _Written[Any]]:
    shape: Any = _Written
    return codec.decoder(shape[codec.tagged_today()])
