"""Runs work off the event loop. The dashboard has its own threads, since the bot needs the default ones to
read the log.
"""

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from concurrent.futures import ThreadPoolExecutor
from threading import Condition
from time import monotonic

_THREAD_POOL = ThreadPoolExecutor(4, "dashboard")


async def run_in_thread[*Arguments, Result](work: Callable[[*Arguments], Result], *arguments: *Arguments) -> Result:
    return await asyncio.get_running_loop().run_in_executor(_THREAD_POOL, work, *arguments)


class SharedTasks[Result]:
    """Runs a limited number of tasks at once, and lets callers with the same key share one task.

    Once begun, a task runs and counts against the limit until it ends, even if all its callers leave.
    """

    def __init__(self, max_concurrent: int) -> None:
        self._max_concurrent = max_concurrent
        self._running: dict[Hashable, asyncio.Task[Result]] = {}
        self._awaited_keys: list[Hashable] = []
        self._changed = Condition()

    @property
    def is_busy(self) -> bool:
        return bool(self._running)

    async def run(self, key: Hashable, work: Callable[[], Awaitable[Result]], *, in_background: bool = False) -> Result:
        """Return the result of the running task with this ``key``, or start ``work`` once there is room for it.

        ``in_background`` says that no visitor waits for the result.
        """
        while key not in self._running and len(self._running) >= self._max_concurrent:
            await asyncio.wait(self._running.values(), return_when=asyncio.FIRST_COMPLETED)
        if key not in self._running:
            self._running[key] = asyncio.create_task(self._run_and_unregister(key, work))
        if in_background:
            return await asyncio.shield(self._running[key])
        with self._changed:
            self._awaited_keys.append(key)
            self._changed.notify_all()
        try:
            return await asyncio.shield(self._running[key])
        finally:
            with self._changed:
                self._awaited_keys.remove(key)
                self._changed.notify_all()

    def yield_to_awaited_tasks(self, key: Hashable, deadline: float) -> None:
        """Pause the thread of the task ``key`` while visitors wait only for other tasks, at most until ``deadline``.

        This speeds up the other tasks, since Python's threads share one core.
        """
        with self._changed:
            self._changed.wait_for(lambda: not self._awaited_keys or key in self._awaited_keys, deadline - monotonic())

    async def _run_and_unregister(self, key: Hashable, work: Callable[[], Awaitable[Result]]) -> Result:
        try:
            return await work()
        finally:
            del self._running[key]
