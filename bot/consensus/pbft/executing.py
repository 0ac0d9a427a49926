"""Executes batches in order, each once it has a commit certificate, and makes checkpoints (§4.3)."""

from bot.basics.errors import BrokenInvariant
from bot.consensus.pbft import approving
from bot.consensus.pbft.member import PbftMember, SequenceSlot
from bot.consensus.pbft.messages import Batch, Certificate, Digest, Hashed, Phase, hash_batch, hash_bytes
from bot.consensus.pbft.storage import Done, ExecutedBatch, RecordKind


def execute_committed_batches(member: PbftMember) -> None:
    """Execute the next batches in order, until one is not committed or its content is missing."""
    while (slot := member.slots.get(member.last_executed + 1)) and slot.committed:
        batch = slot.batches.get(slot.committed.digest) or hash_batch(Batch(slot.seq))
        if batch.digest != slot.committed.digest:
            return
        _execute_batch(member, slot, slot.committed, batch)


def adopt_stable_checkpoint(member: PbftMember, checkpoint: Certificate) -> None:
    """Make ``checkpoint`` the stable checkpoint if it is newer, and discard the executed slots up to it.

    A quorum has executed all batches up to it, so no view change needs the votes on them.
    """
    if checkpoint.seq <= member.stable_checkpoint.seq:
        return
    slot = member.slots.get(checkpoint.seq)
    if slot and (own_vote := slot.votes.get((Phase.CHECKPOINT, member.me))):
        _require_matching_checkpoint(checkpoint, own_vote.digest)
    member.stable_checkpoint = checkpoint
    member.store_hard_state(sync=False)  # a vote in the new window is synced, and this with it
    last_obsolete_seq = min(checkpoint.seq, member.last_executed)
    member.slots = {seq: later_slot for seq, later_slot in member.slots.items() if seq > last_obsolete_seq}


def _execute_batch(member: PbftMember, slot: SequenceSlot, certificate: Certificate, hashed_batch: Hashed) -> None:
    seq, lifetime = slot.seq, member.options.lifetime
    effective_requests = {
        digest: request
        for digest, request in zip(hashed_batch.requests, hashed_batch.batch.requests, strict=True)
        if digest not in member.recently_executed and request.base < seq <= request.base + lifetime
    }
    member.last_executed, member.chain_digest = (seq, hash_bytes(member.chain_digest + hashed_batch.digest))
    member.remember_executed_requests(tuple(effective_requests))
    for digest in effective_requests:
        member.pool.drop(digest)
    member.output.executed.append(ExecutedBatch(hashed_batch.batch, effective_requests))
    member.store_record(
        RecordKind.DONE, seq, Done(certificate, member.chain_digest, tuple(effective_requests)), sync=False
    )
    member.store_hard_state(sync=False)
    if slot.accepted is not None:
        member.store_record(RecordKind.PROMISE, seq, None, sync=False)
        member.store_record(RecordKind.HELD, seq, None, sync=False)
    slot.batches, slot.held = {}, []
    if certificate.view == member.view:
        member.failed_views = 0
    if seq <= member.stable_checkpoint.seq:
        del member.slots[seq]
    if seq == member.stable_checkpoint.seq:
        _require_matching_checkpoint(member.stable_checkpoint, member.chain_digest)
    elif seq > member.stable_checkpoint.seq and seq % member.options.checkpoint == 0 and member.is_voter:
        _vote_for_checkpoint(member, slot)
    approving.start_delayed_checks(member)


def _vote_for_checkpoint(member: PbftMember, slot: SequenceSlot) -> None:
    """Sign and send this replica's checkpoint vote for ``slot``.

    The vote says that this replica can send these batches to others, so they must be on its disk first.
    """
    member.output.sync = True
    vote = member.cast_vote(Phase.CHECKPOINT, 0, slot.seq, member.chain_digest)
    member.send(vote)
    if stable := member.committee.build_certificate(slot.list_matching_votes(vote)):
        adopt_stable_checkpoint(member, stable)


def _require_matching_checkpoint(checkpoint: Certificate, own_digest: Digest) -> None:
    """Raise BrokenInvariant if a quorum's checkpoint has another digest than this member's own log."""
    if checkpoint.digest != own_digest:
        raise BrokenInvariant(
            f"a quorum has another log up to batch {checkpoint.seq}: too many replicas lie, or this ledger is damaged"
        )
