"""Runs the coroutines of one replica, lets them wait for a signal or a time, and knows whether any is in progress.

Waits use the wall clock, which may jump. The event loop's own clock only says when to check the wall clock
again.
"""

import asyncio
from collections.abc import Callable, Coroutine, Sequence
from heapq import heappop, heappush
from itertools import count
from typing import Any

from bot.basics.vocabulary import Instant

TIMER_SLACK_SECONDS = 0.01
"""Seconds by which a timer may miss its time before it is set again."""


class WakeSignal:
    """An event that wakes the one coroutine that waits for it, either when it is set or at a given time.

    If it is set while no coroutine waits, the next wait returns at once.
    """

    __slots__ = ("_future", "_scheduler", "_set", "queued", "until")

    def __init__(self, scheduler: Scheduler) -> None:
        self._scheduler = scheduler
        self._future: asyncio.Future[None] | None = None
        self._set = False
        self.until: Instant | None = None
        """The time at which the current wait ends, if it has one."""
        self.queued: set[Instant] = set()
        """The times at which the scheduler checks this signal."""

    def set(self) -> None:
        if self._future is None:
            self._set = True
        elif not self._future.done():
            self._scheduler.waiting_count -= 1
            self._future.set_result(None)

    async def wait(self, until: Instant | None = None) -> None:
        if self._set:
            self._set = False
            return
        assert self._future is None, "one coroutine waits for a signal"
        future = asyncio.get_running_loop().create_future()
        self._future = future
        self._scheduler.waiting_count += 1
        self.until = until
        if until is not None:
            self._scheduler.schedule_wake(self, until)
        self._scheduler.notify_if_idle()
        try:
            await future
        finally:
            if future.cancelled():
                self._scheduler.waiting_count -= 1
            self._future = None
            self.until = None

    @property
    def has_waiter(self) -> bool:
        return self._future is not None and not self._future.done()


