"""Implements group commit for etcd: the waiting appends become one batch, and one batch is in flight at a time.

A batch is sent until it is in the log, even if its callers have given up, since a leader that got
``OutcomeUnknown`` waits for its entry. The proposals of a leader are dropped when its term is over.
"""

import asyncio
from collections import OrderedDict
from collections.abc import Sequence
from dataclasses import dataclass
from secrets import token_hex

from bot.basics.vocabulary import Term
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import EtcdGateway
from bot.cluster.etcd.layout import LEADER_KEY, WINDOW_BATCHES
from bot.cluster.etcd.mirror import BATCHES_PER_READ, LogMirror
from bot.log.admission import MAX_WAITING_PROPOSALS
from bot.log.errors import NoLeader, NotCommitted, OutcomeUnknown, Overloaded
from bot.log.history import LogSlot
from bot.log.port import Receipt


@dataclass(frozen=True, slots=True, eq=False)
class _PendingAppend:
    """One call of ``append`` that waits for its receipts."""

    batch: Batch
    term: Term | None
    """The only term in which the batch may be appended, or None if any term will do."""
    answer: asyncio.Future[tuple[Receipt, ...]]


class BatchSender:
    """Merges waiting appends into batches, and commits them to etcd one batch at a time."""

    def __init__(self, gateway: EtcdGateway, mirror: LogMirror, timeout: float) -> None:
        self.waiting_proposals = 0
        """The number of proposals whose callers have no answer yet."""
        self._gateway = gateway
        self._mirror = mirror
        self._timeout = timeout
        self._queued: OrderedDict[_PendingAppend, None] = OrderedDict()
        self._in_flight: list[_PendingAppend] = []
        self._work_available = asyncio.Event()

    async def append(self, batch: Batch, term: Term | None) -> tuple[Receipt, ...]:
        """Queue ``batch``, and return its receipts once it is in the ledger. It gives up after the timeout."""
        if self.waiting_proposals + len(batch.rows) > MAX_WAITING_PROPOSALS:
            raise Overloaded(f"{self.waiting_proposals} proposals wait for etcd; ask again")
        loop = asyncio.get_running_loop()
        call = _PendingAppend(batch, term, loop.create_future())
        timer = loop.call_later(self._timeout, lambda: self._fail_append(call, NoLeader(self._gateway.retry_reason)))
        self._queued[call] = None
        self.waiting_proposals += len(batch.rows)
        self._work_available.set()
        try:
            return await call.answer
        finally:
            timer.cancel()
            self._queued.pop(call, None)
            self.waiting_proposals -= len(batch.rows)

    async def run(self) -> None:
        """Merge the queued appends into batches and send them, until cancelled."""
        await self._mirror.ready.wait()
        while True:
            await self._work_available.wait()
            batch, self._in_flight = Batch(token_hex(8)), []
            while self._queued and batch.try_merge(next(iter(self._queued)).batch):
                self._in_flight.append(self._queued.popitem(last=False)[0])
            if self._in_flight:
                await self._send_batch(batch)
            else:
                self._work_available.clear()

    async def drain(self) -> None:
        """Wait until all queued and in-flight appends have been answered."""
        if answers := [call.answer for call in (*self._in_flight, *self._queued)]:
            await asyncio.wait(answers)

    def fail_all(self, error: NotCommitted) -> None:
        """Fail all queued and in-flight appends because of ``error``."""
        for call in (*self._in_flight, *self._queued):
            self._fail_append(call, error)

    async def _send_batch(self, batch: Batch) -> None:
        """Commit ``batch``, retrying until it is in the log or a term that it requires is over."""
        terms = {call.term for call in self._in_flight if call.term is not None}
        if ended_terms := terms - {self._mirror.term}:
            self._reject_ended_terms(ended_terms)
            return
        term_start_revision = self._mirror.term_start_revision
        leader_conditions = [self._gateway.keys.require_revision(LEADER_KEY, term_start_revision)] if terms else []
        await batch.stage_texts(self._gateway)
        while True:
            seen_batches = self._mirror.position.batches
            if await self._mirror.commit_batch(batch, self._deliver_receipts, leader_conditions):
                return
            if terms and self._mirror.leader_key.revision != term_start_revision:
                if self._mirror.position.batches < seen_batches + BATCHES_PER_READ:  # all is read, and it is not there
                    self._reject_ended_terms(terms)
                    return
            elif self._mirror.position.batches < seen_batches + WINDOW_BATCHES:
                # It was not too far behind, so the leader has deleted its texts as abandoned.
                await batch.stage_texts(self._gateway)

    def _reject_ended_terms(self, ended_terms: set[Term]) -> None:
        """Refuse the in-flight appends that require one of ``ended_terms``. The others go into the next batch."""
        in_flight, self._in_flight = self._in_flight, []
        for call in reversed(in_flight):
            self._queued[call] = None
            self._queued.move_to_end(call, last=False)
            if call.term in ended_terms:
                self._fail_append(call, NoLeader(f"term {call.term} is over"))

    def _deliver_receipts(self, slots: Sequence[LogSlot]) -> None:
        """Give each in-flight append its receipts, now that the batch is in the ledger."""
        receipts = (Receipt(slot.index, slot.term) for slot in slots)
        for call in self._in_flight:
            call_receipts = tuple(next(receipts) for _ in call.batch.rows)
            if not call.answer.done():
                call.answer.set_result(call_receipts)

    def _fail_append(self, call: _PendingAppend, error: NotCommitted) -> None:
        """Fail ``call`` with ``error`` if it is still queued, and with ``OutcomeUnknown`` if it has been sent."""
        if not call.answer.done():
            call.answer.set_exception(error if call in self._queued else OutcomeUnknown(str(error)))
        self._queued.pop(call, None)
