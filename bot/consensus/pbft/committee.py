"""Who is in a group, how many of them make a quorum, and whether their signatures hold."""

from collections.abc import Sequence
from typing import Protocol

from bot.consensus.pbft.messages import (
    GENESIS,
    Certificate,
    Digest,
    Phase,
    Proof,
    Signed,
    Statement,
    Vote,
    encode,
    hash_of,
)
from bot.consensus.quorum import NodeId

EXECUTOR = NodeId(0)
"""It submits requests and executes batches, but never votes. The replicas are 1 to n."""
SMALLEST, LARGEST = 4, 7
_DOMAIN = "ecos pbft 1"


class Keys(Protocol):
    """One private key, and the public keys of all."""

    def sign(self, data: bytes) -> bytes: ...

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        """False for an unknown ``signer``."""


def faulty(size: int) -> int:
    """How many of ``size`` replicas may lie."""
    return (size - 1) // 3


def quorum(size: int) -> int:
    """Any two quorums share an honest replica. For 5 and 6 replicas, that takes more than 2f + 1."""
    return (size + faulty(size) + 2) // 2


class Committee:
    """The group as ``me`` sees it. Each signature covers ``group``, so it is worthless in another one."""

    def __init__(self, group: str, size: int, me: NodeId, keys: Keys) -> None:
        self.group, self.me = group, me
        self.replicas = tuple(map(NodeId, range(1, size + 1)))
        self.faulty, self.quorum = faulty(size), quorum(size)
        self._keys = keys

    def primary(self, view: int) -> NodeId:
        return self.replicas[view % len(self.replicas)]

    def vote(self, phase: Phase, view: int, seq: int, digest: Digest) -> Vote:
        unsigned = Vote(phase, view, seq, digest, self.me, b"")
        return Vote(phase, view, seq, digest, self.me, self._keys.sign(self.covered(unsigned)))

    def sign(self, statement: Statement) -> Signed:
        body = encode(statement)
        return Signed(self.me, body, self._keys.sign(self.covered(Signed(self.me, body, b""))))

    def covered(self, one: Vote | Signed) -> bytes:
        """The bytes that the signature of ``one`` covers."""
        if isinstance(one, Signed):
            return encode((_DOMAIN, self.group, "statement", one.signer, hash_of(one.body)))
        parts = (one.phase.name.lower(), one.signer, one.view, one.seq, one.digest)
        return encode((_DOMAIN, self.group, *parts))

    def authentic(self, one: Vote | Signed) -> bool:
        if isinstance(one, Vote) and one.signer not in self.replicas:
            return False
        return self._keys.verify(one.signer, self.covered(one), one.signature)

    def certificate(self, votes: Sequence[Vote]) -> Certificate | None:
        """From equal votes of different replicas, if they are a quorum."""
        if len(votes) < self.quorum:
            return None
        signatures = sorted((one.signer, one.signature) for one in votes[: self.quorum])
        one = votes[0]
        return Certificate(one.phase, one.view, one.seq, one.digest, tuple(signatures))

    def certifies(self, certificate: Certificate, *phases: Phase) -> bool:
        if certificate.phase not in phases:
            return False
        signers = {signer for signer, _ in certificate.signatures}
        if not len(signers) == len(certificate.signatures) == self.quorum:
            return certificate == GENESIS
        return all(map(self.authentic, certificate.votes))

    def proves(self, proof: Proof) -> bool:
        one, other = proof.first, proof.second
        return conflict(one, other) and self.authentic(one) and self.authentic(other)


def conflict(one: Vote, other: Vote) -> bool:
    place = (one.signer, one.phase, one.view, one.seq)
    return (
        place == (other.signer, other.phase, other.view, other.seq) and one.digest != other.digest
    )
