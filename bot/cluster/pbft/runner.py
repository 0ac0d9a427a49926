"""Runs a PBFT member on asyncio: gives it messages, ticks and the results of checks, and carries out its flushes."""

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable, Sequence
from itertools import count

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, ReplicaId, Term
from bot.cluster.pbft.journal import PbftJournal
from bot.cluster.pbft.requests import decode_proposals, encode_request, is_valid_text, to_pbft_replica_id
from bot.cluster.protocol_driver import ProtocolDriver, WriteFunction
from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import Digest, Malformed, Message, Request, encode
from bot.consensus.pbft.node import PbftNode
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.storage import OutgoingMessage
from bot.consensus.quorum import NodeId
from bot.log.admission import validate_batch
from bot.log.errors import Disputed, NotCommitted, OutcomeUnknown, Overloaded, Refused
from bot.log.history import History
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.messaging.peers import MAX_MESSAGE_BYTES, Peers
from bot.record.entry import Proposal

PBFT_TOPIC = "pbft"

RequestCheck = Callable[[NodeId, Sequence[Proposal]], Awaitable[str | None]]
"""A function that returns why the proposals from an origin must not enter the log, or None if they may.

It must end in time and must not raise.
"""


async def approve_everything(origin: NodeId, batch: Sequence[Proposal]) -> None:
    """Approve every request. This is the default ``RequestCheck``."""


class PbftRunnerSettings(Record):
    """The timing of a PBFT member, the options of its protocol, and hooks into its runner."""

    tick: float = 0.05
    """The length of a tick in seconds."""
    timeout: float = 20.0
    """The seconds after which the outcome of a call counts as unknown."""
    options: Options = field(default_factory=Options)
    write: WriteFunction | None = None
    """If set, this function replaces the call of ``History.write``."""
    observe: Callable[[PbftMember], None] = lambda _: None
    """A function that is called with the member at the start and after each step."""


class _PendingCall(Record):
    """A batch that this member has submitted, and the future on which its caller waits."""

    batch: Sequence[Proposal]
    answer: asyncio.Future[tuple[Receipt, ...]]
    until: float | None
    """The deadline in the event loop's time, or None if there is none."""


