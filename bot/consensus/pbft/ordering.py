"""The normal case (§4.2): pre-prepare, prepare and commit. Each vote is stored before it is sent."""

from itertools import islice

from bot.consensus.pbft import approving, executing
from bot.consensus.pbft.committee import conflict
from bot.consensus.pbft.member import Member, Slot
from bot.consensus.pbft.messages import (
    Batch,
    Digest,
    Hashed,
    Phase,
    Prepare,
    PrePrepare,
    Proof,
    Vote,
    hashed,
)
from bot.consensus.pbft.storage import Kind


def propose(member: Member) -> None:
    """If this is the primary: put the requests that are ready into batches."""
    while member.leads and member.pool.ready:
        flying = [one for one in member.pending() if accepted_now(member, one)]
        seq = 1 + max(member.executed, member.stable.seq, *(one.seq for one in flying))
        if seq > member.executed + member.options.pipeline or not member.in_window(seq):
            return
        taken = {digest for one in flying for digest in _requests_of(one)}
        oldest, ready = seq - member.options.lifetime, member.pool.ready.items()
        free = (one for digest, one in ready if digest not in taken and one.base >= oldest)
        if not (requests := [*islice(free, member.options.batch)]):
            return
        count = approving.fitting(requests, member)
        made, slot = hashed(Batch(seq, member.clock, tuple(requests[:count]))), member.slot(seq)
        slot.batches[made.digest] = made
        slot.accepted = member.sign(Phase.PREPARE, member.view, seq, made.digest)
        member.store_promise(slot)
        member.send(PrePrepare(slot.accepted, made.batch))


def hear_vote(member: Member, vote: Vote) -> None:
    if not member.collects(vote.seq):
        return
    slot = member.slot(vote.seq)
    known = slot.votes.get((vote.phase, vote.signer))
    if known is not None and conflict(known, vote):
        hear_proof(member, Proof(known, vote))
    elif (known is None or known.view < vote.view) and _is_needed(member, slot, vote):
        if not member.committee.authentic(vote):
            member.dropped["a wrong signature"] += 1
            return
        slot.votes[vote.phase, vote.signer] = vote
        _tally(member, slot, vote)


def hear_batch(member: Member, batch: Batch) -> None:
    """Keep it if a primary or a certificate has named its digest."""
    slot, options = member.slots.get(batch.seq), member.options
    if slot is None or batch.seq <= member.executed:
        return
    found, named = hashed(batch), _named(member, slot)
    if found.digest in slot.batches or found.digest not in named:
        return
    size = sum(one.size for one in batch.requests)
    large = len(batch.requests) > options.batch or size > options.batch_size
    if large or not all(one.complete for one in batch.requests):
        member.dropped["a batch that is too large, or has wrong attachments"] += 1
        return
    slot.batches = {digest: one for digest, one in slot.batches.items() if digest in named}
    slot.batches[found.digest] = found


def hear_proof(member: Member, proof: Proof) -> None:
    liar = proof.first.signer
    if liar in member.proofs:
        return
    if not member.committee.proves(proof):
        member.dropped["a wrong signature"] += 1
        return
    member.proofs[liar] = proof
    member.store(Kind.PROOF, liar, proof)
    member.send(proof)


def advance(member: Member) -> None:
    """Cast the votes that are due, and execute what is committed."""
    executing.execute(member)
    if member.votes and not member.changing:
        for slot in member.pending():
            if member.in_window(slot.seq):
                _prepare(member, slot)
                _commit(member, slot)
        executing.execute(member)


def accept(member: Member, slot: Slot, proposal: Vote) -> None:
    """Vote to prepare what the primary proposes."""
    slot.accepted = slot.votes[Phase.PREPARE, proposal.signer] = proposal
    member.store_promise(slot)
    if proposal.signer != member.me:
        vote = member.sign(Phase.PREPARE, proposal.view, slot.seq, proposal.digest)
        member.out.late += member.to_replicas(Prepare(vote, proposal))


def accepted_now(member: Member, slot: Slot) -> bool:
    return slot.accepted is not None and slot.accepted.view == member.view


def _prepare(member: Member, slot: Slot) -> None:
    proposal = slot.votes.get((Phase.PREPARE, member.primary))
    if proposal is None or proposal.view != member.view or accepted_now(member, slot):
        return
    found = slot.batches.get(proposal.digest)
    if found is None or not _is_timely(member, found.batch):
        return
    # one of f + 1 prepare votes is honest, and stands for approvals that a restart has lost
    if _is_approved(member, found) or len(slot.like(proposal)) > member.committee.faulty:
        accept(member, slot, proposal)


def _is_timely(member: Member, batch: Batch) -> bool:
    return abs(batch.stamp - member.clock) <= member.options.clocks


def _is_approved(member: Member, batch: Hashed) -> bool:
    """A request that is executed already will not count again."""
    pool, me = member.pool, member.me
    return all(pool.approves(one, me) or one in member.recent for one in batch.requests)


def _commit(member: Member, slot: Slot) -> None:
    if slot.accepted is None or not accepted_now(member, slot):
        return
    if slot.prepared is not None and slot.prepared.view == member.view:
        return
    if prepared := member.committee.certificate(slot.like(slot.accepted)):
        slot.prepared = prepared
        member.store_promise(slot)
        vote = member.sign(Phase.COMMIT, member.view, slot.seq, prepared.digest)
        member.send(vote)
        _tally(member, slot, vote)


def _tally(member: Member, slot: Slot, vote: Vote) -> None:
    """A commit certificate counts whatever its view, and whether or not this member has voted."""
    if vote.phase is Phase.COMMIT:
        slot.committed = slot.committed or member.committee.certificate(slot.like(vote))
    elif vote.phase is Phase.CHECKPOINT and (
        stable := member.committee.certificate(slot.like(vote))
    ):
        executing.stabilize(member, stable)


def _is_needed(member: Member, slot: Slot, vote: Vote) -> bool:
    """Whether it is worth the check of its signature: not beyond a quorum, nor a backup's prepare at the executor."""
    if vote.phase is Phase.PREPARE and vote.signer == member.committee.primary(vote.view):
        return True
    if vote.phase is Phase.PREPARE and not member.votes:
        return False
    return len(slot.like(vote)) < member.committee.quorum


def _named(member: Member, slot: Slot) -> set[Digest]:
    primary = member.committee.primary
    votes = (one for one in slot.votes.values() if one.signer == primary(one.view))
    return {*slot.held, *(one.digest for one in (*votes, slot.accepted, slot.committed) if one)}


def _requests_of(slot: Slot) -> tuple[Digest, ...]:
    found = slot.batches.get(slot.accepted.digest) if slot.accepted else None
    return found.requests if found else ()