class Scheduler:
    """Starts and cancels the coroutines of one replica, and wakes them at times of the wall clock ``now``.

    ``on_error`` is called with any error that a coroutine did not handle.
    """

    def __init__(self, now: Callable[[], Instant], on_error: Callable[[BaseException], None]) -> None:
        self._now = now
        self._on_error = on_error
        self._tasks: dict[asyncio.Task[Any], bool] = {}
        self._wake_heap: list[tuple[Instant, int, WakeSignal]] = []
        self._tie_breaker = count()
        self._loop = asyncio.get_running_loop()
        self._timer: asyncio.TimerHandle | None = None
        self._timer_at = 0.0  # uvloop's handle for a delay of 0 has no when()
        self._idle_future: asyncio.Future[None] | None = None
        self.waiting_count = 0
        """The number of coroutines that wait for a signal or a time."""

    def start[Result](self, work: Coroutine[Any, Any, Result], *, persistent: bool = False) -> asyncio.Task[Result]:
        """Start the coroutine ``work`` as a task. A ``persistent`` task keeps running when the others are restarted."""
        task = self._loop.create_task(work)
        self._tasks[task] = persistent
        task.add_done_callback(self._on_task_done)
        return task

    def call_soon(self, call: Callable[[], None]) -> None:
        """Schedule ``call`` to run after everything that is ready now."""
        self._loop.call_soon(self._call_and_report_errors, call)

    async def run_concurrently[Result](self, coroutines: Sequence[Coroutine[Any, Any, Result]]) -> tuple[Result, ...]:
        """Run ``coroutines`` concurrently, and return their results in order. None of them may raise."""
        if len(coroutines) == 1:
            return (await coroutines[0],)
        done = WakeSignal(self)
        tasks = [self.start(coroutine) for coroutine in coroutines]
        for task in tasks:
            task.add_done_callback(lambda _: done.set())
        while not all(task.done() for task in tasks):
            await done.wait()
        return tuple(task.result() for task in tasks)

    async def sleep_until(self, wake_at: Instant) -> None:
        if wake_at > self._now():
            await WakeSignal(self).wait(wake_at)

    async def yield_control(self) -> None:
        """Let all other coroutines that are ready run first."""
        await asyncio.sleep(0)

    async def wait_forever(self) -> None:
        """Wait until the coroutine is cancelled, which happens when the replica stops or no longer leads."""
        while True:
            await WakeSignal(self).wait()

    def cancel(self, *, persistent: bool) -> None:
        """Cancel all coroutines. The persistent ones are cancelled only if ``persistent`` is true."""
        for task, is_persistent in [*self._tasks.items()]:
            if persistent or not is_persistent:
                task.cancel()

    @property
    def is_idle(self) -> bool:
        """Whether all coroutines wait for a signal or a time."""
        return self.waiting_count >= len(self._tasks)

    async def wait_until_idle(self) -> None:
        """Wait until all coroutines are waiting for a signal or a time."""
        while not self.is_idle:
            self._idle_future = self._loop.create_future()
            await self._idle_future

    @property
    def next_wake_time(self) -> Instant | None:
        """The earliest time that a coroutine waits for, or None if none waits for a time."""
        self._drop_unused_wake_times()
        return self._wake_heap[0][0] if self._wake_heap else None

    def schedule_wake(self, signal: WakeSignal, wake_at: Instant) -> None:
        """Arrange for ``signal`` to be checked at the time ``wake_at``."""
        if wake_at not in signal.queued:
            signal.queued.add(wake_at)
            heappush(self._wake_heap, (wake_at, next(self._tie_breaker), signal))
        self._set_timer()

    def notify_if_idle(self) -> None:
        """Wake the caller of :meth:`wait_until_idle` if all coroutines are idle.

        This is called whenever a coroutine begins to wait or has ended.
        """
        if self._idle_future is not None and self.is_idle and not self._idle_future.done():
            self._idle_future.set_result(None)

    def wake_due(self) -> None:
        """Wake all coroutines whose time has come."""
        now = self._now()
        while self._wake_heap and self._wake_heap[0][0] <= now:
            wake_at, _, signal = heappop(self._wake_heap)
            signal.queued.remove(wake_at)
            if signal.has_waiter and signal.until is not None:
                if signal.until <= now:
                    signal.set()
                else:
                    self.schedule_wake(signal, signal.until)
        self._set_timer()

    def _drop_unused_wake_times(self) -> None:
        """Drop the earliest wake times, as long as no coroutine waits for them any more."""
        while self._wake_heap and not self._wake_heap[0][-1].has_waiter:
            wake_at, _, signal = heappop(self._wake_heap)
            signal.queued.remove(wake_at)

    def _set_timer(self) -> None:
        """Set the event loop's timer for the next wake time.

        A timer that was set before the clock jumped may be too early or too late, and is then replaced.
        """
        self._drop_unused_wake_times()
        if not self._wake_heap:
            return
        delay = max(0, self._wake_heap[0][0] - self._now()) / 1000
        if self._timer is not None:
            if abs(self._timer_at - self._loop.time() - delay) <= TIMER_SLACK_SECONDS:
                return
            self._timer.cancel()
        self._timer_at = self._loop.time() + delay
        self._timer = self._loop.call_later(delay, self._on_timer)

    def _on_timer(self) -> None:
        self._timer = None
        self._call_and_report_errors(self.wake_due)

    def _call_and_report_errors(self, call: Callable[[], None]) -> None:
        """Run ``call``, and pass any exception to the error handler, since errors in a callback reach no coroutine."""
        try:
            call()
        except Exception as error:  # noqa: BLE001 whatever it is, it ends the replica
            self._on_error(error)

    def _on_task_done(self, task: asyncio.Task[Any]) -> None:
        del self._tasks[task]
        error = None if task.cancelled() else task.exception()
        if error is not None:
            self._on_error(error)
        self.notify_if_idle()
