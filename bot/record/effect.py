"""Reads only what a replay needs of a decision: what it depends on, and what it changes."""

from collections.abc import Callable
from functools import cache
from typing import Any, Generic, final

import msgspec

from bot.record import codec
from bot.record.observed import AppSeen
from bot.record.payload import Decided, Read
from bot.record.written import One
from bot.vocabulary import Instant

_OPENING = codec.opening(codec.kind_of(Decided))


class _Observed(msgspec.Struct, gc=False):
    at: Instant
    app: AppSeen
    details: tuple[()] = ()
    """A decision with details is left to the codec, which refuses those of a newer ecos."""


@final
class Effect(msgspec.Struct, Generic[One], gc=False):
    """The fields of ``Decided`` that the fold reads."""

    cause: str
    based_on: tuple[Read, ...]
    observed: _Observed
    facts: tuple[One, ...]
    actions: tuple[One, ...]


def effect_in(payload: bytes) -> Effect[Any] | None:
    """The effect of a decision; ``None`` if it has details, another version or damage: then decode it whole.

    The fields that are skipped are not validated; the hash chain shows damage there.
    """
    if not payload.startswith(_OPENING):
        return None
    try:
        found = _decoder()(payload)
    except (msgspec.MsgspecError, ValueError):
        return None
    if found.facts:
        found.facts = (*map(codec.bare, found.facts),)
    if found.actions:
        found.actions = (*map(codec.bare, found.actions),)
    return found


@cache
def _decoder() -> Callable[[bytes], Effect[Any]]:
    shape: Any = Effect
    return codec.decoder(shape[codec.tagged_today()])
