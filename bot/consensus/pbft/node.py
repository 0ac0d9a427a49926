"""The interface of a PBFT member for its driver: messages, ticks and requests go in, and a ``PbftReady`` comes out.

A request goes through the modules ``approving``, ``ordering`` and ``executing``. ``views`` replaces the
primary, and ``repair`` makes up for lost messages. No message from outside can raise an error, unless more
than f replicas lie.
"""

from bot.consensus.pbft import approving, ordering, repair, views
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import (
    Batch,
    Digest,
    Malformed,
    Message,
    NewView,
    Prepare,
    PrePrepare,
    ProgressReport,
    Proof,
    Request,
    Requests,
    Signed,
    Statement,
    Transfer,
    ViewChange,
    Vote,
    decode,
)
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.storage import PbftReady, PbftStorage
from bot.consensus.quorum import NodeId

MAX_DEFERRED_MESSAGES, MAX_DEFERRED_MESSAGE_BYTES = 256, 16_384
"""How many messages may wait for the next tick, and how large each of them may be."""
_EMPTY_READY = PbftReady()


class PbftNode:
    """The PBFT state machine of one member.

    Set ``member.clock`` before each call. Carry out each ``PbftReady`` before asking for the next.
    """

    def __init__(self, committee: Committee, storage: PbftStorage, options: Options) -> None:
        self.member = member = PbftMember(committee, storage, options)
        self._assisted_this_tick: set[NodeId] = set()
        self._last_reported = (0, member.last_executed)
        self._wants_next_transfer = False
        self._deferred: list[tuple[Signed, Statement]] = []
        if member.in_view_change:
            views.send_view_change(member)

    def submit(self, request: Request) -> Digest:
        """Submit a request to the group, and return its digest. The pool must have room for it.

        The request is sent repeatedly until it is executed, has expired, or is withdrawn.
        """
        return approving.submit_request(self.member, request)

    def withdraw(self, digest: Digest) -> None:
        """Stop waiting for a request. It may still be executed."""
        approving.withdraw_request(self.member, digest)

    def record_check_result(self, digest: Digest, refusal: str | None) -> None:
        """Take the result of one of the checks in ``PbftReady.checks``. A ``refusal`` of None approves the request."""
        approving.record_check_result(self.member, digest, refusal)

    def request_view_change(self) -> None:
        """Ask the other replicas for another primary."""
        views.request_view_change(self.member)

    def receive_messages(self, data: bytes, sender: NodeId | None) -> None:
        """Handle ``data``, which is an encoded list of messages.

        ``sender`` is the member on whose connection it arrived, if there is one.
        """
        try:
            messages: list[Message] = decode(data, list[Message])
            for message in messages:
                self._handle_message(message, sender)
        except Malformed:
            self.member.dropped["bytes that are no message"] += 1

    def tick(self) -> None:
        """Advance time by one tick: handle deferred messages, run the timers, and send a heartbeat when one is due."""
        member, options = self.member, self.member.options
        member.ticks += 1
        self._assisted_this_tick.clear()
        deferred, self._deferred = self._deferred, []
        for deferred_message in deferred:
            self._handle_statement(*deferred_message)
        if member.is_voter:
            views.check_view_timer(member)
        if member.ticks % options.again == 0:
            approving.expire_and_resend_requests(member)
        reported_view, reported_seq = self._last_reported
        if self._wants_next_transfer or member.ticks % options.heartbeat == 0:
            is_behind = member.last_executed < member.stable_checkpoint.seq  # a liar may send it one batch at a time
            self._send_heartbeat(stalled=self._wants_next_transfer or is_behind or reported_seq == member.last_executed)
        elif reported_view < member.requested_views.get(member.me, 0):
            self._send_heartbeat(stalled=False)

    def take_startable_checks(self) -> list[tuple[Digest, Request]]:
        """Remove and return the checks that can start before the next write.

        The result of a quick check is then sent with the next ``PbftReady``.
        """
        output = self.member.output
        checks, output.checks = ([], output.checks) if output.executed else (output.checks, [])
        return checks

    def take_ready(self) -> PbftReady | None:
        """Return everything that the driver must do now, or None if there is nothing.

        All that arrived since the last call shares the same batches, signatures and sync.
        """
        member = self.member
        ordering.vote_and_execute(member)
        ordering.propose_batches(member)
        approving.flush_requests(member)
        if member.output == _EMPTY_READY:
            return None
        ready, member.output = member.output, PbftReady()
        return ready

    def _send_heartbeat(self, *, stalled: bool) -> None:
        member = self.member
        self._last_reported, self._wants_next_transfer = (
            (member.requested_views.get(member.me, 0), member.last_executed),
            False,
        )
        repair.send_status(member, stalled=stalled)

    def _handle_message(self, message: Message, sender: NodeId | None) -> None:
        member = self.member
        match message:
            case PrePrepare(proposal, batch):
                ordering.handle_vote(member, proposal)
                ordering.handle_batch(member, batch)
            case Prepare(vote, proposal):
                ordering.handle_vote(member, proposal)
                ordering.handle_vote(member, vote)
            case Vote():
                ordering.handle_vote(member, message)
            case Batch():
                ordering.handle_batch(member, message)
            case Proof():
                ordering.handle_proof(member, message)
            case Signed():
                statement: Statement = decode(message.body, Statement)
                if message.signer != sender and not isinstance(statement, NewView):
                    member.dropped["a statement of another member"] += 1  # it may be old
                elif self._can_defer(message, statement):
                    self._deferred.append((message, statement))
                else:
                    self._handle_statement(message, statement)

    def _can_defer(self, signed: Signed, statement: Statement) -> bool:
        """Return whether a statement may wait for the next tick.

        By then most approved requests are executed, and the signature need not be checked.
        """
        has_room = len(signed.body) <= MAX_DEFERRED_MESSAGE_BYTES and len(self._deferred) < MAX_DEFERRED_MESSAGES
        return has_room and isinstance(statement, Requests) and approving.can_defer(self.member, statement)

    def _handle_statement(self, signed: Signed, statement: Statement) -> None:
        member, sender = self.member, signed.signer
        if sender == member.me or (
            isinstance(statement, Requests) and not approving.has_new_information(member, statement)
        ):
            return
        if not member.committee.is_authentic(signed):
            member.dropped["a wrong signature"] += 1
            return
        match statement:
            case Requests():
                approving.handle_requests(member, sender, statement)
            case ProgressReport():
                repair.handle_status(member, sender, statement)
                if sender not in self._assisted_this_tick:  # once a tick
                    self._assisted_this_tick.add(sender)
                    repair.send_missing_messages(member, sender, statement)
            case _ if sender not in member.committee.replicas:
                pass  # the executor has no part in the rest
            case ViewChange():
                views.handle_view_change(member, signed, statement)
            case NewView():
                views.handle_new_view(member, signed, statement)
            case Transfer():
                executed_before = member.last_executed
                repair.handle_transfer(member, sender, statement)
                self._wants_next_transfer |= member.last_executed > executed_before  # ask for the next page at once
