"""The coroutines of one replica: which run, which wait for a signal or a time, and whether anything is in progress.

Waits use the wall clock, which may jump; the event loop's own clock only says when to check it again.
"""

import asyncio
from collections.abc import Callable, Coroutine, Sequence
from heapq import heappop, heappush
from itertools import count
from typing import Any, TypeVar

from bot.vocabulary import Instant

Result = TypeVar("Result")

TIMER_SLACK = 0.01
"""Seconds by which a timer may miss its time before it is set again."""


class Signal:
    """Wakes the one coroutine that waits for it: when it is set, or at a given time.

    If it is set while none waits, the next wait returns at once.
    """

    __slots__ = ("_future", "_scheduler", "_set", "queued", "until")

    def __init__(self, scheduler: "Scheduler") -> None:
        self._scheduler = scheduler
        self._future: asyncio.Future[None] | None = None
        self._set = False
        self.until: Instant | None = None
        self.queued: set[Instant] = set()
        """The times at which the scheduler checks this signal."""

    def set(self) -> None:
        if self._future is None:
            self._set = True
        elif not self._future.done():
            self._scheduler.resting -= 1
            self._future.set_result(None)

    async def wait(self, until: Instant | None = None) -> None:
        if self._set:
            self._set = False
            return
        assert self._future is None, "one coroutine waits for a signal"
        future = asyncio.get_running_loop().create_future()
        self._future = future
        self._scheduler.resting += 1
        self.until = until
        if until is not None:
            self._scheduler.schedule(self, until)
        self._scheduler.look_around()
        try:
            await future
        finally:
            if future.cancelled():
                self._scheduler.resting -= 1
            self._future = None
            self.until = None

    @property
    def waits(self) -> bool:
        return self._future is not None and not self._future.done()


class Scheduler:
    """``now``: the wall clock. ``broke`` is called with an error that a coroutine did not handle."""

    def __init__(self, now: Callable[[], Instant], broke: Callable[[BaseException], None]) -> None:
        self._now = now
        self._broke = broke
        self._tasks: dict[asyncio.Task[Any], bool] = {}
        self._times: list[tuple[Instant, int, Signal]] = []
        self._order = count()
        self._loop = asyncio.get_running_loop()
        self._timer: asyncio.TimerHandle | None = None
        self._timer_at = 0.0  # uvloop's handle for a delay of 0 has no when()
        self._quiet: asyncio.Future[None] | None = None
        self.resting = 0

    def start(
        self, work: Coroutine[Any, Any, Result], *, persistent: bool = False
    ) -> "asyncio.Task[Result]":
        """Start ``work``. ``persistent``: it keeps running when the other coroutines are restarted."""
        task = self._loop.create_task(work)
        self._tasks[task] = persistent
        task.add_done_callback(self._ended)
        return task

    def soon(self, call: Callable[[], None]) -> None:
        """Call after everything that is ready now."""
        self._loop.call_soon(self._guarded, call)

    async def together(self, works: Sequence[Coroutine[Any, Any, Result]]) -> tuple[Result, ...]:
        """Run ``works`` concurrently, and return their results in order. None may raise."""
        if len(works) == 1:
            return (await works[0],)
        done = Signal(self)
        tasks = [self.start(work) for work in works]
        for task in tasks:
            task.add_done_callback(lambda _: done.set())
        while not all(task.done() for task in tasks):
            await done.wait()
        return tuple(task.result() for task in tasks)

    async def sleep_until(self, at: Instant) -> None:
        if at > self._now():
            await Signal(self).wait(at)

    async def let_others_go(self) -> None:
        """Yield to all coroutines that are ready."""
        await asyncio.sleep(0)

    async def for_ever(self) -> None:
        """Wait until the replica stops or does not lead any more."""
        while True:
            await Signal(self).wait()

    def cancel(self, *, persistent: bool) -> None:
        """Cancel all coroutines; the persistent ones only if ``persistent``."""
        for task, lasts in [*self._tasks.items()]:
            if persistent or not lasts:
                task.cancel()

    @property
    def idle(self) -> bool:
        """Whether all coroutines wait for a signal or a time."""
        return self.resting >= len(self._tasks)

    async def idled(self) -> None:
        """Return as soon as all are idle."""
        while not self.idle:
            self._quiet = self._loop.create_future()
            await self._quiet

    @property
    def sleeps_until(self) -> Instant | None:
        """The next time that a coroutine waits for."""
        self._forget()
        return self._times[0][0] if self._times else None

    def schedule(self, signal: Signal, at: Instant) -> None:
        if at not in signal.queued:
            signal.queued.add(at)
            heappush(self._times, (at, next(self._order), signal))
        self._set_timer()

    def look_around(self) -> None:
        """Called when a coroutine waits or has ended."""
        if self._quiet is not None and self.idle and not self._quiet.done():
            self._quiet.set_result(None)

    def tick(self) -> None:
        """Wake all coroutines whose time has come."""
        now = self._now()
        while self._times and self._times[0][0] <= now:
            at, _, signal = heappop(self._times)
            signal.queued.remove(at)
            if signal.waits and signal.until is not None:
                if signal.until <= now:
                    signal.set()
                else:
                    self.schedule(signal, signal.until)
        self._set_timer()

    def _forget(self) -> None:
        """Drop the times that nothing waits for any more."""
        while self._times and not self._times[0][-1].waits:
            at, _, signal = heappop(self._times)
            signal.queued.remove(at)

    def _set_timer(self) -> None:
        """Set a timer for the next time. One from before the clock jumped may be too early or too late."""
        self._forget()
        if not self._times:
            return
        delay = max(0, self._times[0][0] - self._now()) / 1000
        if self._timer is not None:
            if abs(self._timer_at - self._loop.time() - delay) <= TIMER_SLACK:
                return
            self._timer.cancel()
        self._timer_at = self._loop.time() + delay
        self._timer = self._loop.call_later(delay, self._timed)

    def _timed(self) -> None:
        self._timer = None
        self._guarded(self.tick)

    def _guarded(self, call: Callable[[], None]) -> None:
        """Errors in a callback reach no coroutine, so they are reported here."""
        try:
            call()
        except Exception as error:  # noqa: BLE001 whatever it is, it ends the replica
            self._broke(error)

    def _ended(self, task: "asyncio.Task[Any]") -> None:
        del self._tasks[task]
        error = None if task.cancelled() else task.exception()
        if error is not None:
            self._broke(error)
        self.look_around()
