"""One member as its driver sees it: messages, ticks and requests go in, a ``Ready`` comes out.

A request goes through ``approving``, ``ordering`` and ``executing``. ``views`` replaces the primary, and ``repair``
makes up for lost messages. No message from outside can raise an error, unless more than f replicas lie.
"""

from bot.consensus.pbft import approving, ordering, repair, views
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import (
    Batch,
    Digest,
    Malformed,
    Message,
    NewView,
    Prepare,
    PrePrepare,
    Proof,
    Request,
    Requests,
    Signed,
    Statement,
    Status,
    Transfer,
    ViewChange,
    Vote,
    decode,
)
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.storage import Ready, Storage
from bot.consensus.quorum import NodeId

DEFERRED, DEFERRED_SIZE = 256, 16_384
"""Messages that may wait for the next tick, and the bytes of one."""
_IDLE = Ready()


class Node:
    """Set ``member.clock`` before each call. Carry out each ``Ready`` before asking for the next."""

    def __init__(self, committee: Committee, storage: Storage, options: Options) -> None:
        self.member = member = Member(committee, storage, options)
        self._assisted: set[NodeId] = set()
        self._reported = (0, member.executed)
        self._hurry = False
        self._deferred: list[tuple[Signed, Statement]] = []
        if member.changing:
            views.announce(member)

    def submit(self, request: Request) -> Digest:
        """It is repeated until it is executed, has expired, or is withdrawn. The pool must have room for it."""
        return approving.submit(self.member, request)

    def withdraw(self, digest: Digest) -> None:
        """Stop waiting for a request. It may still be executed."""
        approving.withdraw(self.member, digest)

    def checked(self, digest: Digest, refusal: str | None) -> None:
        """The result of one of ``Ready.checks``."""
        approving.checked(self.member, digest, refusal)

    def suspect(self) -> None:
        """Ask for another primary."""
        views.suspect(self.member)

    def hear(self, data: bytes, sender: NodeId | None) -> None:
        """``data``: an encoded list of messages. ``sender``: the member whose connection it came by, if any."""
        try:
            messages: list[Message] = decode(data, list[Message])
            for message in messages:
                self._step(message, sender)
        except Malformed:
            self.member.dropped["bytes that are no message"] += 1

    def tick(self) -> None:
        member, options = self.member, self.member.options
        member.ticks += 1
        self._assisted.clear()
        deferred, self._deferred = self._deferred, []
        for one in deferred:
            self._on_statement(*one)
        if member.votes:
            views.watch(member)
        if member.ticks % options.again == 0:
            approving.sweep(member)
        wants, executed = self._reported
        if self._hurry or member.ticks % options.heartbeat == 0:
            behind = member.executed < member.stable.seq  # a liar may send it one batch at a time
            self._beat(stalled=self._hurry or behind or executed == member.executed)
        elif wants < member.wants.get(member.me, 0):
            self._beat(stalled=False)

    def checks(self) -> list[tuple[Digest, Request]]:
        """The checks that can start before the next write. A quick one's result is sent with the next ``Ready``."""
        out = self.member.out
        checks, out.checks = ([], out.checks) if out.executed else (out.checks, [])
        return checks

    def ready(self) -> Ready | None:
        """Everything that is due. What arrived since the last call shares its batches, signatures and sync."""
        member = self.member
        ordering.advance(member)
        ordering.propose(member)
        approving.flush(member)
        if member.out == _IDLE:
            return None
        ready, member.out = member.out, Ready()
        return ready

    def _beat(self, *, stalled: bool) -> None:
        member = self.member
        self._reported, self._hurry = (member.wants.get(member.me, 0), member.executed), False
        repair.beat(member, stalled=stalled)

    def _step(self, message: Message, sender: NodeId | None) -> None:
        member = self.member
        match message:
            case PrePrepare(proposal, batch):
                ordering.hear_vote(member, proposal)
                ordering.hear_batch(member, batch)
            case Prepare(vote, proposal):
                ordering.hear_vote(member, proposal)
                ordering.hear_vote(member, vote)
            case Vote():
                ordering.hear_vote(member, message)
            case Batch():
                ordering.hear_batch(member, message)
            case Proof():
                ordering.hear_proof(member, message)
            case Signed():
                statement: Statement = decode(message.body, Statement)
                if message.signer != sender and not isinstance(statement, NewView):
                    member.dropped["a statement of another member"] += 1  # it may be old
                elif self._may_defer(message, statement):
                    self._deferred.append((message, statement))
                else:
                    self._on_statement(message, statement)

    def _may_defer(self, signed: Signed, statement: Statement) -> bool:
        """By the next tick most approved requests are executed, and the signature need not be checked."""
        small = len(signed.body) <= DEFERRED_SIZE and len(self._deferred) < DEFERRED
        return (
            small and isinstance(statement, Requests) and approving.can_wait(self.member, statement)
        )

    def _on_statement(self, signed: Signed, statement: Statement) -> None:
        member, sender = self.member, signed.signer
        if sender == member.me or (
            isinstance(statement, Requests) and not approving.is_news(member, statement)
        ):
            return
        if not member.committee.authentic(signed):
            member.dropped["a wrong signature"] += 1
            return
        match statement:
            case Requests():
                approving.hear(member, sender, statement)
            case Status():
                repair.hear_status(member, sender, statement)
                if sender not in self._assisted:  # once a tick
                    self._assisted.add(sender)
                    repair.assist(member, sender, statement)
            case _ if sender not in member.committee.replicas:
                pass  # the executor has no part in the rest
            case ViewChange():
                views.hear_change(member, signed, statement)
            case NewView():
                views.hear_new_view(member, signed, statement)
            case Transfer():
                before = member.executed
                repair.hear_transfer(member, sender, statement)
                self._hurry |= member.executed > before  # ask for the next page at once
