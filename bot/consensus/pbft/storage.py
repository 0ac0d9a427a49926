"""Defines what a PBFT member keeps on disk, and what it asks its driver to do."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Protocol

from msgspec import Struct, field

from bot.basics.record import Record
from bot.consensus.pbft.messages import GENESIS, Batch, Certificate, Digest, Message, Request, Vote
from bot.consensus.quorum import NodeId
from bot.consensus.sent import Sent


class RecordKind(StrEnum):
    """The kinds of stored records. Each record has a kind and a number."""

    HARD = "hard"
    """The member's ``Hard`` state, under number 0."""
    NEW_VIEW = "new-view"
    """The signed ``NewView`` of the last view that was entered, under number 0."""
    PROOF = "proof"
    """A ``Proof``, under the id of the liar."""
    PROMISE = "promise"
    """A ``Promise``, under its sequence number, until that is executed."""
    HELD = "held"
    """Each batch that the replica has voted for, under its sequence number, until that is executed."""
    DONE = "done"
    """A ``Done``, under its sequence number."""
    BATCH = "batch"
    """An executed batch in the form that the ``PbftStorage`` chooses, under its sequence number."""


class Hard(Sent):
    """The state that a member must keep across a restart: its view, its stable checkpoint and its progress."""

    view: int = 0
    changing: bool = False
    stable: Certificate = GENESIS
    executed: int = 0
    chain: Digest = GENESIS.digest
    """The digest of all batches up to ``executed``."""


class Promise(Sent):
    """The stored record that a replica has voted to prepare ``accepted``, and to commit ``prepared``."""

    accepted: Vote
    prepared: Certificate | None


class Done(Sent):
    """The stored record that a batch was executed."""

    certificate: Certificate
    chain: Digest
    requests: tuple[Digest, ...]
    """The digests of the requests that took effect."""


class PbftStorage(Protocol):
    """What the protocol reads from a member's disk."""

    def read_records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        """Return up to ``limit`` records of ``kind`` whose numbers are above ``after``, in order."""

    def read_batch(self, seq: int) -> Batch:
        """Return the executed batch ``seq``, with the attachments that are not erased."""


class ExecutedBatch(Record):
    """A batch that was just executed."""

    batch: Batch
    requests: dict[Digest, Request]
    """The requests of ``batch`` that take effect, by digest. The others are repeated or expired."""


OutgoingMessage = tuple[NodeId | None, Message]
"""A recipient and a message. A recipient of None means all other members."""


class PbftReady(Struct):
    """The work that the driver must carry out for a PBFT member.

    First it sends ``early``, then it writes ``records`` and ``executed`` in one step, and then it does the
    rest.
    """

    early: list[OutgoingMessage] = field(default_factory=list)
    records: dict[tuple[str, int], bytes | None] = field(default_factory=dict)
    executed: list[ExecutedBatch] = field(default_factory=list)
    sync: bool = False
    """Whether the write must survive a power loss."""
    late: list[OutgoingMessage] = field(default_factory=list)
    """The messages to send after the write."""
    checks: list[tuple[Digest, Request]] = field(default_factory=list)
    """The requests to check. Each needs a call of ``PbftNode.record_check_result``."""
    disputed: list[tuple[Digest, str]] = field(default_factory=list)
    """This member's own requests that an honest replica has refused, each with a reason."""
    expired: list[Digest] = field(default_factory=list)
    """This member's own requests that will never be executed."""
