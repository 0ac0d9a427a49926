"""The approval phase: before requests are ordered, each replica checks them and tells the others the result.

Honest replicas may differ, since a check reads things that can change. So a replica that refused a request
still approves it once f + 1 others have, because one of those is honest. The primary proposes the requests
that a quorum has approved. All honest replicas will then approve them, and a difference never costs a view
change.
"""

from bot.basics.backoff import compute_backoff
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import Digest, Request, Requests, hash_request
from bot.consensus.quorum import NodeId

MAX_REASON_LENGTH = 300
"""How many characters of the reason for a refusal are kept."""
MAX_RESEND_FACTOR = 16
"""The pause before a request is sent again grows to at most this many times the first pause."""


def submit_request(member: PbftMember, request: Request) -> Digest:
    """Add one of this member's own requests to the pool, queue it for the replicas, and return its digest."""
    digest = hash_request(request)
    _add_to_pool(member, digest, request)
    member.pool.waiting[digest].own = True
    member.pool.outgoing_requests.append(request)
    return digest


def withdraw_request(member: PbftMember, digest: Digest) -> None:
    """Stop waiting for one of this member's own requests.

    The executor drops it. A replica keeps it like a request of any other origin, since the primary may still
    propose it.
    """
    if not member.is_voter:
        member.pool.drop(digest)
    elif (waiting := member.pool.waiting.get(digest)) is not None:
        waiting.own, waiting.heard = False, member.ticks


def has_new_information(member: PbftMember, message: Requests) -> bool:
    """Return whether ``message`` tells this member enough to be worth the check of its signature."""
    if message.refused or not member.is_voter:
        return bool(message.refused)
    settled = (digest in member.recently_executed or digest in member.pool.ready for digest in message.approved)
    return bool(message.submitted) or not all(settled)


def can_defer(member: PbftMember, message: Requests) -> bool:
    """Return whether ``message`` holds only approvals and this member is a backup, so that it may be handled later.

    A backup needs approvals only for its timer, or if it has refused the request itself.
    """
    return not (message.submitted or message.refused or member.primary == member.me)


def handle_requests(member: PbftMember, sender: NodeId, message: Requests) -> None:
    """Record the approvals, refusals and new requests in a message from ``sender``."""
    if sender in member.committee.replicas:
        for digest in message.approved if member.is_voter else ():
            if digest not in member.recently_executed:
                member.pool.record_approval(digest, sender)
                _count_approvals(member, digest)
        for digest, reason in message.refused:
            _record_refusal(member, digest, sender, reason)
    for request in message.submitted if member.is_voter else ():
        _handle_submitted_request(member, sender, request)


def record_check_result(member: PbftMember, digest: Digest, refusal: str | None) -> None:
    """Approve or refuse a request according to this replica's own check. A ``refusal`` of None approves it."""
    if (waiting := member.pool.waiting.get(digest)) is None:
        return
    waiting.checked = True
    if refusal is None:
        _approve_request(member, digest)
    else:
        reason = refusal[:MAX_REASON_LENGTH].encode(errors="replace").decode()  # without lone surrogates
        member.pool.outgoing_refusals[digest] = reason
        _record_refusal(member, digest, member.me, reason)
    _count_approvals(member, digest)


def start_delayed_checks(member: PbftMember) -> None:
    """Start the checks of the requests that have waited until their base batch was executed here."""
    ahead = member.pool.awaiting_base
    for digest in [request_digest for request_digest, request in ahead.items() if request.base <= member.last_executed]:
        member.output.checks.append((digest, ahead.pop(digest)))


def expire_and_resend_requests(member: PbftMember) -> None:
    """Drop the requests that have expired, and send again those that are due.

    A replica also passes on the requests that it approves, since the primary may lack them.
    """
    pool, options, now = member.pool, member.options, member.ticks
    for digest, waiting in [*pool.waiting.items()]:
        is_own, approved = waiting.own, pool.is_approved_by(digest, member.me)
        if _is_expired(member, waiting.request) or (not is_own and now - waiting.heard > options.forget):
            pool.drop(digest)
            if is_own:
                member.output.expired.append(digest)
        elif (is_own or approved) and now >= waiting.again_at and len(pool.outgoing_requests) < options.batch:
            waiting.repeats += 1
            longest_pause = MAX_RESEND_FACTOR * options.again
            waiting.again_at = now + compute_backoff(options.again, waiting.repeats, longest_pause)
            pool.outgoing_requests.append(waiting.request)
            if approved:
                pool.outgoing_approvals.append(digest)


