"""What members send and store, its encoding, and its digests. A message proves its author by signatures alone."""

from enum import IntEnum
from functools import cache
from hashlib import sha256
from typing import Annotated, Any

from msgspec import Meta, MsgspecError, msgpack

from bot.consensus.quorum import NodeId
from bot.consensus.sent import Sent
from bot.frozen import dataclass

Digest = Annotated[bytes, Meta(min_length=32, max_length=32)]
"""The decoder refuses another length: members keep the digests that others send."""
_FIELDS = 64
"""Bytes that are counted for the other fields of a request, and for each hash."""


@dataclass(frozen=True, slots=True)
class Request(Sent):
    """It counts once, and only in the batches after ``base``, up to ``Options.lifetime`` of them.

    Its digest covers the ``hashes`` of the ``attachments``, so that these can be erased later. An erased one is empty.
    """

    origin: NodeId
    nonce: int
    base: int
    body: bytes
    hashes: tuple[Digest, ...] = ()
    attachments: tuple[bytes, ...] = ()

    @property
    def size(self) -> int:
        if not (self.hashes or self.attachments):
            return len(self.body) + _FIELDS
        return len(self.body) + _FIELDS * (1 + len(self.hashes)) + sum(map(len, self.attachments))

    @property
    def complete(self) -> bool:
        return not (self.hashes or self.attachments) or self.hashes == tuple(
            map(hash_of, self.attachments)
        )


@dataclass(frozen=True, slots=True)
class Batch(Sent):
    """``stamp``: the primary's clock, in milliseconds. ``Batch(seq)`` is the null batch, which fills a gap."""

    seq: int
    stamp: int = 0
    requests: tuple[Request, ...] = ()


class Phase(IntEnum):
    PREPARE = 1
    COMMIT = 2
    CHECKPOINT = 3


@dataclass(frozen=True, slots=True)
class Vote(Sent):
    """An honest replica signs one digest for each phase, view and seq. Checkpoints have view 0."""

    phase: Phase
    view: int
    seq: int
    digest: Digest
    signer: NodeId
    signature: bytes


@dataclass(frozen=True, slots=True)
class Certificate(Sent):
    """The same vote by a quorum."""

    phase: Phase
    view: int
    seq: int
    digest: Digest
    signatures: tuple[tuple[NodeId, bytes], ...] = ()

    @property
    def votes(self) -> list[Vote]:
        return [Vote(self.phase, self.view, self.seq, self.digest, *one) for one in self.signatures]


GENESIS = Certificate(Phase.CHECKPOINT, 0, 0, bytes(32))
"""The checkpoint before the first batch. It needs no signatures."""


@dataclass(frozen=True, slots=True)
class PrePrepare(Sent):
    """``proposal`` is also the primary's own prepare vote."""

    proposal: Vote
    batch: Batch


@dataclass(frozen=True, slots=True)
class Prepare(Sent):
    """It repeats the primary's ``proposal``, so that backups notice if they got different ones."""

    vote: Vote
    proposal: Vote


@dataclass(frozen=True, slots=True)
class Proof(Sent):
    """Two votes that no honest replica signs both."""

    first: Vote
    second: Vote


@dataclass(frozen=True, slots=True)
class Signed(Sent):
    """``body`` is an encoded ``Statement``."""

    signer: NodeId
    body: bytes
    signature: bytes


@dataclass(frozen=True, slots=True)
class Requests(Sent):
    """Requests for all to check, and the results of the signer's checks. A refusal has its reason."""

    submitted: tuple[Request, ...] = ()
    approved: tuple[Digest, ...] = ()
    refused: tuple[tuple[Digest, str], ...] = ()


@dataclass(frozen=True, slots=True)
class Status(Sent):
    """The heartbeat. ``wants``: the view that it asks for. ``stalled``: it asks for what it may have missed."""

    view: int
    changing: bool
    wants: int
    executed: int
    stable: Certificate
    stalled: bool
    liars: tuple[NodeId, ...] = ()


@dataclass(frozen=True, slots=True)
class ViewChange(Sent):
    """``prepared``: for each seq after ``stable``, its newest prepare certificate or its commit certificate."""

    view: int
    stable: Certificate
    prepared: tuple[Certificate, ...]


@dataclass(frozen=True, slots=True)
class NewView(Sent):
    """``changes``: view changes of a quorum. ``proposals``: what follows from them."""

    view: int
    changes: tuple[Signed, ...]
    proposals: tuple[Vote, ...]


@dataclass(frozen=True, slots=True)
class Transfer(Sent):
    """Executed batches with their commit certificates, for a member that is behind."""

    batches: tuple[tuple[Certificate, Batch], ...]


Statement = Requests | Status | ViewChange | NewView | Transfer
Message = PrePrepare | Prepare | Vote | Batch | Proof | Signed


@dataclass(frozen=True, slots=True)
class Hashed:
    """A batch with its digest, and those of its requests."""

    batch: Batch
    digest: Digest
    requests: tuple[Digest, ...]


class Malformed(Exception):
    """The bytes are no message."""


encode = msgpack.Encoder().encode


def decode(data: bytes, shape: Any) -> Any:
    """Raises Malformed."""
    try:
        return _decoder(shape).decode(data)
    except (MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise Malformed(str(error)) from error


@cache
def _decoder(shape: Any) -> msgpack.Decoder[Any]:
    return msgpack.Decoder(shape)


def hash_of(data: bytes) -> Digest:
    return sha256(data).digest()


def digest_of(one: Request) -> Digest:
    return hash_of(encode(("request", one.origin, one.nonce, one.base, one.body, one.hashes)))


def hashed(batch: Batch) -> Hashed:
    requests = tuple(map(digest_of, batch.requests))
    return Hashed(batch, hash_of(encode(("batch", batch.seq, batch.stamp, requests))), requests)
