"""The normal case of PBFT (§4.2): pre-prepare, prepare and commit. Each vote is stored before it is sent."""

from itertools import islice

from bot.consensus.pbft import approving, executing
from bot.consensus.pbft.committee import are_conflicting_votes
from bot.consensus.pbft.member import PbftMember, SequenceSlot
from bot.consensus.pbft.messages import Batch, Digest, Hashed, Phase, Prepare, PrePrepare, Proof, Vote, hash_batch
from bot.consensus.pbft.storage import RecordKind


def propose_batches(member: PbftMember) -> None:
    """If this member is the primary, put the requests that are ready into batches and send their pre-prepares."""
    while member.is_active_primary and member.pool.ready:
        in_flight = [
            pending_slot
            for pending_slot in member.list_pending_slots()
            if is_accepted_in_current_view(member, pending_slot)
        ]
        seq = 1 + max(
            member.last_executed, member.stable_checkpoint.seq, *(pending_slot.seq for pending_slot in in_flight)
        )
        if seq > member.last_executed + member.options.pipeline or not member.is_in_window(seq):
            return
        proposed_digests = {
            digest for pending_slot in in_flight for digest in _get_accepted_request_digests(pending_slot)
        }
        oldest_base, ready = seq - member.options.lifetime, member.pool.ready.items()
        unproposed = (
            request for digest, request in ready if digest not in proposed_digests and request.base >= oldest_base
        )
        if not (requests := [*islice(unproposed, member.options.batch)]):
            return
        count = approving.count_fitting_requests(requests, member)
        batch, slot = (hash_batch(Batch(seq, member.clock, tuple(requests[:count]))), member.get_or_create_slot(seq))
        slot.batches[batch.digest] = batch
        slot.accepted = member.cast_vote(Phase.PREPARE, member.view, seq, batch.digest)
        member.store_promise(slot)
        member.send(PrePrepare(slot.accepted, batch.batch))


def handle_vote(member: PbftMember, vote: Vote) -> None:
    """Verify and count a received vote. If it contradicts an earlier vote of its signer, record the proof."""
    if not member.should_keep_votes(vote.seq):
        return
    slot = member.get_or_create_slot(vote.seq)
    previous_vote = slot.votes.get((vote.phase, vote.signer))
    if previous_vote is not None and are_conflicting_votes(previous_vote, vote):
        handle_proof(member, Proof(previous_vote, vote))
    elif (previous_vote is None or previous_vote.view < vote.view) and _is_vote_needed(member, slot, vote):
        if not member.committee.is_authentic(vote):
            member.dropped["a wrong signature"] += 1
            return
        slot.votes[vote.phase, vote.signer] = vote
        _tally_votes(member, slot, vote)


def handle_batch(member: PbftMember, batch: Batch) -> None:
    """Keep a received batch if a primary or a certificate has named its digest."""
    slot, options = member.slots.get(batch.seq), member.options
    if slot is None or batch.seq <= member.last_executed:
        return
    hashed_batch, expected_digests = hash_batch(batch), _collect_expected_digests(member, slot)
    if hashed_batch.digest in slot.batches or hashed_batch.digest not in expected_digests:
        return
    size = sum(request.size for request in batch.requests)
    is_too_large = len(batch.requests) > options.batch or size > options.batch_size
    if is_too_large or not all(request.is_complete for request in batch.requests):
        member.dropped["a batch that is too large, or has wrong attachments"] += 1
        return
    slot.batches = {digest: known_batch for digest, known_batch in slot.batches.items() if digest in expected_digests}
    slot.batches[hashed_batch.digest] = hashed_batch


def handle_proof(member: PbftMember, proof: Proof) -> None:
    """Verify, store and pass on the first proof that a replica has lied."""
    liar = proof.first.signer
    if liar in member.proofs:
        return
    if not member.committee.is_valid_proof(proof):
        member.dropped["a wrong signature"] += 1
        return
    member.proofs[liar] = proof
    member.store_record(RecordKind.PROOF, liar, proof)
    member.send(proof)


def vote_and_execute(member: PbftMember) -> None:
    """Cast the votes that are due, and execute the batches that are committed."""
    executing.execute_committed_batches(member)
    if member.is_voter and not member.in_view_change:
        for slot in member.list_pending_slots():
            if member.is_in_window(slot.seq):
                _try_to_prepare(member, slot)
                _try_to_commit(member, slot)
        executing.execute_committed_batches(member)