def flush_requests(member: PbftMember) -> None:
    """Send the queued requests, approvals and refusals, under as few signatures as the size of a message allows."""
    pool = member.pool
    while pool.outgoing_requests or pool.outgoing_approvals or pool.outgoing_refusals:
        count = count_fitting_requests(pool.outgoing_requests, member)
        message = Requests(
            tuple(pool.outgoing_requests[:count]), tuple(pool.outgoing_approvals), tuple(pool.outgoing_refusals.items())
        )
        signed = member.committee.sign_statement(message)
        member.output.early += [(None, signed)] if message.refused else member.address_to_replicas(signed)
        pool.outgoing_requests, pool.outgoing_approvals, pool.outgoing_refusals = (
            pool.outgoing_requests[count:],
            [],
            {},
        )


def count_fitting_requests(requests: list[Request], member: PbftMember) -> int:
    """Return how many of the first ``requests`` fit into one batch."""
    bytes_left = member.options.batch_size
    for count, request in enumerate(requests):
        bytes_left -= request.size
        if count == member.options.batch or (bytes_left < 0 and count):
            return count
    return len(requests)


def _handle_submitted_request(member: PbftMember, sender: NodeId, request: Request) -> None:
    """Add a received request to the pool if it comes from its origin, or if f + 1 approvals show that it did.

    With these approvals it is added even beyond its origin's share of the pool, since other replicas may wait
    for the primary to propose it.
    """
    pool, digest, is_from_origin = member.pool, hash_request(request), sender == request.origin
    if (waiting := pool.waiting.get(digest)) is not None:
        if is_from_origin:
            waiting.heard = member.ticks
            if member.me in waiting.refusals:
                pool.outgoing_refusals[digest] = waiting.refusals[member.me]
    elif not request.is_complete:
        member.dropped["a request with wrong attachments"] += 1
    elif digest in member.recently_executed or _is_expired(member, request):
        return
    elif (is_from_origin and pool.has_room(request)) or pool.count_approvals(digest) > member.committee.max_faulty:
        _add_to_pool(member, digest, request)


def _add_to_pool(member: PbftMember, digest: Digest, request: Request) -> None:
    """Add ``request`` to the pool, and schedule its check for when its base batch is executed."""
    member.pool.add(digest, request, member.ticks)
    if request.base > member.last_executed:
        member.pool.awaiting_base[digest] = request
    elif member.is_voter:
        member.output.checks.append((digest, request))


def _is_expired(member: PbftMember, request: Request) -> bool:
    return request.base + member.options.lifetime <= member.last_executed


def _approve_request(member: PbftMember, digest: Digest) -> None:
    member.pool.record_approval(digest, member.me)
    member.pool.outgoing_approvals.append(digest)


def _count_approvals(member: PbftMember, digest: Digest) -> None:
    """Approve a checked request once f + 1 others have, and mark it as ready once a quorum has."""
    pool, waiting = member.pool, member.pool.waiting.get(digest)
    if waiting is None or not waiting.checked or digest in pool.ready:
        return
    approvals = pool.count_approvals(digest)
    if not pool.is_approved_by(digest, member.me):
        if approvals <= member.committee.max_faulty:
            return
        _approve_request(member, digest)
        approvals += 1
    if approvals >= member.committee.quorum_size:
        pool.ready[digest], waiting.ready_at = waiting.request, member.last_executed


def _record_refusal(member: PbftMember, digest: Digest, replica: NodeId, reason: str) -> None:
    """Record that ``replica`` refused a request. An own request is reported as disputed at f + 1 refusals."""
    waiting = member.pool.waiting.get(digest)
    if waiting is None or replica in waiting.refusals:
        return
    waiting.refusals[replica] = reason[:MAX_REASON_LENGTH]
    if waiting.own and len(waiting.refusals) == member.committee.max_faulty + 1:
        member.output.disputed.append((digest, waiting.refusals.get(member.me, waiting.refusals[replica])))
