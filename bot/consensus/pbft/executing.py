"""Executes batches in order, each on its commit certificate, and makes checkpoints (§4.3)."""

from bot.consensus.pbft import approving
from bot.consensus.pbft.member import Member, Slot
from bot.consensus.pbft.messages import Batch, Certificate, Digest, Hashed, Phase, hash_of, hashed
from bot.consensus.pbft.storage import Done, Executed, Kind
from bot.errors import BrokenInvariant


def execute(member: Member) -> None:
    while (slot := member.slots.get(member.executed + 1)) and slot.committed:
        found = slot.batches.get(slot.committed.digest) or hashed(Batch(slot.seq))
        if found.digest != slot.committed.digest:
            return
        _execute(member, slot, slot.committed, found)


def stabilize(member: Member, checkpoint: Certificate) -> None:
    """A quorum has executed all batches up to ``checkpoint``, so no view change needs the votes on them."""
    if checkpoint.seq <= member.stable.seq:
        return
    slot = member.slots.get(checkpoint.seq)
    if slot and (own := slot.votes.get((Phase.CHECKPOINT, member.me))):
        _compare(checkpoint, own.digest)
    member.stable = checkpoint
    member.store_hard(sync=False)  # a vote in the new window is synced, and this with it
    done = min(checkpoint.seq, member.executed)
    member.slots = {seq: one for seq, one in member.slots.items() if seq > done}


def _execute(member: Member, slot: Slot, certificate: Certificate, found: Hashed) -> None:
    seq, lifetime = slot.seq, member.options.lifetime
    counting = {
        digest: one
        for digest, one in zip(found.requests, found.batch.requests, strict=True)
        if digest not in member.recent and one.base < seq <= one.base + lifetime
    }
    member.executed, member.chain = seq, hash_of(member.chain + found.digest)
    member.remember(tuple(counting))
    for digest in counting:
        member.pool.drop(digest)
    member.out.executed.append(Executed(found.batch, counting))
    member.store(Kind.DONE, seq, Done(certificate, member.chain, tuple(counting)), sync=False)
    member.store_hard(sync=False)
    if slot.accepted is not None:
        member.store(Kind.PROMISE, seq, None, sync=False)
        member.store(Kind.HELD, seq, None, sync=False)
    slot.batches, slot.held = {}, []
    if certificate.view == member.view:
        member.failures = 0
    if seq <= member.stable.seq:
        del member.slots[seq]
    if seq == member.stable.seq:
        _compare(member.stable, member.chain)
    elif seq > member.stable.seq and seq % member.options.checkpoint == 0 and member.votes:
        _checkpoint(member, slot)
    approving.caught_up(member)


def _checkpoint(member: Member, slot: Slot) -> None:
    """The vote says that this replica can send these batches to others, so they must be on its disk."""
    member.out.sync = True
    vote = member.sign(Phase.CHECKPOINT, 0, slot.seq, member.chain)
    member.send(vote)
    if stable := member.committee.certificate(slot.like(vote)):
        stabilize(member, stable)


def _compare(checkpoint: Certificate, own: Digest) -> None:
    if checkpoint.digest != own:
        raise BrokenInvariant(
            f"a quorum has another log up to batch {checkpoint.seq}: too many replicas lie, or this ledger is damaged"
        )
