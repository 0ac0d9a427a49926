"""Sends heartbeats, and sends a member the votes, views and executed batches that it has missed.

A state transfer takes a batch only with its commit certificate.
"""

from collections.abc import Sequence

from bot.basics.record import replace
from bot.consensus.pbft import executing, views
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import (
    Batch,
    Certificate,
    Hashed,
    Phase,
    Prepare,
    ProgressReport,
    Request,
    Transfer,
    decode,
    hash_batch,
    hash_bytes,
)
from bot.consensus.pbft.storage import Done, RecordKind
from bot.consensus.quorum import NodeId

MAX_TRANSFER_BATCHES, MAX_TRANSFER_BYTES = 64, 2**20
"""A transfer ends after this many batches, or with the batch that reaches this many bytes."""


def send_status(member: PbftMember, *, stalled: bool) -> None:
    """Send this member's heartbeat to all others. With ``stalled``, it asks for what it may have missed."""
    requested_view, liars = member.requested_views.get(member.me, 0), tuple(member.proofs)
    status = ProgressReport(
        member.view,
        member.in_view_change,
        requested_view,
        member.last_executed,
        member.stable_checkpoint,
        stalled,
        liars,
    )
    member.send(member.committee.sign_statement(status))


def handle_status(member: PbftMember, sender: NodeId, status: ProgressReport) -> None:
    """Take from a replica's heartbeat the primary's sign of life, a newer checkpoint, and the view that it asks for."""
    if sender not in member.committee.replicas:
        return
    if sender == member.primary and (status.view, status.changing) == (member.view, False):
        member.primary_heard_at = member.ticks
    is_newer = status.stable.seq > member.stable_checkpoint.seq
    if is_newer and member.committee.is_valid_certificate(status.stable, Phase.CHECKPOINT):
        executing.adopt_stable_checkpoint(member, status.stable)
    views.record_view_request(member, sender, status.wants)


def send_missing_messages(member: PbftMember, to: NodeId, status: ProgressReport) -> None:
    """Send the member ``to`` what its ``status`` shows that it lacks. The executor only passes on proofs."""
    for liar, proof in member.proofs.items():
        if liar not in status.liars:
            member.send(proof, to)
    if not member.is_voter:
        return
    is_behind = (status.view, not status.changing) < (member.view, True)
    if is_behind and member.in_view_change:
        member.send(member.view_changes[member.me][0], to)
    elif is_behind and member.new_view is not None:
        member.send(member.new_view, to)
    if status.stalled:
        if 0 <= status.executed < member.last_executed:
            _send_transfer(member, to, status.executed)
        _resend_votes(member, to, status)


def handle_transfer(member: PbftMember, sender: NodeId, transfer: Transfer) -> None:
    """Keep the batches of a state transfer, and execute as many as possible."""
    member.transfer_offers[sender] = {
        certificate.seq: (certificate, batch) for certificate, batch in transfer.batches[:MAX_TRANSFER_BATCHES]
    }
    executing.execute_committed_batches(member)
    while _adopt_transferred_batch(member, member.last_executed + 1):
        executing.execute_committed_batches(member)
    member.transfer_offers = {
        replica: offer
        for replica, offer in member.transfer_offers.items()
        if max(offer, default=0) > member.last_executed
    }


def _send_transfer(member: PbftMember, to: NodeId, after: int) -> None:
    """Send the member ``to`` one page of the executed batches that follow the sequence number ``after``."""
    page, size = list[tuple[Certificate, Batch]](), 0
    for seq, data in member.storage.read_records(RecordKind.DONE.value, after, MAX_TRANSFER_BATCHES):
        batch = member.storage.read_batch(seq)
        page.append((decode(data, Done).certificate, batch))
        size += sum(request.size for request in batch.requests)
        if size >= MAX_TRANSFER_BYTES:
            break
    member.send(member.committee.sign_statement(Transfer(tuple(page))), to)


def _resend_votes(member: PbftMember, to: NodeId, status: ProgressReport) -> None:
    """Send the member ``to`` this replica's votes and batches again, as far as its ``status`` shows a use for them."""
    for seq, slot in sorted(member.slots.items()):
        if seq > status.stable.seq and (vote := slot.votes.get((Phase.CHECKPOINT, member.me))):
            member.send(vote, to)
        is_in_peer_window = status.executed < seq <= status.executed + member.options.window
        if is_in_peer_window and seq > member.last_executed and slot.accepted is not None:
            member.send(Prepare(slot.votes[Phase.PREPARE, member.me], slot.accepted), to)
            if vote := slot.votes.get((Phase.COMMIT, member.me)):
                member.send(vote, to)
            for digest in slot.held:
                member.send(slot.batches[digest].batch, to)


def _adopt_transferred_batch(member: PbftMember, seq: int) -> bool:
    """Put batch ``seq`` from the received transfers into its slot, and return whether it can be executed now.

    An attachment may be missing because it was erased, or because a liar left it out. So an incomplete batch
    is taken only once f + 1 replicas have sent it, with all attachments that any of them had.
    """
    copies: list[Hashed] = []
    for replica, offer in [*member.transfer_offers.items()]:
        if seq not in offer:
            continue
        certificate, hashed_batch = offer[seq][0], hash_batch(offer[seq][1])
        if not _verify_transferred_batch(member, certificate, hashed_batch):
            member.dropped["a transfer without a commit certificate"] += 1
            del member.transfer_offers[replica]
            continue
        copies.append(hashed_batch)
        requests = tuple(map(_merge_attachments, zip(*(copy.batch.requests for copy in copies), strict=True)))
        if len(copies) > member.committee.max_faulty or all(request.is_complete for request in requests):
            batch = Batch(seq, hashed_batch.batch.stamp, requests)
            member.get_or_create_slot(seq).batches[hashed_batch.digest] = replace(hashed_batch, batch=batch)
            return True
    return False


def _verify_transferred_batch(member: PbftMember, certificate: Certificate, batch: Hashed) -> bool:
    """Return whether ``batch`` is the committed one. A valid ``certificate`` is kept if its slot has none yet."""
    slot = member.get_or_create_slot(certificate.seq)
    if slot.committed is None and member.committee.is_valid_certificate(certificate, Phase.COMMIT):
        slot.committed = certificate
    return slot.committed is not None and slot.committed.digest == batch.digest


def _merge_attachments(copies: Sequence[Request]) -> Request:
    """Return the request with every attachment that any of its ``copies`` has."""
    attachments_by_hash = {hash_bytes(attachment): attachment for copy in copies for attachment in copy.attachments}
    return replace(
        copies[0],
        attachments=tuple(attachments_by_hash.get(attachment_hash, b"") for attachment_hash in copies[0].hashes),
    )
