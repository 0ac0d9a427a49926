"""What running a protocol on asyncio takes, for Raft and for PBFT: steps, turns, the disk, and stopping.

A step is a call into the protocol. A turn carries out what the steps since the last one have asked for, with one write.
Any error stops the member.
"""

import asyncio
import threading
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import suppress
from queue import SimpleQueue
from typing import TypeVarTuple

from bot.log.history import Change, History
from bot.log.outcome import Stopped
from bot.log.port import Fence
from bot.log.tail import LogTail
from bot.record.entry import CommittedEntry

_Run = tuple[CommittedEntry, ...]


class HistoryWriter:
    """Writes a durable history in a thread. It has its own queue: an executor would slow down each write."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._loop = asyncio.get_running_loop()
        self._asked: SimpleQueue[tuple[Change, asyncio.Future[_Run]] | None] = SimpleQueue()
        self._thread: threading.Thread | None = None

    async def write(self, change: Change) -> _Run:
        """See ``History.write``. Cancelling the call does not stop the write."""
        if not self._history.is_durable:
            return self._history.write(change)
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, name="log-writer", daemon=True)
            self._thread.start()
        done: asyncio.Future[_Run] = self._loop.create_future()
        self._asked.put((change, done))
        return await done

    def close(self) -> None:
        """Waits for the write that is under way."""
        if self._thread is not None:
            self._asked.put(None)
            self._thread.join()

    def _run(self) -> None:
        for change, done in iter(self._asked.get, None):
            try:
                result: _Run | Exception = self._history.write(change)
            except Exception as error:  # noqa: BLE001 - the caller gets it
                result = error
            self._loop.call_soon_threadsafe(_finish, done, result)


def _finish(done: "asyncio.Future[_Run]", result: _Run | Exception) -> None:
    if done.cancelled():
        return
    if isinstance(result, Exception):
        done.set_exception(result)
    else:
        done.set_result(result)


Arguments = TypeVarTuple("Arguments")
Write = Callable[[Change], Awaitable[tuple[CommittedEntry, ...]]]
STUCK = 30.0
"""Seconds that one write may take. Then the member stops, so that nobody counts on it."""


class Turns(ABC):
    """``watchers`` are called when ``fence`` has changed. ``write`` replaces the call of ``History.write``."""

    def __init__(self, history: History, write: Write | None) -> None:
        self.tail = LogTail(history)
        self.fence: Fence | None = None
        self.watchers: list[Callable[[], None]] = []
        self._loop = asyncio.get_running_loop()
        self._history_writer = HistoryWriter(history)
        self._writer = write or self._history_writer.write
        self._writing: float | None = None  # seconds so far, without stalls of the loop
        self._stirred = asyncio.Event()
        self._moved = asyncio.Event()
        self._tasks: dict[asyncio.Task[None], None] = {}
        self._spawn(self._tick)
        self._spawn(self._work)

    def step(self, call: Callable[[*Arguments], object], *arguments: *Arguments) -> None:
        """Call into the protocol, unless this member has stopped."""
        if self.tail.ended.is_set():
            return
        try:
            self._set_clock()
            call(*arguments)
            self._look()
        except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
            self._end(error)
        self._stirred.set()

    async def until(self, holds: Callable[[], object], seconds: float) -> None:
        """Wait until ``holds()``, this member stops, or the time is over."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not holds() and not self.tail.ended.is_set():
                    self._moved.clear()
                    await self._moved.wait()

    async def stop(self) -> None:
        """When this returns, nothing writes the history any more."""
        self._end(None)
        await asyncio.gather(*self._tasks, return_exceptions=True)
        self._history_writer.close()

    @abstractmethod
    def _set_clock(self) -> None: ...

    @abstractmethod
    async def _tick(self) -> None:
        """Runs until it is cancelled, and calls :meth:`_watch_disk`."""

    @abstractmethod
    async def _turn(self) -> bool:
        """False if there was nothing to do."""

    @abstractmethod
    def _look(self) -> None:
        """Update ``fence``."""

    @abstractmethod
    def _abandon(self, why: str) -> None:
        """Answer the calls that wait: the member has stopped."""

    def _spawn(self, work: Callable[[*Arguments], Awaitable[None]], *arguments: *Arguments) -> None:
        async def guarded() -> None:
            try:
                await work(*arguments)
            except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
                self._end(error)

        task = self._loop.create_task(guarded())
        self._tasks[task] = None
        task.add_done_callback(self._tasks.pop)

    async def _work(self) -> None:
        while True:
            self._stirred.clear()
            while await self._turn():
                self._moved.set()
            self._moved.set()
            await self._stirred.wait()

    async def _write(self, change: Change) -> tuple[CommittedEntry, ...]:
        self._writing = 0.0
        committed = await self._writer(change)
        self._writing = None
        return committed

    def _watch_disk(self, tick: float) -> None:
        if self._writing is not None:
            self._writing += tick
            if self._writing > STUCK:
                raise Stopped(f"the disk has not answered for {STUCK:g} s")

    def _lead(self, fence: Fence | None) -> None:
        if fence != self.fence:
            self.fence = fence
            for changed in self.watchers:
                changed()

    def _end(self, fault: Exception | None) -> None:
        if self.tail.ended.is_set():
            return
        self.tail.mark_ended(fault)
        for task in self._tasks:
            task.cancel()
        self._abandon(f"this member stopped: {fault or 'closed'}")
        self._moved.set()
        self._look()
