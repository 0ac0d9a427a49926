"""Heartbeats, and what a replica sends to a member that has missed something: votes, views and executed batches.

State transfer takes a batch only with its commit certificate.
"""

from collections.abc import Sequence

from bot.consensus.pbft import executing, views
from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import (
    Batch,
    Certificate,
    Hashed,
    Phase,
    Prepare,
    Request,
    Status,
    Transfer,
    decode,
    hash_of,
    hashed,
)
from bot.consensus.pbft.storage import Done, Kind
from bot.consensus.quorum import NodeId
from bot.frozen import replace

PAGE, PAGE_SIZE = 64, 2**20
"""A transfer ends after so many batches, or with the one that reaches so many bytes."""


def beat(member: Member, *, stalled: bool) -> None:
    wants, liars = member.wants.get(member.me, 0), tuple(member.proofs)
    status = Status(
        member.view, member.changing, wants, member.executed, member.stable, stalled, liars
    )
    member.send(member.committee.sign(status))


def hear_status(member: Member, sender: NodeId, status: Status) -> None:
    if sender not in member.committee.replicas:
        return
    if sender == member.primary and (status.view, status.changing) == (member.view, False):
        member.primary_heard = member.ticks
    newer = status.stable.seq > member.stable.seq
    if newer and member.committee.certifies(status.stable, Phase.CHECKPOINT):
        executing.stabilize(member, status.stable)
    views.wanted(member, sender, status.wants)


def assist(member: Member, to: NodeId, status: Status) -> None:
    """Send what ``status`` shows to be missing. The executor only passes on proofs."""
    for liar, proof in member.proofs.items():
        if liar not in status.liars:
            member.send(proof, to)
    if not member.votes:
        return
    behind = (status.view, not status.changing) < (member.view, True)
    if behind and member.changing:
        member.send(member.changes[member.me][0], to)
    elif behind and member.new_view is not None:
        member.send(member.new_view, to)
    if status.stalled:
        if 0 <= status.executed < member.executed:
            _transfer(member, to, status.executed)
        _repeat(member, to, status)


def hear_transfer(member: Member, sender: NodeId, transfer: Transfer) -> None:
    member.offers[sender] = {one.seq: (one, batch) for one, batch in transfer.batches[:PAGE]}
    executing.execute(member)
    while _take(member, member.executed + 1):
        executing.execute(member)
    member.offers = {
        by: offer for by, offer in member.offers.items() if max(offer, default=0) > member.executed
    }


def _transfer(member: Member, to: NodeId, after: int) -> None:
    page, size = list[tuple[Certificate, Batch]](), 0
    for seq, data in member.storage.records(Kind.DONE.value, after, PAGE):
        batch = member.storage.batch(seq)
        page.append((decode(data, Done).certificate, batch))
        size += sum(one.size for one in batch.requests)
        if size >= PAGE_SIZE:
            break
    member.send(member.committee.sign(Transfer(tuple(page))), to)


def _repeat(member: Member, to: NodeId, status: Status) -> None:
    for seq, slot in sorted(member.slots.items()):
        if seq > status.stable.seq and (vote := slot.votes.get((Phase.CHECKPOINT, member.me))):
            member.send(vote, to)
        near = status.executed < seq <= status.executed + member.options.window
        if near and seq > member.executed and slot.accepted is not None:
            member.send(Prepare(slot.votes[Phase.PREPARE, member.me], slot.accepted), to)
            if vote := slot.votes.get((Phase.COMMIT, member.me)):
                member.send(vote, to)
            for digest in slot.held:
                member.send(slot.batches[digest].batch, to)


def _take(member: Member, seq: int) -> bool:
    """Whether batch ``seq`` can be executed now.

    An attachment may be missing because it was erased, or because a liar left it out. So an incomplete batch is taken
    only once f + 1 replicas have sent it, with all attachments that any of them had.
    """
    copies: list[Hashed] = []
    for by, offer in [*member.offers.items()]:
        if seq not in offer:
            continue
        certificate, found = offer[seq][0], hashed(offer[seq][1])
        if not _is_certified(member, certificate, found):
            member.dropped["a transfer without a commit certificate"] += 1
            del member.offers[by]
            continue
        copies.append(found)
        requests = tuple(map(_merged, zip(*(one.batch.requests for one in copies), strict=True)))
        if len(copies) > member.committee.faulty or all(one.complete for one in requests):
            batch = Batch(seq, found.batch.stamp, requests)
            member.slot(seq).batches[found.digest] = replace(found, batch=batch)
            return True
    return False


def _is_certified(member: Member, certificate: Certificate, found: Hashed) -> bool:
    slot = member.slot(certificate.seq)
    if slot.committed is None and member.committee.certifies(certificate, Phase.COMMIT):
        slot.committed = certificate
    return slot.committed is not None and slot.committed.digest == found.digest


def _merged(copies: Sequence[Request]) -> Request:
    known = {hash_of(one): one for copy in copies for one in copy.attachments}
    return replace(copies[0], attachments=tuple(known.get(one, b"") for one in copies[0].hashes))
