"""One running replica: it follows the log, and acts while it leads.

An exception in one of its coroutines stops it: it must not continue in an unknown condition.
"""

import asyncio
from typing import Protocol

import structlog

from bot.log.port import Fence
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.recovery import last_active
from bot.record.entry import CommittedEntry
from bot.record.fact import OperatorAnswered
from bot.record.message import Message
from bot.record.payload import Decided, Payload
from bot.vocabulary import Index, Instant

_logger = structlog.get_logger()

STOP_TIMEOUT = 8.0
"""Seconds that a write in flight gets at shutdown, so that GitHub's answer still becomes a receipt."""


class Leading(Protocol):
    """What a replica does while it leads; see ``Leader`` for the methods."""

    def begin(self, *, persistent: bool) -> None: ...

    def dismiss(self) -> None: ...

    def hear(self, payload: Payload | None, key: str) -> None: ...


class Shell:
    def __init__(self, context: Context, leader: Leading, *, logs: bool = True) -> None:
        self._logs = logs
        self._context = context
        self._leader = leader
        self._answers: dict[str, asyncio.Future[tuple[Message, ...]]] = {}
        self._claimed: tuple[Fence, Index] | None = None
        context.clock_set_back = lambda: context.scheduler.soon(self._begin_anew)

    @property
    def leading(self) -> bool:
        return self._context.fence is not None

    async def run(self, after: Index) -> None:
        """Follow the log from ``after`` on. Returns when stopped; raises the error that stopped it."""
        follow = asyncio.create_task(self._follow(after))
        try:
            await asyncio.wait({follow, self._context.broken}, return_when=asyncio.FIRST_COMPLETED)
            for ended in (self._context.broken, follow):
                if ended.done():
                    ended.result()
        finally:
            self._context.fence = None
            follow.cancel()
            self._context.close()

    def lead(self, fence: Fence, upto: Index) -> None:
        """Act in the term of ``fence`` as soon as all entries up to ``upto`` are folded."""
        self._claimed = (fence, upto)
        self._take_lead()

    def yield_lead(self) -> None:
        """Stop acting: another replica leads, or none does."""
        self._claimed = None
        if self._context.fence is not None:
            self._context.fence = None
            self._context.begin(persistent=True)

    async def stop(self) -> None:
        """Start nothing new, let the writes in flight end and their receipts be committed, then return from ``run``."""
        self._context.stopping = True
        self._leader.dismiss()
        idled = asyncio.create_task(self._context.scheduler.idled())
        await asyncio.wait({idled}, timeout=STOP_TIMEOUT)
        idled.cancel()
        self.halt()

    def halt(self) -> None:
        """Stop at once, like a killed process: nothing in flight is waited for, and no receipt is written."""
        self._context.stopping = True
        self._context.scheduler.cancel(persistent=True)
        self._context.broke(None)

    @property
    def sleeps_until(self) -> Instant | None:
        """When the replica next acts without an event, if it is idle: for callers that control the clock."""
        return self._context.scheduler.sleeps_until if self.idle else None

    @property
    def idle(self) -> bool:
        """Whether nothing is in progress: no proposal, no call and no crew."""
        return self._context.scheduler.idle

    def roused(self) -> None:
        """Do what is due now, since the clock may have jumped."""
        self._context.scheduler.tick()

    def clock_corrected(self) -> None:
        """Give holders of claims a grace period, as after a start: they could not reach a machine that slept."""
        self._context.since = self._context.now
        self.roused()

    async def answer(self, cause: str) -> tuple[Message, ...]:
        """The reply to the terminal's command ``cause``. Await it before the command is proposed."""
        future = self._answers.setdefault(cause, asyncio.get_running_loop().create_future())
        try:
            return await future
        finally:
            self._answers.pop(cause, None)

    async def _follow(self, after: Index) -> None:
        async for run in self._context.tail(after):
            for committed in run:
                self._record(committed)
            self._context.recorded()
            self._take_lead()

    def _record(self, committed: CommittedEntry) -> None:
        payload = self._context.record(committed)
        if self._answers and isinstance(payload, Decided):
            self._tell(payload)
        if self.leading:
            self._leader.hear(payload, committed.entry.key)

    def _tell(self, decided: Decided) -> None:
        """Return the reply to the terminal, if it waits for this decision and the decision is valid."""
        future = self._answers.get(decided.cause)
        messages = answered(decided)
        if future is None or future.done() or messages is None:
            return
        if decided.cause not in self._context.state.waiting:
            future.set_result(messages)

    def _take_lead(self) -> None:
        if self._claimed is not None and self._context.state.applied >= self._claimed[1]:
            (fence, _) = self._claimed
            self._claimed = None
            if self._logs:
                _logger.info("leading", term=fence.term, replica=fence.replica)
            self._context.fence = fence
            self._context.recall()
            if self._context.contact.polls:
                self._context.was_away(last_active(self._context.history, self._context.now))
            self._leader.begin(persistent=True)

    def _begin_anew(self) -> None:
        """Restart all workers except crews after the clock was set back, since their timers would fire late."""
        if self.leading:
            self._leader.begin(persistent=False)


def answered(decided: Decided) -> tuple[Message, ...] | None:
    """The reply to the terminal, if this decision contains one."""
    for fact in decided.facts:
        if isinstance(fact, OperatorAnswered):
            return fact.messages
    return None
