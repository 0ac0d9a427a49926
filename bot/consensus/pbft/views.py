"""The view change (§4.4), which replaces the primary, and the timer that asks for one.

A replica that suspects the primary goes on voting, and only says that it wants the next view. It leaves its
view when f + 1 replicas want that. So a replica with a slow connection does not leave alone.
"""

from collections.abc import Sequence

from bot.basics.backoff import compute_backoff
from bot.consensus.pbft import executing, ordering
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import (
    Batch,
    Certificate,
    Digest,
    NewView,
    Phase,
    Signed,
    Statement,
    ViewChange,
    decode,
    hash_batch,
)
from bot.consensus.pbft.storage import RecordKind
from bot.consensus.quorum import NodeId

MAX_TIMEOUT_FACTOR = 32
"""The timeout of a view grows to at most this many times the first timeout."""
MAX_CERTIFICATE_BYTES = 1_024
"""How many bytes a view change may have for each sequence number.

A new view must hold the view changes of a quorum in one message.
"""


def check_view_timer(member: PbftMember) -> None:
    """Ask for a view change if the primary is late or silent, has lied, or skips a request. Call it at each tick."""
    longest_timeout = MAX_TIMEOUT_FACTOR * member.options.timeout
    timeout = compute_backoff(member.options.timeout, member.failed_views, longest_timeout)
    awaited = _get_timer_subject(member)
    if awaited != member.view_timer[0]:
        member.view_timer = (awaited, member.ticks)
    late = awaited is not None and member.ticks - member.view_timer[1] >= timeout
    silent = member.primary != member.me and member.ticks - member.primary_heard_at >= timeout
    # if more than f have lied, there may be no other primary
    lied = member.primary in member.proofs and len(member.proofs) <= member.committee.max_faulty
    if member.in_view_change:
        silent, lied = False, lied and awaited is not None
    if late or silent or lied or _is_oldest_request_starved(member):
        request_view_change(member)


def request_view_change(member: PbftMember) -> None:
    """Make this replica ask for the next view. The executor asks for nothing."""
    if member.is_voter:
        record_view_request(member, member.me, member.view + 1)


def record_view_request(member: PbftMember, replica: NodeId, view: int) -> None:
    """Record that ``replica`` asks for ``view``, and start a view change once f + 1 replicas ask for a later view."""
    member.requested_views[replica] = max(member.requested_views[replica], view)
    agreed_view = sorted(member.requested_views.values())[-member.committee.max_faulty - 1]
    if agreed_view > member.view and member.is_voter:
        member.view, member.in_view_change = agreed_view, True
        member.failed_views += 1
        member.store_hard_state(sync=True)
        send_view_change(member)


def send_view_change(member: PbftMember) -> None:
    """Sign and send this replica's view change, with its certificates since the stable checkpoint."""
    slots = (member.slots[seq] for seq in sorted(member.slots) if member.is_in_window(seq))
    prepared = tuple(filter(None, (slot.committed or slot.prepared for slot in slots)))
    change = ViewChange(member.view, member.stable_checkpoint, prepared)
    signed = member.committee.sign_statement(change)
    member.requested_views[member.me] = max(member.requested_views[member.me], member.view)
    member.view_changes[member.me] = (signed, change)
    member.send(signed)
    _try_to_start_view(member)


def handle_view_change(member: PbftMember, signed: Signed, change: ViewChange) -> None:
    """Count a replica's view change as a request for that view. The new primary also verifies and keeps it."""
    previous = member.view_changes.get(signed.signer)
    if member.committee.get_primary(change.view) == member.me and _is_upcoming_view(member, change.view):
        if previous is not None and previous[1].view >= change.view:
            return
        if not _is_valid_view_change(member, signed, change):
            member.dropped["a view change with a wrong certificate"] += 1
            return
        member.view_changes[signed.signer] = (signed, change)
    record_view_request(member, signed.signer, change.view)
    _try_to_start_view(member)


def handle_new_view(member: PbftMember, signed: Signed, new_view: NewView) -> None:
    """Verify a new primary's new-view message, and enter its view.

    The backup computes by itself what the new primary must propose.
    """
    committee = member.committee
    if signed.signer != committee.get_primary(new_view.view) or not _is_upcoming_view(member, new_view.view):
        return
    changes = _extract_view_changes(member, new_view)
    if changes is None:
        member.dropped["a new view without the view changes of a quorum"] += 1
        return
    stable, digests = compute_carried_over_batches(changes)
    expected = [(Phase.PREPARE, new_view.view, signed.signer, *seq_and_digest) for seq_and_digest in digests.items()]
    votes = [(vote.phase, vote.view, vote.signer, vote.seq, vote.digest) for vote in new_view.proposals]
    if votes != expected or not all(map(committee.is_authentic, new_view.proposals)):
        member.dropped["a new view that does not follow from its view changes"] += 1
        return
    _enter_view(member, signed, new_view, stable)


