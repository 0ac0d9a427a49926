"""Runs a PBFT member on asyncio: gives it messages, ticks and the results of checks, and carries out its turns."""

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable, Sequence
from itertools import count

from bot.cluster.pbft.journal import Journal
from bot.cluster.pbft.requests import is_sound, proposals_in, replica_of, request_of
from bot.cluster.turns import Turns, Write
from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import Digest, Malformed, Message, Request, encode
from bot.consensus.pbft.node import Node
from bot.consensus.pbft.options import Options
from bot.consensus.pbft.storage import Outgoing
from bot.consensus.quorum import NodeId
from bot.frozen import dataclass, field
from bot.log.admission import validate_batch
from bot.log.history import History
from bot.log.outcome import Disputed, NotCommitted, OutcomeUnknown, Overloaded, Refused
from bot.log.port import TERM_STARTED, Fence, Receipt
from bot.messaging.peers import MAX_MESSAGE_BYTES, Peers
from bot.record.entry import Proposal
from bot.vocabulary import Instant, ReplicaId, Term

TOPIC = "pbft"

Check = Callable[[NodeId, Sequence[Proposal]], Awaitable[str | None]]
"""Why the proposals from this origin must not enter the log, if so. It must end in time, and raise nothing."""


async def anything(origin: NodeId, batch: Sequence[Proposal]) -> None:
    """The ``Check`` that refuses nothing."""


@dataclass(frozen=True, slots=True)
class Pace:
    """``tick`` and ``timeout`` are in seconds. After ``timeout``, the outcome of a call is unknown.

    ``write``: as in ``Turns``. ``observe`` is called at the start and after each step.
    """

    tick: float = 0.05
    timeout: float = 20.0
    options: Options = field(default_factory=Options)
    write: Write | None = None
    observe: Callable[[Member], None] = lambda _: None


@dataclass(frozen=True, slots=True)
class _Asked:
    batch: Sequence[Proposal]
    answer: "asyncio.Future[tuple[Receipt, ...]]"
    until: float | None


