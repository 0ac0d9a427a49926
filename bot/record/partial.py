"""Decodes only the fields that a replay needs from the most frequent log entries: received comments, and decisions."""

from collections.abc import Callable
from typing import Any, final

import msgspec

from bot.basics.record import Record
from bot.basics.registry import cache_until_registries_change
from bot.basics.vocabulary import CommentId, Instant, IssueId, RepoId
from bot.record import codec
from bot.record.link import Origin
from bot.record.observed import AppIdentitySeen
from bot.record.payload import Read

_COMMENT_PREFIX = b'{"inbound":{"kind":"comment-written",'


@final
class CommentPlace(Record):
    """The repository, the item and the id of a received comment."""

    repo: RepoId | None
    origin: Origin


class _RepositoryIdOnly(msgspec.Struct, gc=False):
    id: RepoId


class _SourceRepositoryOnly(msgspec.Struct, gc=False):
    repository: _RepositoryIdOnly | None


class _ItemIdOnly(msgspec.Struct, gc=False):
    id: IssueId


class _CommentIdOnly(msgspec.Struct, gc=False):
    id: CommentId


class _CommentWrittenIdsOnly(msgspec.Struct, gc=False):
    source: _SourceRepositoryOnly
    item: _ItemIdOnly
    comment: _CommentIdOnly


class _PartialCommentEnvelope(msgspec.Struct, gc=False, forbid_unknown_fields=True):
    """The envelope of a received comment. It rejects a ``version`` field, since such an entry may have
    another format.
    """

    kind: str
    data: _CommentWrittenIdsOnly


class _PartialReceivedComment(msgspec.Struct, gc=False):
    inbound: _PartialCommentEnvelope


_decode_received = msgspec.json.Decoder(_PartialReceivedComment).decode


def decode_comment_place(payload: bytes) -> CommentPlace | None:
    """Decode only where a received comment was written, in a third of the time that decoding all of it takes.

    Return ``None`` if something else was received, or if the entry has another version or is damaged. The
    caller must then decode the whole entry.
    """
    if not payload.startswith(_COMMENT_PREFIX):
        return None
    try:
        inbound = _decode_received(payload).inbound.data
    except msgspec.MsgspecError:
        return None
    repository = inbound.source.repository
    repo = None if repository is None else repository.id
    return CommentPlace(repo, Origin(inbound.item.id, inbound.comment.id))


class _PartialDecisionObservations(msgspec.Struct, gc=False):
    at: Instant
    app: AppIdentitySeen
    details: tuple[()] = ()
    """Only an empty list is accepted. A decision with details is left to the codec, which refuses those of a
    newer ecos.
    """


@final
class PartialDecision[TaggedT](msgspec.Struct, gc=False):
    """The fields of ``Decided`` that the fold reads."""

    cause: str
    based_on: tuple[Read, ...]
    observed: _PartialDecisionObservations
    facts: tuple[TaggedT, ...]
    actions: tuple[TaggedT, ...]


def decode_partial_decision(payload: bytes) -> PartialDecision[Any] | None:
    """Decode only the fields of a decision that the fold reads.

    Return ``None`` if the decision has details, has another version or is damaged. The caller must then
    decode the whole entry. The skipped fields are not validated, since the hash chain reveals damage there.
    """
    if not payload.startswith(codec.CURRENT_DECISION_PREFIX):
        return None
    try:
        effect = _get_partial_decision_decoder()(payload)
    except msgspec.MsgspecError, ValueError:
        return None
    if effect.facts:
        effect.facts = (*map(codec.unwrap_tagged, effect.facts),)
    if effect.actions:
        effect.actions = (*map(codec.unwrap_tagged, effect.actions),)
    return effect


@cache_until_registries_change
def _get_partial_decision_decoder() -> Callable[[bytes], PartialDecision[Any]]:
    shape: Any = PartialDecision
    return codec.make_decoder(shape[codec.build_tagged_union()])