def accept_proposal(member: PbftMember, slot: SequenceSlot, proposal: Vote) -> None:
    """Store the primary's proposal as accepted, and vote to prepare it."""
    slot.accepted = slot.votes[Phase.PREPARE, proposal.signer] = proposal
    member.store_promise(slot)
    if proposal.signer != member.me:
        vote = member.cast_vote(Phase.PREPARE, proposal.view, slot.seq, proposal.digest)
        member.output.late += member.address_to_replicas(Prepare(vote, proposal))


def is_accepted_in_current_view(member: PbftMember, slot: SequenceSlot) -> bool:
    return slot.accepted is not None and slot.accepted.view == member.view


def _try_to_prepare(member: PbftMember, slot: SequenceSlot) -> None:
    """Accept the primary's proposal for ``slot`` once its batch is known, timely and approved."""
    proposal = slot.votes.get((Phase.PREPARE, member.primary))
    if proposal is None or proposal.view != member.view or is_accepted_in_current_view(member, slot):
        return
    batch = slot.batches.get(proposal.digest)
    if batch is None or not _has_plausible_stamp(member, batch.batch):
        return
    # one of f + 1 prepare votes is honest, and stands for approvals that a restart has lost
    if _is_batch_approved(member, batch) or len(slot.list_matching_votes(proposal)) > member.committee.max_faulty:
        accept_proposal(member, slot, proposal)


def _has_plausible_stamp(member: PbftMember, batch: Batch) -> bool:
    """Return whether the stamp of ``batch`` is close enough to this member's clock."""
    return abs(batch.stamp - member.clock) <= member.options.clocks


def _is_batch_approved(member: PbftMember, batch: Hashed) -> bool:
    """Return whether this replica has approved every request of ``batch``.

    A request that is executed already needs no approval, since it will not take effect again.
    """
    pool, me = member.pool, member.me
    return all(pool.is_approved_by(digest, me) or digest in member.recently_executed for digest in batch.requests)


def _try_to_commit(member: PbftMember, slot: SequenceSlot) -> None:
    """Vote to commit ``slot`` once a quorum has prepared it in the current view."""
    if slot.accepted is None or not is_accepted_in_current_view(member, slot):
        return
    if slot.prepared is not None and slot.prepared.view == member.view:
        return
    if prepared := member.committee.build_certificate(slot.list_matching_votes(slot.accepted)):
        slot.prepared = prepared
        member.store_promise(slot)
        vote = member.cast_vote(Phase.COMMIT, member.view, slot.seq, prepared.digest)
        member.send(vote)
        _tally_votes(member, slot, vote)


def _tally_votes(member: PbftMember, slot: SequenceSlot, vote: Vote) -> None:
    """Build the commit or checkpoint certificate if ``vote`` completes a quorum.

    A commit certificate counts whatever its view, and whether or not this member has voted.
    """
    if vote.phase is Phase.COMMIT:
        slot.committed = slot.committed or member.committee.build_certificate(slot.list_matching_votes(vote))
    elif vote.phase is Phase.CHECKPOINT and (
        stable := member.committee.build_certificate(slot.list_matching_votes(vote))
    ):
        executing.adopt_stable_checkpoint(member, stable)


def _is_vote_needed(member: PbftMember, slot: SequenceSlot, vote: Vote) -> bool:
    """Return whether ``vote`` is worth the check of its signature.

    Votes beyond a quorum are not needed, and the executor does not need a backup's prepare vote.
    """
    if vote.phase is Phase.PREPARE and vote.signer == member.committee.get_primary(vote.view):
        return True
    if vote.phase is Phase.PREPARE and not member.is_voter:
        return False
    return len(slot.list_matching_votes(vote)) < member.committee.quorum_size


def _collect_expected_digests(member: PbftMember, slot: SequenceSlot) -> set[Digest]:
    """Return the digests of the batches for ``slot`` that are on disk, or that a primary or a certificate has named."""
    get_primary = member.committee.get_primary
    votes = (vote for vote in slot.votes.values() if vote.signer == get_primary(vote.view))
    return {*slot.held, *(source.digest for source in (*votes, slot.accepted, slot.committed) if source)}


def _get_accepted_request_digests(slot: SequenceSlot) -> tuple[Digest, ...]:
    batch = slot.batches.get(slot.accepted.digest) if slot.accepted else None
    return batch.requests if batch else ()
