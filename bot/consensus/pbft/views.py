"""The view change (§4.4), which replaces the primary, and the timer that asks for one.

A replica that suspects the primary goes on voting, and only says that it wants the next view. It leaves its view when
f + 1 want that. So a replica with a slow connection does not leave alone.
"""

from collections.abc import Sequence

from bot.consensus.pbft import executing, ordering
from bot.consensus.pbft.member import Member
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
    hashed,
)
from bot.consensus.pbft.storage import Kind
from bot.consensus.quorum import NodeId

MOST_DOUBLINGS = 5
CERTIFICATE_SIZE = 1_024
"""Bytes that a view change may have for each seq. A new view must hold those of a quorum, in one message."""


def watch(member: Member) -> None:
    """Call it at each tick."""
    timeout = member.options.timeout << min(member.failures, MOST_DOUBLINGS)
    awaited = _awaited(member)
    if awaited != member.watched[0]:
        member.watched = (awaited, member.ticks)
    late = awaited is not None and member.ticks - member.watched[1] >= timeout
    silent = member.primary != member.me and member.ticks - member.primary_heard >= timeout
    # if more than f have lied, there may be no other primary
    lied = member.primary in member.proofs and len(member.proofs) <= member.committee.faulty
    if member.changing:
        silent, lied = False, lied and awaited is not None
    if late or silent or lied or _is_passed_over(member):
        suspect(member)


def suspect(member: Member) -> None:
    if member.votes:
        wanted(member, member.me, member.view + 1)


def wanted(member: Member, by: NodeId, view: int) -> None:
    member.wants[by] = max(member.wants[by], view)
    agreed = sorted(member.wants.values())[-member.committee.faulty - 1]
    if agreed > member.view and member.votes:
        member.view, member.changing = agreed, True
        member.failures += 1
        member.store_hard(sync=True)
        announce(member)


def announce(member: Member) -> None:
    """Send this replica's view change."""
    slots = (member.slots[seq] for seq in sorted(member.slots) if member.in_window(seq))
    prepared = tuple(filter(None, (one.committed or one.prepared for one in slots)))
    change = ViewChange(member.view, member.stable, prepared)
    signed = member.committee.sign(change)
    member.wants[member.me] = max(member.wants[member.me], member.view)
    member.changes[member.me] = (signed, change)
    member.send(signed)
    _open(member)


def hear_change(member: Member, signed: Signed, change: ViewChange) -> None:
    known = member.changes.get(signed.signer)
    if member.committee.primary(change.view) == member.me and _is_ahead(member, change.view):
        if known is not None and known[1].view >= change.view:
            return
        if not _is_valid(member, signed, change):
            member.dropped["a view change with a wrong certificate"] += 1
            return
        member.changes[signed.signer] = (signed, change)
    wanted(member, signed.signer, change.view)
    _open(member)


def hear_new_view(member: Member, signed: Signed, new: NewView) -> None:
    """The backup computes by itself what the new primary must propose."""
    committee = member.committee
    if signed.signer != committee.primary(new.view) or not _is_ahead(member, new.view):
        return
    changes = _changes_in(member, new)
    if changes is None:
        member.dropped["a new view without the view changes of a quorum"] += 1
        return
    stable, digests = carried_over(changes)
    due = [(Phase.PREPARE, new.view, signed.signer, *one) for one in digests.items()]
    votes = [(one.phase, one.view, one.signer, one.seq, one.digest) for one in new.proposals]
    if votes != due or not all(map(committee.authentic, new.proposals)):
        member.dropped["a new view that does not follow from its view changes"] += 1
        return
    _enter(member, signed, new, stable)


def carried_over(changes: Sequence[ViewChange]) -> tuple[Certificate, dict[int, Digest]]:
    """The newest checkpoint, and for each seq after it the digest with the newest certificate, or the null batch."""
    stable = max((one.stable for one in changes), key=lambda one: one.seq)
    certificates = sorted(
        (one for each in changes for one in each.prepared), key=lambda one: one.view
    )
    newest = {one.seq: one.digest for one in certificates}
    seqs = range(stable.seq + 1, max(newest, default=0) + 1)
    return stable, {seq: newest.get(seq) or hashed(Batch(seq)).digest for seq in seqs}


def _awaited(member: Member) -> object:
    """What the timer runs for. In a view change it starts when a quorum takes part, so that nobody runs ahead."""
    if member.changing:
        joined = sum(view >= member.view for view in member.wants.values())
        return member.view if joined >= member.committee.quorum else None
    if member.pool.ready:
        return member.view, next(iter(member.pool.ready))
    if any(ordering.accepted_now(member, one) for one in member.pending()):
        return member.view, member.executed
    return None


def _is_passed_over(member: Member) -> bool:
    """Whether the oldest request has waited for half its lifetime. It could expire before the timer ends."""
    if member.changing or not member.pool.ready:
        return False
    since = max(member.pool.waiting[next(iter(member.pool.ready))].ready_at, member.entered_at)
    return member.executed - since > member.options.lifetime // 2


def _is_ahead(member: Member, view: int) -> bool:
    return view > member.view or (view == member.view and member.changing)


def _is_valid(member: Member, signed: Signed, change: ViewChange) -> bool:
    certifies, low = member.committee.certifies, change.stable.seq
    seqs = {one.seq for one in change.prepared if low < one.seq <= low + member.options.window}
    return (
        len(seqs) == len(change.prepared)
        and len(signed.body) <= CERTIFICATE_SIZE * (1 + member.options.window)
        and certifies(change.stable, Phase.CHECKPOINT)
        and all(certifies(one, Phase.PREPARE, Phase.COMMIT) for one in change.prepared)
    )


def _changes_in(member: Member, new: NewView) -> list[ViewChange] | None:
    committee, changes = member.committee, []
    signers = {one.signer for one in new.changes}.intersection(committee.replicas)
    if not len(signers) == len(new.changes) == committee.quorum:
        return None
    for signed in new.changes:
        change: Statement = decode(signed.body, Statement)
        if not isinstance(change, ViewChange) or change.view != new.view:
            return None
        if not (committee.authentic(signed) and _is_valid(member, signed, change)):
            return None
        changes.append(change)
    return changes


def _open(member: Member) -> None:
    """The new primary starts its view once it has the view changes of a quorum."""
    committee, view = member.committee, member.view
    ready = [one for one in member.changes.values() if one[1].view == view][: committee.quorum]
    if not member.changing or member.primary != member.me or len(ready) < committee.quorum:
        return
    stable, digests = carried_over([change for _, change in ready])
    proposals = tuple(committee.vote(Phase.PREPARE, view, *one) for one in digests.items())
    new = NewView(view, tuple(signed for signed, _ in ready), proposals)
    signed = committee.sign(new)
    member.send(signed)
    _enter(member, signed, new, stable)


def _enter(member: Member, signed: Signed, new: NewView, stable: Certificate) -> None:
    """Batches that are carried over are not checked again: a quorum has done that."""
    member.view, member.changing, member.new_view = new.view, False, signed
    member.primary_heard, member.entered_at = member.ticks, member.executed
    executing.stabilize(member, stable)
    member.store_hard(sync=True)
    member.store(Kind.NEW_VIEW, 0, signed)
    if member.votes:
        member.wants[member.me] = max(member.wants[member.me], new.view)
    for proposal in new.proposals:
        if proposal.seq > member.executed and member.in_window(proposal.seq) and member.votes:
            ordering.accept(member, member.slot(proposal.seq), proposal)
