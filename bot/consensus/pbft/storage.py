"""What a member keeps on disk, and what it asks its driver to do."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Protocol

from bot.consensus.pbft.messages import GENESIS, Batch, Certificate, Digest, Message, Request, Vote
from bot.consensus.quorum import NodeId
from bot.consensus.sent import Sent
from bot.frozen import dataclass, field


class Kind(StrEnum):
    """Each record has a kind and a number."""

    HARD = "hard"
    """0: ``Hard``."""
    NEW_VIEW = "new-view"
    """0: the signed ``NewView`` of the last view that was entered."""
    PROOF = "proof"
    """By liar: a ``Proof``."""
    PROMISE = "promise"
    """By seq, until it is executed: a ``Promise``."""
    HELD = "held"
    """By seq, until it is executed: each batch that the replica has voted for."""
    DONE = "done"
    """By seq: ``Done``."""
    BATCH = "batch"
    """By seq: an executed batch, as the ``Storage`` keeps it."""


@dataclass(frozen=True, slots=True)
class Hard(Sent):
    """``chain``: the digest of all batches up to ``executed``."""

    view: int = 0
    changing: bool = False
    stable: Certificate = GENESIS
    executed: int = 0
    chain: Digest = GENESIS.digest


@dataclass(frozen=True, slots=True)
class Promise(Sent):
    """The replica has voted to prepare ``accepted``, and to commit ``prepared``."""

    accepted: Vote
    prepared: Certificate | None


@dataclass(frozen=True, slots=True)
class Done(Sent):
    """``requests``: those that counted."""

    certificate: Certificate
    chain: Digest
    requests: tuple[Digest, ...]


class Storage(Protocol):
    def records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        """Those with a number above ``after``, in order."""

    def batch(self, seq: int) -> Batch:
        """An executed one, with the attachments that are not erased."""


@dataclass(frozen=True, slots=True)
class Executed:
    """``requests``: those of ``batch`` that count, by digest. The others are repeated or expired."""

    batch: Batch
    requests: dict[Digest, Request]


Outgoing = tuple[NodeId | None, Message]
"""For ``None``: to all other members."""


@dataclass(slots=True)
class Ready:
    """In this order: send ``early``; write ``records`` and ``executed`` in one step; do the rest.

    ``sync``: the write must survive a power loss. ``checks``: each needs a call of ``Node.checked``. Of this member's
    own requests, ``disputed`` were refused by an honest replica, and ``expired`` will never be executed.
    """

    early: list[Outgoing] = field(default_factory=list)
    records: dict[tuple[str, int], bytes | None] = field(default_factory=dict)
    executed: list[Executed] = field(default_factory=list)
    sync: bool = False
    late: list[Outgoing] = field(default_factory=list)
    checks: list[tuple[Digest, Request]] = field(default_factory=list)
    disputed: list[tuple[Digest, str]] = field(default_factory=list)
    expired: list[Digest] = field(default_factory=list)
