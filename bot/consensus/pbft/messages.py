"""The messages that PBFT members send and store, with their encoding and their digests.

A message proves its author by signatures alone.
"""

from enum import IntEnum
from functools import cache
from hashlib import sha256
from typing import Annotated, Any

from msgspec import Meta, MsgspecError, msgpack

from bot.basics.record import Record
from bot.consensus.quorum import NodeId
from bot.consensus.sent import Sent

Digest = Annotated[bytes, Meta(min_length=32, max_length=32)]
"""A SHA-256 digest. The decoder refuses any other length, since members keep the digests that others send."""
_FIELD_OVERHEAD_BYTES = 64
"""The bytes that are counted for the small fields of a request, and again for each of its hashes."""


class Request(Sent):
    """An operation that a member asks the group to order and execute.

    It takes effect at most once, and only in the ``Options.lifetime`` batches after the sequence number
    ``base``.
    """

    origin: NodeId
    nonce: int
    base: int
    body: bytes
    hashes: tuple[Digest, ...] = ()
    """The hashes of the attachments. The request's digest covers only these, so that attachments can be
    erased later.
    """
    attachments: tuple[bytes, ...] = ()
    """The data that belongs to ``hashes``. An erased attachment is empty."""

    @property
    def size(self) -> int:
        if not (self.hashes or self.attachments):
            return len(self.body) + _FIELD_OVERHEAD_BYTES
        return len(self.body) + _FIELD_OVERHEAD_BYTES * (1 + len(self.hashes)) + sum(map(len, self.attachments))

    @property
    def is_complete(self) -> bool:
        """Whether the attachments are exactly those that ``hashes`` names."""
        return not (self.hashes or self.attachments) or self.hashes == tuple(map(hash_bytes, self.attachments))


class Batch(Sent):
    """The requests that are ordered under one sequence number. ``Batch(seq)`` is the null batch, which fills a gap."""

    seq: int
    stamp: int = 0
    """The primary's clock, in milliseconds."""
    requests: tuple[Request, ...] = ()


class Phase(IntEnum):
    PREPARE = 1
    COMMIT = 2
    CHECKPOINT = 3


class Vote(Sent):
    """A replica's signed prepare, commit or checkpoint vote for a digest.

    An honest replica signs only one digest for each phase, view and sequence number. Checkpoint votes have
    view 0.
    """

    phase: Phase
    view: int
    seq: int
    digest: Digest
    signer: NodeId
    signature: bytes


class Certificate(Sent):
    """The signatures of a quorum of replicas for the same vote."""

    phase: Phase
    view: int
    seq: int
    digest: Digest
    signatures: tuple[tuple[NodeId, bytes], ...] = ()

    @property
    def votes(self) -> list[Vote]:
        return [
            Vote(self.phase, self.view, self.seq, self.digest, *signer_and_signature)
            for signer_and_signature in self.signatures
        ]


GENESIS = Certificate(Phase.CHECKPOINT, 0, 0, bytes(32))
"""The checkpoint before the first batch. It needs no signatures."""


class PrePrepare(Sent):
    """The primary's proposal of a batch. ``proposal`` is also the primary's own prepare vote."""

    proposal: Vote
    batch: Batch


class Prepare(Sent):
    """A backup's prepare vote.

    It repeats the primary's ``proposal``, so that backups notice if they got different proposals.
    """

    vote: Vote
    proposal: Vote


class Proof(Sent):
    """The proof that a replica has lied: two votes of which no honest replica signs both."""

    first: Vote
    second: Vote


class Signed(Sent):
    """A statement together with its author's signature."""

    signer: NodeId
    body: bytes
    """An encoded ``Statement``."""
    signature: bytes


class Requests(Sent):
    """New requests for all replicas to check, and the results of the signer's own checks."""

    submitted: tuple[Request, ...] = ()
    approved: tuple[Digest, ...] = ()
    refused: tuple[tuple[Digest, str], ...] = ()
    """The digest of each refused request, with the reason."""


class ProgressReport(Sent, tag="Status"):
    """A member's heartbeat, which tells how far it has got."""

    view: int
    changing: bool
    wants: int
    """The view that the member asks for."""
    executed: int
    stable: Certificate
    stalled: bool
    """Whether the member asks for the messages that it may have missed."""
    liars: tuple[NodeId, ...] = ()


class ViewChange(Sent):
    """A replica's announcement that it moves to ``view``, with what the new primary must carry over."""

    view: int
    stable: Certificate
    prepared: tuple[Certificate, ...]
    """For each sequence number after ``stable``, its newest prepare certificate or its commit certificate."""


class NewView(Sent):
    """The message with which a new primary starts its view."""

    view: int
    changes: tuple[Signed, ...]
    """The signed view changes of a quorum."""
    proposals: tuple[Vote, ...]
    """The primary's proposals that follow from those view changes."""


class Transfer(Sent):
    """A state transfer: executed batches with their commit certificates, for a member that is behind."""

    batches: tuple[tuple[Certificate, Batch], ...]


Statement = Requests | ProgressReport | ViewChange | NewView | Transfer
Message = PrePrepare | Prepare | Vote | Batch | Proof | Signed


class Hashed(Record):
    """A batch together with its digest and the digests of its requests."""

    batch: Batch
    digest: Digest
    requests: tuple[Digest, ...]


class Malformed(Exception):
    """Raised for bytes that are not a valid message."""


encode = msgpack.Encoder().encode


def decode(data: bytes, message_type: Any) -> Any:
    """Decode msgpack ``data`` as ``message_type``. Raises Malformed."""
    try:
        return _get_decoder(message_type).decode(data)
    except (MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise Malformed(str(error)) from error


@cache
def _get_decoder(message_type: Any) -> msgpack.Decoder[Any]:
    return msgpack.Decoder(message_type)


def hash_bytes(data: bytes) -> Digest:
    return sha256(data).digest()


def hash_request(request: Request) -> Digest:
    return hash_bytes(encode(("request", request.origin, request.nonce, request.base, request.body, request.hashes)))


def hash_batch(batch: Batch) -> Hashed:
    request_digests = tuple(map(hash_request, batch.requests))
    return Hashed(batch, hash_bytes(encode(("batch", batch.seq, batch.stamp, request_digests))), request_digests)
