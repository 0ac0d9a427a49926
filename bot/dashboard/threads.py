"""Work off the event loop. The dashboard has its own threads: the bot needs the default ones to read the log."""

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from concurrent.futures import ThreadPoolExecutor
from threading import Condition
from time import monotonic
from typing import Generic, TypeVar, TypeVarTuple

Result = TypeVar("Result")
Arguments = TypeVarTuple("Arguments")
_POOL = ThreadPoolExecutor(4, "dashboard")


async def in_thread(work: Callable[[*Arguments], Result], *arguments: *Arguments) -> Result:
    return await asyncio.get_running_loop().run_in_executor(_POOL, work, *arguments)


class Jobs(Generic[Result]):
    """Callers with the same key share a job. Once begun, it runs and counts until it ends, even if they all leave."""

    def __init__(self, at_once: int) -> None:
        self._at_once = at_once
        self._running: dict[Hashable, asyncio.Task[Result]] = {}
        self._awaited: list[Hashable] = []
        self._changed = Condition()

    @property
    def busy(self) -> bool:
        return bool(self._running)

    async def run(
        self, key: Hashable, job: Callable[[], Awaitable[Result]], *, ahead: bool = False
    ) -> Result:
        """``ahead``: no visitor waits for the result."""
        while key not in self._running and len(self._running) >= self._at_once:
            await asyncio.wait(self._running.values(), return_when=asyncio.FIRST_COMPLETED)
        if key not in self._running:
            self._running[key] = asyncio.create_task(self._run(key, job))
        if ahead:
            return await asyncio.shield(self._running[key])
        with self._changed:
            self._awaited.append(key)
            self._changed.notify_all()
        try:
            return await asyncio.shield(self._running[key])
        finally:
            with self._changed:
                self._awaited.remove(key)
                self._changed.notify_all()

    def give_way(self, key: Hashable, deadline: float) -> None:
        """Pause the thread of the job ``key`` while visitors wait only for others: Python's threads share one core."""
        with self._changed:
            self._changed.wait_for(
                lambda: not self._awaited or key in self._awaited, deadline - monotonic()
            )

    async def _run(self, key: Hashable, job: Callable[[], Awaitable[Result]]) -> Result:
        try:
            return await job()
        finally:
            del self._running[key]
