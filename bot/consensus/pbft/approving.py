"""Before requests are ordered, each replica checks them and tells the others what it found.

Honest replicas may differ, since a check reads what can change. So a replica that refused a request still approves it
once f + 1 others have: one of them is honest. The primary proposes what a quorum has approved. Then all honest
replicas will approve it, and a difference never costs a view change.
"""

from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import Digest, Request, Requests, digest_of
from bot.consensus.quorum import NodeId

REASON = 300
"""Characters of a reason that are kept."""
MOST_DOUBLINGS = 4


def submit(member: Member, request: Request) -> Digest:
    digest = digest_of(request)
    _take(member, digest, request)
    member.pool.waiting[digest].own = True
    member.pool.submitted.append(request)
    return digest


def withdraw(member: Member, digest: Digest) -> None:
    """A replica keeps it like that of any other origin: the primary may still propose it."""
    if not member.votes:
        member.pool.drop(digest)
    elif (waiting := member.pool.waiting.get(digest)) is not None:
        waiting.own, waiting.heard = False, member.ticks


def is_news(member: Member, message: Requests) -> bool:
    """Whether it is worth the check of a signature."""
    if message.refused or not member.votes:
        return bool(message.refused)
    settled = (one in member.recent or one in member.pool.ready for one in message.approved)
    return bool(message.submitted) or not all(settled)


def can_wait(member: Member, message: Requests) -> bool:
    """Whether these are only approvals, and this is a backup. It needs them for its timer, or if it has refused."""
    return not (message.submitted or message.refused or member.primary == member.me)


def hear(member: Member, sender: NodeId, message: Requests) -> None:
    if sender in member.committee.replicas:
        for digest in message.approved if member.votes else ():
            if digest not in member.recent:
                member.pool.approve(digest, sender)
                _count(member, digest)
        for digest, reason in message.refused:
            _refused(member, digest, sender, reason)
    for request in message.submitted if member.votes else ():
        _offered(member, sender, request)


def checked(member: Member, digest: Digest, refusal: str | None) -> None:
    if (waiting := member.pool.waiting.get(digest)) is None:
        return
    waiting.checked = True
    if refusal is None:
        _approve(member, digest)
    else:
        reason = refusal[:REASON].encode(errors="replace").decode()  # without lone surrogates
        member.pool.refused[digest] = reason
        _refused(member, digest, member.me, reason)
    _count(member, digest)


def caught_up(member: Member) -> None:
    """Start the checks that have waited for a batch."""
    ahead = member.pool.ahead
    for digest in [one for one, request in ahead.items() if request.base <= member.executed]:
        member.out.checks.append((digest, ahead.pop(digest)))


def sweep(member: Member) -> None:
    """Drop what has expired, and repeat what is due. A replica passes on what it approves: the primary may lack it."""
    pool, options, now = member.pool, member.options, member.ticks
    for digest, one in [*pool.waiting.items()]:
        own, approved = one.own, pool.approves(digest, member.me)
        if _expired(member, one.request) or (not own and now - one.heard > options.forget):
            pool.drop(digest)
            if own:
                member.out.expired.append(digest)
        elif (own or approved) and now >= one.again_at and len(pool.submitted) < options.batch:
            one.repeats += 1
            one.again_at = now + (options.again << min(one.repeats, MOST_DOUBLINGS))
            pool.submitted.append(one.request)
            if approved:
                pool.approved.append(digest)


def flush(member: Member) -> None:
    """Send what has gathered, under as few signatures as the size of a message allows."""
    pool = member.pool
    while pool.submitted or pool.approved or pool.refused:
        count = fitting(pool.submitted, member)
        message = Requests(
            tuple(pool.submitted[:count]), tuple(pool.approved), tuple(pool.refused.items())
        )
        signed = member.committee.sign(message)
        member.out.early += [(None, signed)] if message.refused else member.to_replicas(signed)
        pool.submitted, pool.approved, pool.refused = pool.submitted[count:], [], {}


def fitting(requests: list[Request], member: Member) -> int:
    """How many of the first ``requests`` fit in one batch."""
    room = member.options.batch_size
    for count, request in enumerate(requests):
        room -= request.size
        if count == member.options.batch or (room < 0 and count):
            return count
    return len(requests)


def _offered(member: Member, sender: NodeId, request: Request) -> None:
    """A request comes from its origin, or f + 1 approvals show that it did.

    With these it is taken also beyond the share of its origin, since others may wait for the primary to propose it.
    """
    pool, digest, direct = member.pool, digest_of(request), sender == request.origin
    if (known := pool.waiting.get(digest)) is not None:
        if direct:
            known.heard = member.ticks
            if member.me in known.refusals:
                pool.refused[digest] = known.refusals[member.me]
    elif not request.complete:
        member.dropped["a request with wrong attachments"] += 1
    elif digest in member.recent or _expired(member, request):
        return
    elif (direct and pool.has_room(request)) or pool.approvals(digest) > member.committee.faulty:
        _take(member, digest, request)


def _take(member: Member, digest: Digest, request: Request) -> None:
    member.pool.add(digest, request, member.ticks)
    if request.base > member.executed:
        member.pool.ahead[digest] = request
    elif member.votes:
        member.out.checks.append((digest, request))


def _expired(member: Member, request: Request) -> bool:
    return request.base + member.options.lifetime <= member.executed


def _approve(member: Member, digest: Digest) -> None:
    member.pool.approve(digest, member.me)
    member.pool.approved.append(digest)


def _count(member: Member, digest: Digest) -> None:
    pool, waiting = member.pool, member.pool.waiting.get(digest)
    if waiting is None or not waiting.checked or digest in pool.ready:
        return
    approvals = pool.approvals(digest)
    if not pool.approves(digest, member.me):
        if approvals <= member.committee.faulty:
            return
        _approve(member, digest)
        approvals += 1
    if approvals >= member.committee.quorum:
        pool.ready[digest], waiting.ready_at = waiting.request, member.executed


def _refused(member: Member, digest: Digest, by: NodeId, reason: str) -> None:
    waiting = member.pool.waiting.get(digest)
    if waiting is None or by in waiting.refusals:
        return
    waiting.refusals[by] = reason[:REASON]
    if waiting.own and len(waiting.refusals) == member.committee.faulty + 1:
        member.out.disputed.append((digest, waiting.refusals.get(member.me, waiting.refusals[by])))
