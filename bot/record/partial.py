"""Decodes only what a replay needs of the most frequent entries: received comments, and decisions."""

from collections.abc import Callable
from typing import Any, Generic, final

import msgspec

from bot.frozen import dataclass
from bot.record import codec
from bot.record.codec import One
from bot.record.link import Origin
from bot.record.observed import AppSeen
from bot.record.payload import Read
from bot.registry import derived
from bot.vocabulary import CommentId, Instant, IssueId, RepoId

_COMMENT = b'{"inbound":{"kind":"comment-written",'


@final
@dataclass(frozen=True, slots=True)
class CommentPlace:
    """Where a comment was written."""

    repo: RepoId | None
    origin: Origin


class _Repository(msgspec.Struct, gc=False):
    id: RepoId


class _Source(msgspec.Struct, gc=False):
    repository: _Repository | None


class _Item(msgspec.Struct, gc=False):
    id: IssueId


class _Comment(msgspec.Struct, gc=False):
    id: CommentId


class _CommentWritten(msgspec.Struct, gc=False):
    source: _Source
    item: _Item
    comment: _Comment


class _Inbound(msgspec.Struct, gc=False, forbid_unknown_fields=True):
    """Without a version: an entry with one may have another format."""

    kind: str
    data: _CommentWritten


class _Received(msgspec.Struct, gc=False):
    inbound: _Inbound


_decode = msgspec.json.Decoder(_Received).decode


def place_in(payload: bytes) -> CommentPlace | None:
    """Where a received comment was written, in a third of the time that it takes to decode it whole.

    ``None`` if something else was received, or if it has another version or damage: then decode it whole.
    """
    if not payload.startswith(_COMMENT):
        return None
    try:
        inbound = _decode(payload).inbound.data
    except msgspec.MsgspecError:
        return None
    repository = inbound.source.repository
    repo = None if repository is None else repository.id
    return CommentPlace(repo, Origin(inbound.item.id, inbound.comment.id))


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
    if not payload.startswith(codec.CURRENT_DECISION):
        return None
    try:
        effect = _decoder()(payload)
    except (msgspec.MsgspecError, ValueError):
        return None
    if effect.facts:
        effect.facts = (*map(codec.bare, effect.facts),)
    if effect.actions:
        effect.actions = (*map(codec.bare, effect.actions),)
    return effect


@derived
def _decoder() -> Callable[[bytes], Effect[Any]]:
    shape: Any = Effect
    return codec.decoder(shape[codec.tagged_today()])
