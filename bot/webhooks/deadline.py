"""A time limit for many requests, with one timer for all: one for each would cost more than a commit."""

import asyncio
from collections.abc import Awaitable
from typing import Any, TypeVar

Result = TypeVar("Result")

_OVERDUE = "the time limit is over"


class Deadlines:
    """All tasks have the same number of ``seconds``, so they are due in the order in which they began."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._due: dict[asyncio.Task[Any], float] = {}
        self._timed: asyncio.AbstractEventLoop | None = None
        """The loop on which the timer is set, if it is."""

    async def limit(self, work: Awaitable[Result]) -> Result:
        """Await ``work``. As with ``asyncio.timeout``, it is cancelled when it is late, and TimeoutError is raised."""
        loop = asyncio.get_running_loop()
        task = asyncio.current_task(loop)
        assert task is not None, "a server answers each request in a task"
        self._due[task] = due = loop.time() + self._seconds
        if self._timed is not loop:
            self._set_timer(loop, due)
        try:
            return await work
        except asyncio.CancelledError as ended:
            if ended.args != (_OVERDUE,) or task.uncancel():
                raise  # the task is cancelled for another reason
            raise TimeoutError from ended
        finally:
            self._due.pop(task, None)

    def _set_timer(self, loop: asyncio.AbstractEventLoop, at: float) -> None:
        self._timed = loop
        loop.call_at(at, self._cancel_late, loop, at)

    def _cancel_late(self, loop: asyncio.AbstractEventLoop, at: float) -> None:
        self._timed, now = None, max(at, loop.time())  # a timer may be slightly early
        for task, due in [*self._due.items()]:
            if due > now:
                self._set_timer(loop, due)
                return
            del self._due[task]
            task.cancel(_OVERDUE)
