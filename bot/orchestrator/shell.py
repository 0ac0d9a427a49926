"""Runs one replica: it follows the log, and acts while it leads.

An exception in one of its coroutines stops the replica, since it must not continue in an unknown condition.
"""

import asyncio
from typing import Protocol

import structlog

from bot.basics.errors import RequestParked
from bot.basics.vocabulary import Index, Instant
from bot.log.port import Fence
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.recovery import find_last_active_time
from bot.record.entry import CommittedEntry
from bot.record.fact import TerminalCommandAnswered
from bot.record.message import Message
from bot.record.payload import Decided, Parked, Payload

_logger = structlog.get_logger()

STOP_TIMEOUT_SECONDS = 8.0
"""The time that a write in flight gets at shutdown, so that GitHub's response still becomes a receipt."""


class LeaderRole(Protocol):
    """The interface of the work that a replica does while it leads. See ``Leader`` for the methods."""

    def start_workers(self, *, persistent: bool) -> None: ...

    def cancel_delegated_work(self) -> None: ...

    def handle_entry(self, payload: Payload | None, key: str) -> None: ...


class Shell:
    """The main loop of a replica: it folds committed entries, and runs the leader's workers while the replica leads."""

    def __init__(self, context: WorkerContext, leader: LeaderRole, *, logs: bool = True) -> None:
        self._logs = logs
        self._context = context
        self._leader = leader
        self._answer_futures: dict[str, asyncio.Future[tuple[Message, ...]]] = {}
        self._pending_leadership: tuple[Fence, Index] | None = None
        context.on_clock_set_back = lambda: context.scheduler.call_soon(self._restart_after_clock_set_back)

    @property
    def is_leading(self) -> bool:
        return self._context.is_leading

    async def run(self, after: Index) -> None:
        """Follow the log after the index ``after``. Return when the replica is stopped, or raise the error
        that stopped it.
        """
        follow_task = asyncio.create_task(self._follow_log(after))
        try:
            await asyncio.wait({follow_task, self._context.termination}, return_when=asyncio.FIRST_COMPLETED)
            for future in (self._context.termination, follow_task):
                if future.done():
                    future.result()
        finally:
            self._context.fence = None
            follow_task.cancel()
            self._context.close()

    def lead(self, fence: Fence, upto: Index) -> None:
        """Start to lead in the term of ``fence``, as soon as all entries up to ``upto`` are folded."""
        self._pending_leadership = (fence, upto)
        self._start_leading_if_caught_up()

    def step_down(self) -> None:
        """Stop leading, since another replica leads or none does."""
        self._pending_leadership = None
        if self._context.fence is not None:
            self._context.fence = None
            self._context.reset_coroutines(persistent=True)

    async def stop(self) -> None:
        """Stop gracefully: start nothing new, wait for the writes in flight and their receipts, then make
        ``run`` return.
        """
        self._context.stopping = True
        self._leader.cancel_delegated_work()
        idle_task = asyncio.create_task(self._context.scheduler.wait_until_idle())
        await asyncio.wait({idle_task}, timeout=STOP_TIMEOUT_SECONDS)
        idle_task.cancel()
        self.halt()

    def halt(self) -> None:
        """Stop at once, like a killed process: nothing in flight is waited for, and no receipt is written."""
        self._context.stopping = True
        self._context.scheduler.cancel(persistent=True)
        self._context.terminate(None)

    @property
    def sleeps_until(self) -> Instant | None:
        """The time at which an idle replica next acts without an event. It is for callers that control the clock."""
        return self._context.scheduler.next_wake_time if self.idle else None

    @property
    def idle(self) -> bool:
        """Whether nothing is in progress: no proposal, no call and no crew."""
        return self._context.scheduler.is_idle

    def run_due_timers(self) -> None:
        """Run the work that is due now, since the clock may have jumped."""
        self._context.scheduler.wake_due()

    def handle_clock_correction(self) -> None:
        """Give the holders of claims a grace period, as after a start, and run the work that is due.

        The holders could not reach a machine that slept.
        """
        self._context.active_since = self._context.now
        self.run_due_timers()

    async def wait_for_answer(self, cause: str) -> tuple[Message, ...]:
        """Wait for the reply to the command or call ``cause``, and return it. Start to wait before it is proposed.

        Raises RequestParked as soon as it is parked. That is no Outage, since a caller that then retries by
        itself would only have one call after another parked.
        """
        future = self._answer_futures.setdefault(cause, asyncio.get_running_loop().create_future())
        try:
            return await future
        finally:
            self._answer_futures.pop(cause, None)

    async def _follow_log(self, after: Index) -> None:
        async for batch in self._context.tail(after):
            for committed in batch:
                self._apply_entry(committed)
            self._context.notify_watchers()
            self._start_leading_if_caught_up()

    def _apply_entry(self, committed: CommittedEntry) -> None:
        """Fold one committed entry, and pass it on to a waiting caller and to the leader's workers."""
        payload = self._context.apply_entry(committed)
        if self._answer_futures and isinstance(payload, Decided):
            self._deliver_terminal_answer(payload)
        if isinstance(payload, Parked) and payload.cause in self._answer_futures:
            self._report_parked_request(payload.cause)
        if self.is_leading:
            self._leader.handle_entry(payload, committed.entry.key)

    def _report_parked_request(self, cause: str) -> None:
        """Tell the waiting caller that its request was parked, if the parking took effect."""
        future = self._answer_futures[cause]
        waiting = self._context.state.waiting_causes.get(cause)
        if future.done() or waiting is None or waiting.parked is None:
            return
        future.set_exception(RequestParked(cause, waiting.parked))

    def _deliver_terminal_answer(self, decided: Decided) -> None:
        """Give the reply to the terminal, if that waits for this decision and the decision took effect."""
        future = self._answer_futures.get(decided.cause)
        messages = find_operator_answer(decided)
        if future is None or future.done() or messages is None:
            return
        if decided.cause not in self._context.state.waiting_causes:
            future.set_result(messages)

    def _start_leading_if_caught_up(self) -> None:
        if self._pending_leadership is not None and self._context.state.applied_index >= self._pending_leadership[1]:
            (fence, _) = self._pending_leadership
            self._pending_leadership = None
            if self._logs:
                _logger.info("leading", term=fence.term, replica=fence.replica)
            self._context.fence = fence
            self._context.load_past_writes()
            if self._context.contact.is_polling_only:
                self._context.record_absence(find_last_active_time(self._context.history, self._context.now))
            self._leader.start_workers(persistent=True)

    def _restart_after_clock_set_back(self) -> None:
        """Restart all workers except crews after the clock was set back, since their timers would fire late."""
        if self.is_leading:
            self._leader.start_workers(persistent=False)


def find_operator_answer(decided: Decided) -> tuple[Message, ...] | None:
    """Return the reply to the terminal that ``decided`` contains, or ``None`` if it has none."""
    for fact in decided.facts:
        if isinstance(fact, TerminalCommandAnswered):
            return fact.messages
    return None