def compute_carried_over_batches(changes: Sequence[ViewChange]) -> tuple[Certificate, dict[int, Digest]]:
    """Return the newest checkpoint in ``changes``, and the digest that the new view must propose for each later batch.

    For each sequence number, that is the digest with the newest certificate, or else that of the null batch.
    """
    stable = max((change.stable for change in changes), key=lambda checkpoint: checkpoint.seq)
    certificates = sorted(
        (certificate for change in changes for certificate in change.prepared), key=lambda certificate: certificate.view
    )
    newest = {certificate.seq: certificate.digest for certificate in certificates}
    seqs = range(stable.seq + 1, max(newest, default=0) + 1)
    return stable, {seq: newest.get(seq) or hash_batch(Batch(seq)).digest for seq in seqs}


def _get_timer_subject(member: PbftMember) -> object:
    """Return a value that identifies what the view-change timer is waiting for, or None if it should not run.

    During a view change, the timer starts when a quorum takes part, so that no replica runs ahead.
    """
    if member.in_view_change:
        joined = sum(view >= member.view for view in member.requested_views.values())
        return member.view if joined >= member.committee.quorum_size else None
    if member.pool.ready:
        return member.view, next(iter(member.pool.ready))
    if any(ordering.is_accepted_in_current_view(member, slot) for slot in member.list_pending_slots()):
        return member.view, member.last_executed
    return None


def _is_oldest_request_starved(member: PbftMember) -> bool:
    """Return whether the oldest ready request has waited for half its lifetime.

    Such a request could expire before the timer ends.
    """
    if member.in_view_change or not member.pool.ready:
        return False
    since = max(member.pool.waiting[next(iter(member.pool.ready))].ready_at, member.view_start_seq)
    return member.last_executed - since > member.options.lifetime // 2


def _is_upcoming_view(member: PbftMember, view: int) -> bool:
    """Return whether this member has yet to enter ``view``."""
    return view > member.view or (view == member.view and member.in_view_change)


def _is_valid_view_change(member: PbftMember, signed: Signed, change: ViewChange) -> bool:
    is_valid_certificate, low_watermark = member.committee.is_valid_certificate, change.stable.seq
    seqs = {
        certificate.seq
        for certificate in change.prepared
        if low_watermark < certificate.seq <= low_watermark + member.options.window
    }
    return (
        len(seqs) == len(change.prepared)
        and len(signed.body) <= MAX_CERTIFICATE_BYTES * (1 + member.options.window)
        and is_valid_certificate(change.stable, Phase.CHECKPOINT)
        and all(is_valid_certificate(certificate, Phase.PREPARE, Phase.COMMIT) for certificate in change.prepared)
    )


def _extract_view_changes(member: PbftMember, new_view: NewView) -> list[ViewChange] | None:
    """Return the view changes in ``new_view``, or None unless they are valid and come from exactly a quorum."""
    committee, changes = member.committee, []
    signers = {signed_change.signer for signed_change in new_view.changes}.intersection(committee.replicas)
    if not len(signers) == len(new_view.changes) == committee.quorum_size:
        return None
    for signed in new_view.changes:
        change: Statement = decode(signed.body, Statement)
        if not isinstance(change, ViewChange) or change.view != new_view.view:
            return None
        if not (committee.is_authentic(signed) and _is_valid_view_change(member, signed, change)):
            return None
        changes.append(change)
    return changes


def _try_to_start_view(member: PbftMember) -> None:
    """If this member is the new primary and has the view changes of a quorum, send the new view and enter it."""
    committee, view = member.committee, member.view
    quorum_changes = [entry for entry in member.view_changes.values() if entry[1].view == view][: committee.quorum_size]
    if not member.in_view_change or member.primary != member.me or len(quorum_changes) < committee.quorum_size:
        return
    stable, digests = compute_carried_over_batches([change for _, change in quorum_changes])
    proposals = tuple(committee.sign_vote(Phase.PREPARE, view, *seq_and_digest) for seq_and_digest in digests.items())
    new_view = NewView(view, tuple(signed for signed, _ in quorum_changes), proposals)
    signed = committee.sign_statement(new_view)
    member.send(signed)
    _enter_view(member, signed, new_view, stable)


def _enter_view(member: PbftMember, signed: Signed, new_view: NewView, stable: Certificate) -> None:
    """Enter the new view, and accept the proposals that it carries over.

    Those batches are not checked again, since a quorum has done that.
    """
    member.view, member.in_view_change, member.new_view = new_view.view, False, signed
    member.primary_heard_at, member.view_start_seq = member.ticks, member.last_executed
    executing.adopt_stable_checkpoint(member, stable)
    member.store_hard_state(sync=True)
    member.store_record(RecordKind.NEW_VIEW, 0, signed)
    if member.is_voter:
        member.requested_views[member.me] = max(member.requested_views[member.me], new_view.view)
    for proposal in new_view.proposals:
        if proposal.seq > member.last_executed and member.is_in_window(proposal.seq) and member.is_voter:
            ordering.accept_proposal(member, member.get_or_create_slot(proposal.seq), proposal)
