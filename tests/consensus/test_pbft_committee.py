"""Tests PBFT quorum sizes, and what an Ed25519 signature, a certificate and a proof of equivocation cover."""

from copy import replace
from typing import Any

import pytest

from bot.consensus.pbft.committee import compute_max_faulty, compute_quorum_size
from bot.consensus.pbft.messages import GENESIS, Certificate, Phase, Proof, Requests, Vote
from tests.cluster.pbft_group import make_ed25519_committee

pytestmark = pytest.mark.slow

DIGEST = b"d" * 32
READER = make_ed25519_committee(4, 4)


def commit(signer: int, digest: bytes = DIGEST, group: str = "group") -> Vote:
    return make_ed25519_committee(4, signer, group).sign_vote(Phase.COMMIT, 5, 9, digest)


def certificate(*votes: Vote) -> Certificate:
    signatures = tuple((vote.signer, vote.signature) for vote in votes)
    return Certificate(Phase.COMMIT, 5, 9, DIGEST, signatures)


@pytest.mark.parametrize(("size", "liars", "needed"), [(4, 1, 3), (5, 1, 4), (6, 1, 4), (7, 2, 5)])
def test_two_quorums_share_an_honest_replica(size: int, liars: int, needed: int) -> None:
    assert (compute_max_faulty(size), compute_quorum_size(size)) == (liars, needed)
    assert 2 * needed - size > liars
    assert needed <= size - liars, "the honest replicas are a quorum"


@pytest.mark.parametrize(
    "other", [{"phase": Phase.PREPARE}, {"view": 6}, {"seq": 8}, {"digest": bytes(32)}, {"signer": 2}]
)
def test_changing_any_field_of_a_vote_invalidates_its_signature(other: dict[str, Any]) -> None:
    assert READER.is_authentic(commit(1))
    assert not READER.is_authentic(replace(commit(1), **other))


def test_signature_from_another_group_is_rejected() -> None:
    assert READER.is_authentic(make_ed25519_committee(4, 1).sign_statement(Requests()))
    assert not READER.is_authentic(make_ed25519_committee(4, 1, "another").sign_statement(Requests()))
    assert not READER.is_authentic(commit(1, group="another"))


@pytest.mark.parametrize("signers", [(), (1, 2), (1, 2, 2), (0, 1, 2)])
def test_a_certificate_needs_a_quorum_of_different_replicas(signers: tuple[int, ...]) -> None:
    assert not READER.is_valid_certificate(certificate(*map(commit, signers)), Phase.COMMIT)


def test_quorum_certificate_is_valid_only_for_its_phase_and_digest() -> None:
    right = certificate(commit(1), commit(2), commit(3))
    mixed = certificate(commit(1), commit(2), commit(3, bytes(32)))

    assert READER.is_valid_certificate(right, Phase.COMMIT)
    assert not READER.is_valid_certificate(mixed, Phase.COMMIT)
    assert not READER.is_valid_certificate(right, Phase.CHECKPOINT)
    assert not READER.is_valid_certificate(GENESIS, Phase.COMMIT)


def test_equivocation_proof_needs_two_digests_signed_by_one_replica_for_one_slot() -> None:
    later = make_ed25519_committee(4, 1).sign_vote(Phase.COMMIT, 6, 9, bytes(32))
    forged = replace(commit(1), digest=bytes(32))

    assert READER.is_valid_proof(Proof(commit(1), commit(1, bytes(32))))
    for second in (commit(1), commit(2, bytes(32)), later, forged):
        assert not READER.is_valid_proof(Proof(commit(1), second))
