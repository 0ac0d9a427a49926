"""An asyncio event loop on virtual time: a simulation runs the coroutines of production on it.

It has no sockets and no threads. Its creator advances the time, and decides whether a due call is still made: later for
a paused replica, never for a killed one.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from contextvars import Context
from inspect import CORO_CREATED, getcoroutinestate
from typing import Any, Protocol

from bot.basics.errors import UserMistake
from bot.features.plans.drafts.writers.draft_writer import NoDraft

THREAD = 0.003
"""Seconds that a call in a thread takes."""


class Time(Protocol):
    def seconds(self) -> float:
        """Monotonic, whatever the wall clock does."""

    def after(self, seconds: float, call: Callable[[], None]) -> None: ...


class VirtualLoop(asyncio.AbstractEventLoop):
    """An error in a callback is raised by the call that ``Time.after`` makes; it is not logged and ignored."""

    def __init__(self, time: Time) -> None:
        self._time = time
        self._ready: deque[asyncio.Handle] = deque()
        self._due = False
        self._closed = False

    @contextmanager
    def running(self) -> Iterator[None]:
        """Make this the running loop of ``asyncio``, as within a callback.

        A task of another loop that calls this is left meanwhile, since Python 3.14 allows one current task in a thread.
        """
        before = asyncio._get_running_loop()
        caller = asyncio.current_task(before) if before not in (None, self) else None
        if caller:
            asyncio._leave_task(caller.get_loop(), caller)
        asyncio._set_running_loop(self)
        try:
            yield
        finally:
            asyncio._set_running_loop(before)
            if caller:
                asyncio._enter_task(caller.get_loop(), caller)

    def close(self) -> None:
        """Stop everything, as when the process is killed: calls that have started do not end either.

        Python still runs the ``finally`` blocks of its coroutines when it collects them; they must have no effect.
        """
        self._closed = True
        for task in asyncio.all_tasks(self):
            coroutine = task.get_coro()
            if isinstance(coroutine, Coroutine) and getcoroutinestate(coroutine) == CORO_CREATED:
                coroutine.close()  # or Python warns that it was never awaited

    def unwind(self) -> None:
        """Cancel all tasks, in any order, and close. The garbage collector cannot end one that awaits at its exit."""
        while tasks := asyncio.all_tasks(self):
            for task in tasks:
                task.cancel()
            self.run_once()
        self.close()

    def call_now[*Arguments](self, callback: Callable[[*Arguments], object], *args: *Arguments) -> None:
        """From outside of the loop."""
        self._fire(asyncio.Handle(callback, args, self))

    def is_closed(self) -> bool:
        return self._closed

    def is_running(self) -> bool:
        return not self._closed

    def get_debug(self) -> bool:
        return False

    def time(self) -> float:
        return self._time.seconds()

    def create_future(self) -> asyncio.Future[Any]:
        return asyncio.Future(loop=self)

    def create_task[Result](
        self,
        coro: Coroutine[Any, Any, Result],
        *,
        name: str | None = None,
        context: Context | None = None,
        eager_start: bool | None = None,
    ) -> asyncio.Task[Result]:
        return asyncio.Task(coro, loop=self, name=name, context=context, eager_start=bool(eager_start))

    def call_soon[*Arguments](
        self, callback: Callable[[*Arguments], object], *args: *Arguments, context: Context | None = None
    ) -> asyncio.Handle:
        handle = asyncio.Handle(callback, args, self, context)
        self._ready.append(handle)
        if not (self._due or self._closed):
            self._due = True
            self._time.after(0, self.run_once)
        return handle

    def call_later[*Arguments](
        self, delay: float, callback: Callable[[*Arguments], object], *args: *Arguments, context: Context | None = None
    ) -> asyncio.TimerHandle:
        handle = asyncio.TimerHandle(self.time() + delay, callback, args, self, context)
        if not self._closed:
            self._time.after(max(0.0, delay), lambda: self._fire(handle))
        return handle

    def call_at[*Arguments](
        self, when: float, callback: Callable[[*Arguments], object], *args: *Arguments, context: Context | None = None
    ) -> asyncio.TimerHandle:
        return self.call_later(when - self.time(), callback, *args, context=context)

    def run_in_executor[Result](  # type: ignore[override]
        self, executor: object, func: Callable[..., Result], *args: Any
    ) -> asyncio.Future[Result]:
        done = self.create_future()

        def run() -> None:
            if not done.cancelled():
                try:
                    done.set_result(func(*args))
                except (UserMistake, NoDraft) as refusal:
                    done.set_exception(refusal)

        self.call_later(THREAD, run)
        return done

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        """Raise the error of a callback. That a killed replica's coroutines never end is no error."""
        error = context.get("exception")
        if error is not None and "handle" in context:
            raise error

    def _timer_handle_cancelled(self, handle: asyncio.TimerHandle) -> None:
        """The handle stays in ``Time``, and is skipped when it is due."""

    def _fire(self, handle: asyncio.Handle) -> None:
        if not (self._closed or handle.cancelled()):
            self._ready.append(handle)
            self.run_once()

    def run_once(self) -> None:
        """Run everything that is due now."""
        self._due = True  # what becomes ready meanwhile runs here too
        try:
            with self.running():
                while self._ready and not self._closed:
                    handle = self._ready.popleft()
                    if not handle.cancelled():
                        handle._run()
        finally:
            self._due = False


def virtual_loop(time: Time) -> VirtualLoop:
    return VirtualLoop(time)  # type: ignore[abstract] # only methods for sockets and processes are missing