class PbftRunner(ProtocolDriver):
    """Drives a ``PbftNode`` on asyncio, with a real clock, disk and network.

    A replica's ``fence`` is set while it is the primary, and has the view as its term.
    """

    def __init__(
        self,
        history: History,
        committee: Committee,
        peers: Peers,
        now: Callable[[], Instant],
        settings: PbftRunnerSettings,
    ) -> None:
        self._peers, self._now, self._settings = peers, now, settings
        self._journal = PbftJournal(history, committee.me)
        self._nonces = count((now() + self._journal.record_start()) << 20)  # new also on a new disk
        self.node = PbftNode(committee, self._journal, settings.options)
        self.member = self.node.member
        # the key of a log's first entry hides the ids of events, so it must be hard to guess
        self._term_start_batch = [Proposal(TERM_STARTED, committee.group, b"")]
        self.check: RequestCheck = approve_everything
        self.pending_calls: dict[Digest, _PendingCall] = {}
        self._other_nodes = [node for node in (EXECUTOR, *committee.replicas) if node != committee.me]
        super().__init__(history, settings.write)
        self._update_fence()
        nodes = {to_pbft_replica_id(node): node for node in self._other_nodes}
        peers.register_message_handler(
            PBFT_TOPIC,
            lambda sender, body: self.step_protocol(self.node.receive_messages, body, nodes.get(sender.replica)),
        )
        peers.on_member_lost(self._on_peer_lost)

    def submit_batch(self, batch: Sequence[Proposal], *, no_deadline: bool) -> asyncio.Future[tuple[Receipt, ...]]:
        """Submit ``batch`` as a request, and return the future of its receipts. Raises ``NotCommitted``.

        With ``no_deadline``, the call waits however long it takes.
        """
        deadline = None if no_deadline else self._loop.time() + self._settings.timeout
        call = _PendingCall(batch, self._loop.create_future(), deadline)
        self._submit_request(call)
        self._flush_needed.set()
        return call.answer

    def submit_term_start(self) -> asyncio.Future[tuple[Receipt, ...]]:
        """Submit the entry that starts a new term of the executor, without a deadline."""
        return self.submit_batch(self._term_start_batch, no_deadline=True)

    def _submit_request(self, call: _PendingCall) -> None:
        member = self.member
        request = encode_request(call.batch, member.me, next(self._nonces), member.last_executed)
        if request.size > (limit := member.options.batch_size):
            raise Refused(f"a batch has {request.size} bytes with its texts, {limit} at most with PBFT")
        if not member.pool.has_room(request):
            raise Overloaded(f"{len(self.pending_calls)} requests wait for the group; ask again")
        self.pending_calls[self.node.submit(request)] = call

    def _on_peer_lost(self, replica: ReplicaId) -> None:
        """Ask for a view change if the connection to the primary was lost."""
        if replica == to_pbft_replica_id(self.member.primary) and not self.member.in_view_change:
            self.step_protocol(self.node.request_view_change)

    def _set_clock(self) -> None:
        self.member.clock = self._now()

    async def _run_ticks(self) -> None:
        while True:
            await asyncio.sleep(self._settings.tick)
            self.step_protocol(self.node.tick)
            self._check_write_timeout(self._settings.tick)
            now = self._loop.time()
            for digest, call in [*self.pending_calls.items()]:
                if call.answer.done() or (call.until is not None and call.until <= now):
                    self._fail_call(digest, OutcomeUnknown("no quorum has answered in time"))

    async def _flush(self) -> bool:
        if checks := self.node.take_startable_checks():
            self._start_checks(checks)
            await asyncio.sleep(0)
        self._set_clock()
        if (ready := self.node.take_ready()) is None:
            return False
        self._send_messages(ready.early)
        if ready.records:
            change, receipts_by_request = self._journal.build_history_change(ready)
            if committed := await self._write_change(change):
                self.tail.add_entries(committed)
            for digest, receipts in receipts_by_request.items():
                self._complete_call(digest, receipts)
        self._send_messages(ready.late)
        self._start_checks(ready.checks)
        for digest, reason in ready.disputed:
            self._fail_call(digest, Disputed("".join(filter(str.isprintable, reason))))
        for digest in ready.expired:
            self._resubmit_expired_request(digest)
        self._update_fence()
        return True

    def _start_checks(self, checks: Sequence[tuple[Digest, Request]]) -> None:
        for digest, request in checks:
            self._spawn_task(self._check_request, digest, request)

    async def _check_request(self, digest: Digest, request: Request) -> None:
        """Validate ``request``, run the configured check on its proposals, and report the result to the node."""
        refusal: str | None
        try:
            batch = decode_proposals(request)
            if request != encode_request(batch, request.origin, request.nonce, request.base):
                raise Malformed("ecos encodes it differently")
            if not all(is_valid_text(text) for proposal in batch for text in proposal.texts):
                raise Malformed("a text has a wrong id or place")
            if request.origin != EXECUTOR or batch != self._term_start_batch:
                validate_batch(batch)
        except (Malformed, Refused) as error:
            refusal = f"the log cannot store it: {error}"
        else:
            refusal = await self.check(request.origin, batch)
        self.step_protocol(self.node.record_check_result, digest, refusal)

    def _send_messages(self, outgoing: Sequence[OutgoingMessage]) -> None:
        messages_by_target: dict[NodeId, list[Message]] = defaultdict(list)
        for to, message in outgoing:
            for target in self._other_nodes if to is None else (to,):
                messages_by_target[target].append(message)
        for target, messages in messages_by_target.items():
            body = encode(messages)
            fits_in_one = len(body) <= MAX_MESSAGE_BYTES // 16
            for part in (body,) if fits_in_one else (encode([message]) for message in messages):
                self._peers.send_message(to_pbft_replica_id(target), PBFT_TOPIC, part)  # what is dropped is repaired

    def _complete_call(self, digest: Digest, receipts: tuple[Receipt, ...] | None) -> None:
        """Give a waiting call its receipts, or fail it if there are none because its term has ended."""
        if receipts is None:
            self._fail_call(digest, NotCommitted("another executor has started"))
        elif (call := self.pending_calls.pop(digest, None)) and not call.answer.done():
            call.answer.set_result(receipts)

    def _resubmit_expired_request(self, digest: Digest) -> None:
        """Submit an expired request again. Since it has expired, it cannot be executed twice."""
        if (call := self.pending_calls.get(digest)) is not None:
            try:
                self._submit_request(call)
            except NotCommitted as error:
                self._fail_call(digest, error)
            else:
                del self.pending_calls[digest]

    def _fail_call(self, digest: Digest, error: Exception) -> None:
        self.node.withdraw(digest)
        if (call := self.pending_calls.pop(digest, None)) and not call.answer.done():
            call.answer.set_exception(error)

    def _update_fence(self) -> None:
        member = self.member
        self._settings.observe(member)
        leads = member.is_active_primary and not self.tail.ended.is_set()
        if leads != (self.fence is not None) or (self.fence and self.fence.term != member.view):
            self._set_fence(Fence(Term(member.view), to_pbft_replica_id(member.me)) if leads else None)

    def _fail_pending_calls(self, reason: str) -> None:
        for digest in [*self.pending_calls]:
            self._fail_call(digest, OutcomeUnknown(reason))
