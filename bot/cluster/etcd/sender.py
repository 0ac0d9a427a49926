"""Group commit: the calls that wait become one batch, with one batch in flight.

A batch is sent until it is in the log, even if its callers have given up: a leader that got ``OutcomeUnknown`` waits
for its entry. The proposals of a leader are dropped when its term is over.
"""

import asyncio
from collections import OrderedDict
from collections.abc import Sequence
from dataclasses import dataclass
from secrets import token_hex

from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import Gateway
from bot.cluster.etcd.layout import LEADER, WINDOW
from bot.cluster.etcd.mirror import PAGE, Mirror
from bot.log.admission import MAX_WAITING_PROPOSALS
from bot.log.history import Slot
from bot.log.outcome import NoLeader, NotCommitted, OutcomeUnknown, Overloaded
from bot.log.port import Receipt
from bot.vocabulary import Term


@dataclass(frozen=True, slots=True, eq=False)
class _Call:
    batch: Batch
    term: Term | None
    answer: "asyncio.Future[tuple[Receipt, ...]]"


class Sender:
    """``waiting``: proposals whose callers have no answer yet."""

    def __init__(self, gateway: Gateway, mirror: Mirror, timeout: float) -> None:
        self.waiting = 0
        self._gateway = gateway
        self._mirror = mirror
        self._timeout = timeout
        self._queued: OrderedDict[_Call, None] = OrderedDict()
        self._sent: list[_Call] = []
        self._due = asyncio.Event()

    async def append(self, batch: Batch, term: Term | None) -> tuple[Receipt, ...]:
        if self.waiting + len(batch.rows) > MAX_WAITING_PROPOSALS:
            raise Overloaded(f"{self.waiting} proposals wait for etcd; ask again")
        loop = asyncio.get_running_loop()
        call = _Call(batch, term, loop.create_future())
        timer = loop.call_later(
            self._timeout, lambda: self._give_up(call, NoLeader(self._gateway.trouble))
        )
        self._queued[call] = None
        self.waiting += len(batch.rows)
        self._due.set()
        try:
            return await call.answer
        finally:
            timer.cancel()
            self._queued.pop(call, None)
            self.waiting -= len(batch.rows)

    async def run(self) -> None:
        await self._mirror.ready.wait()
        while True:
            await self._due.wait()
            batch, self._sent = Batch(token_hex(8)), []
            while self._queued and batch.add(next(iter(self._queued)).batch):
                self._sent.append(self._queued.popitem(last=False)[0])
            if self._sent:
                await self._send(batch)
            else:
                self._due.clear()

    async def drain(self) -> None:
        if answers := [call.answer for call in (*self._sent, *self._queued)]:
            await asyncio.wait(answers)

    def stop(self, why: NotCommitted) -> None:
        for call in (*self._sent, *self._queued):
            self._give_up(call, why)

    async def _send(self, batch: Batch) -> None:
        terms = {call.term for call in self._sent if call.term is not None}
        if over := terms - {self._mirror.term}:
            self._drop(over)
            return
        opened = self._mirror.opened
        leads = [self._gateway.keys.written_at(LEADER, opened)] if terms else []
        await batch.stage(self._gateway)
        while True:
            seen = self._mirror.position.batches
            if await self._mirror.commit(batch, self._landed, leads):
                return
            if terms and self._mirror.leader.revision != opened:
                if self._mirror.position.batches < seen + PAGE:  # all is read, and it is not there
                    self._drop(terms)
                    return
            elif self._mirror.position.batches < seen + WINDOW:
                # It was not too far behind, so the leader has deleted its texts as abandoned.
                await batch.stage(self._gateway)

    def _drop(self, over: set[Term]) -> None:
        """Refuse the calls of these terms. The others go into the next batch."""
        sent, self._sent = self._sent, []
        for call in reversed(sent):
            self._queued[call] = None
            self._queued.move_to_end(call, last=False)
            if call.term in over:
                self._give_up(call, NoLeader(f"term {call.term} is over"))

    def _landed(self, slots: Sequence[Slot]) -> None:
        receipts = (Receipt(slot.index, slot.term) for slot in slots)
        for call in self._sent:
            own = tuple(next(receipts) for _ in call.batch.rows)
            if not call.answer.done():
                call.answer.set_result(own)

    def _give_up(self, call: _Call, why: NotCommitted) -> None:
        if not call.answer.done():
            call.answer.set_exception(why if call in self._queued else OutcomeUnknown(str(why)))
        self._queued.pop(call, None)