class Runner(Turns):
    """A replica's ``fence`` has the view as its term, and is set while it is the primary."""

    def __init__(
        self,
        history: History,
        committee: Committee,
        peers: Peers,
        now: Callable[[], Instant],
        pace: Pace,
    ) -> None:
        self._peers, self._now, self._pace = peers, now, pace
        self._journal = Journal(history, committee.me)
        self._nonces = count((now() + self._journal.start()) << 20)  # new also on a new disk
        self.node = Node(committee, self._journal, pace.options)
        self.member = self.node.member
        # the key of a log's first entry hides the ids of events, so it must be hard to guess
        self._claim = [Proposal(TERM_STARTED, committee.group, b"")]
        self.check: Check = anything
        self.asked: dict[Digest, _Asked] = {}
        self._others = [one for one in (EXECUTOR, *committee.replicas) if one != committee.me]
        super().__init__(history, pace.write)
        self._look()
        nodes = {replica_of(one): one for one in self._others}
        peers.register_message_handler(
            TOPIC, lambda by, body: self.step(self.node.hear, body, nodes.get(by.replica))
        )
        peers.on_member_lost(self._lost)

    def ask(
        self, batch: Sequence[Proposal], *, no_deadline: bool
    ) -> "asyncio.Future[tuple[Receipt, ...]]":
        """``no_deadline``: wait however long it takes. Raises ``NotCommitted``."""
        until = None if no_deadline else self._loop.time() + self._pace.timeout
        asked = _Asked(batch, self._loop.create_future(), until)
        self._submit(asked)
        self._stirred.set()
        return asked.answer

    def claim(self) -> "asyncio.Future[tuple[Receipt, ...]]":
        return self.ask(self._claim, no_deadline=True)

    def _submit(self, asked: _Asked) -> None:
        member = self.member
        request = request_of(asked.batch, member.me, next(self._nonces), member.executed)
        if request.size > (limit := member.options.batch_size):
            raise Refused(
                f"a batch has {request.size} bytes with its texts, {limit} at most with PBFT"
            )
        if not member.pool.has_room(request):
            raise Overloaded(f"{len(self.asked)} requests wait for the group; ask again")
        self.asked[self.node.submit(request)] = asked

    def _lost(self, replica: ReplicaId) -> None:
        if replica == replica_of(self.member.primary) and not self.member.changing:
            self.step(self.node.suspect)

    def _set_clock(self) -> None:
        self.member.clock = self._now()

    async def _tick(self) -> None:
        while True:
            await asyncio.sleep(self._pace.tick)
            self.step(self.node.tick)
            self._watch_disk(self._pace.tick)
            now = self._loop.time()
            for digest, one in [*self.asked.items()]:
                if one.answer.done() or (one.until is not None and one.until <= now):
                    self._fail(digest, OutcomeUnknown("no quorum has answered in time"))

    async def _turn(self) -> bool:
        if checks := self.node.checks():
            self._start(checks)
            await asyncio.sleep(0)
        self._set_clock()
        if (ready := self.node.ready()) is None:
            return False
        self._send(ready.early)
        if ready.records:
            change, placed = self._journal.change(ready)
            if run := await self._write(change):
                self.tail.add_entries(run)
            for digest, receipts in placed.items():
                self._answer(digest, receipts)
        self._send(ready.late)
        self._start(ready.checks)
        for digest, reason in ready.disputed:
            self._fail(digest, Disputed("".join(filter(str.isprintable, reason))))
        for digest in ready.expired:
            self._again(digest)
        self._look()
        return True

    def _start(self, checks: Sequence[tuple[Digest, Request]]) -> None:
        for digest, request in checks:
            self._spawn(self._checked, digest, request)

    async def _checked(self, digest: Digest, request: Request) -> None:
        refusal: str | None
        try:
            batch = proposals_in(request)
            if request != request_of(batch, request.origin, request.nonce, request.base):
                raise Malformed("ecos encodes it differently")
            if not all(is_sound(text) for one in batch for text in one.texts):
                raise Malformed("a text has a wrong id or place")
            if request.origin != EXECUTOR or batch != self._claim:
                validate_batch(batch)
        except (Malformed, Refused) as error:
            refusal = f"the log cannot store it: {error}"
        else:
            refusal = await self.check(request.origin, batch)
        self.step(self.node.checked, digest, refusal)

    def _send(self, outgoing: Sequence[Outgoing]) -> None:
        each: dict[NodeId, list[Message]] = defaultdict(list)
        for to, message in outgoing:
            for one in self._others if to is None else (to,):
                each[one].append(message)
        for one, messages in each.items():
            body = encode(messages)
            small = len(body) <= MAX_MESSAGE_BYTES // 16
            for part in (body,) if small else (encode([message]) for message in messages):
                self._peers.send_message(
                    replica_of(one), TOPIC, part
                )  # what is dropped is repaired

    def _answer(self, digest: Digest, receipts: tuple[Receipt, ...] | None) -> None:
        if receipts is None:
            self._fail(digest, NotCommitted("another executor has started"))
        elif (asked := self.asked.pop(digest, None)) and not asked.answer.done():
            asked.answer.set_result(receipts)

    def _again(self, digest: Digest) -> None:
        """The request has expired, so it can be submitted again without being executed twice."""
        if (asked := self.asked.get(digest)) is not None:
            try:
                self._submit(asked)
            except NotCommitted as error:
                self._fail(digest, error)
            else:
                del self.asked[digest]

    def _fail(self, digest: Digest, error: Exception) -> None:
        self.node.withdraw(digest)
        if (asked := self.asked.pop(digest, None)) and not asked.answer.done():
            asked.answer.set_exception(error)

    def _look(self) -> None:
        member = self.member
        self._pace.observe(member)
        leads = member.leads and not self.tail.ended.is_set()
        if leads != (self.fence is not None) or (self.fence and self.fence.term != member.view):
            self._lead(Fence(Term(member.view), replica_of(member.me)) if leads else None)

    def _abandon(self, why: str) -> None:
        for digest in [*self.asked]:
            self._fail(digest, OutcomeUnknown(why))
