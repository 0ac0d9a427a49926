"""Reads only what a replay needs of a decision: what it depends on, and what it changes."""

from collections.abc import Callable
from functools import cache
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


class _Observed(msgspec.Struct, gc=False):
    at: Instant
    app: AppSeen
    details: tuple[()] = ()
    """A decision with details is left to the codec, which refuses those of a newer ecos."""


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


def effect_or_payload(entry: Entry) -> Effect | Payload:
    """The effect of a decision. One with details, or of another version, is decoded whole, which may raise.

    The fields that are skipped are not validated; the hash chain shows damage there.
    """
    if not entry.payload.startswith(_OPENING):
        return codec.decode(entry)
    try:
        found = _decoder()(entry.payload)
    except (msgspec.MsgspecError, ValueError):
        return codec.decode(entry)
    facts = (*map(codec.bare, found.facts),) if found.facts else ()
    actions = (*map(codec.bare, found.actions),) if found.actions else ()
    return Effect(found.cause, found.based_on, found.observed, facts, actions)


@cache
def _decoder() -> Callable[[bytes], _Written[Any]]:
    shape: Any = _Written
    return codec.decoder(shape[codec.tagged_today()])
