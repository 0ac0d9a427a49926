"""Defines who is in a PBFT group, how many replicas make a quorum, and how their signatures are made and verified."""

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
    hash_bytes,
)
from bot.consensus.quorum import NodeId

EXECUTOR = NodeId(0)
"""The node id of the executor, which submits requests and executes batches but never votes. The replicas are 1 to n."""
MIN_REPLICAS, MAX_REPLICAS = 4, 7
_SIGNATURE_DOMAIN = "ecos pbft 1"


class SigningKeys(Protocol):
    """Signs with this member's private key, and verifies with the public keys of all members."""

    def sign(self, data: bytes) -> bytes: ...

    def verify(self, signer: NodeId, data: bytes, signature: bytes) -> bool:
        """Return whether ``signer`` has signed ``data`` with ``signature``. It is False for an unknown signer."""


def compute_max_faulty(size: int) -> int:
    """Return f, the number of replicas that may lie in a group of ``size`` replicas."""
    return (size - 1) // 3


def compute_quorum_size(size: int) -> int:
    """Return how many of ``size`` replicas make a quorum, so that any two quorums share an honest replica.

    For 5 and 6 replicas, that takes more than 2f + 1.
    """
    return (size + compute_max_faulty(size) + 2) // 2


class Committee:
    """The replicas of a PBFT group as the member ``me`` sees them. It signs and verifies votes and statements.

    Each signature covers the name of the group, so it is worthless in another group.
    """

    def __init__(self, group: str, size: int, me: NodeId, keys: SigningKeys) -> None:
        self.group, self.me = group, me
        self.replicas = tuple(map(NodeId, range(1, size + 1)))
        self.max_faulty, self.quorum_size = compute_max_faulty(size), compute_quorum_size(size)
        self._keys = keys

    def get_primary(self, view: int) -> NodeId:
        return self.replicas[view % len(self.replicas)]

    def sign_vote(self, phase: Phase, view: int, seq: int, digest: Digest) -> Vote:
        unsigned = Vote(phase, view, seq, digest, self.me, b"")
        return Vote(phase, view, seq, digest, self.me, self._keys.sign(self.encode_for_signing(unsigned)))

    def sign_statement(self, statement: Statement) -> Signed:
        body = encode(statement)
        return Signed(self.me, body, self._keys.sign(self.encode_for_signing(Signed(self.me, body, b""))))

    def encode_for_signing(self, message: Vote | Signed) -> bytes:
        """Return the bytes that the signature of ``message`` covers."""
        if isinstance(message, Signed):
            return encode((_SIGNATURE_DOMAIN, self.group, "statement", message.signer, hash_bytes(message.body)))
        parts = (message.phase.name.lower(), message.signer, message.view, message.seq, message.digest)
        return encode((_SIGNATURE_DOMAIN, self.group, *parts))

    def is_authentic(self, message: Vote | Signed) -> bool:
        """Return whether the signature of ``message`` is valid. A vote must also come from a replica."""
        if isinstance(message, Vote) and message.signer not in self.replicas:
            return False
        return self._keys.verify(message.signer, self.encode_for_signing(message), message.signature)

    def build_certificate(self, votes: Sequence[Vote]) -> Certificate | None:
        """Combine equal votes of different replicas into a certificate, or return None if they are not a quorum."""
        if len(votes) < self.quorum_size:
            return None
        signatures = sorted((vote.signer, vote.signature) for vote in votes[: self.quorum_size])
        vote = votes[0]
        return Certificate(vote.phase, vote.view, vote.seq, vote.digest, tuple(signatures))

    def is_valid_certificate(self, certificate: Certificate, *phases: Phase) -> bool:
        """Return whether ``certificate`` is for one of ``phases``, and is ``GENESIS`` or validly signed by a quorum."""
        if certificate.phase not in phases:
            return False
        signers = {signer for signer, _ in certificate.signatures}
        if not len(signers) == len(certificate.signatures) == self.quorum_size:
            return certificate == GENESIS
        return all(map(self.is_authentic, certificate.votes))

    def is_valid_proof(self, proof: Proof) -> bool:
        """Return whether ``proof`` holds two authentic votes that contradict each other."""
        first, second = proof.first, proof.second
        return are_conflicting_votes(first, second) and self.is_authentic(first) and self.is_authentic(second)


def are_conflicting_votes(first: Vote, second: Vote) -> bool:
    """Return whether one signer voted for two different digests in the same phase, view and sequence number."""
    place = (first.signer, first.phase, first.view, first.seq)
    return place == (second.signer, second.phase, second.view, second.seq) and first.digest != second.digest
