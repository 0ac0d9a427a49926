"""Runs a consensus protocol on asyncio, for Raft and for PBFT: steps, flushes, writing to the disk, and stopping.

A step is a call into the protocol. A flush carries out what the steps since the last flush have asked for, with
one write. Any error stops the member.
"""

import asyncio
import threading
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import suppress
from queue import SimpleQueue

from bot.log.errors import Stopped
from bot.log.history import Change, History
from bot.log.port import Fence
from bot.log.tail import LogTail
from bot.record.entry import CommittedEntry

_CommittedEntries = tuple[CommittedEntry, ...]


class HistoryWriter:
    """Writes a durable history in a thread. It has its own queue, since an executor would slow down each write."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._loop = asyncio.get_running_loop()
        self._write_queue: SimpleQueue[tuple[Change, asyncio.Future[_CommittedEntries]] | None] = SimpleQueue()
        self._thread: threading.Thread | None = None

    async def write(self, change: Change) -> _CommittedEntries:
        """Write ``change`` as ``History.write`` does, without blocking the loop. Cancelling the call does not
        stop the write.
        """
        if not self._history.is_durable:
            return self._history.write(change)
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, name="log-writer", daemon=True)
            self._thread.start()
        future: asyncio.Future[_CommittedEntries] = self._loop.create_future()
        self._write_queue.put((change, future))
        return await future

    def close(self) -> None:
        """End the thread, waiting for the write that is under way."""
        if self._thread is not None:
            self._write_queue.put(None)
            self._thread.join()

    def _run(self) -> None:
        for change, future in iter(self._write_queue.get, None):
            try:
                result: _CommittedEntries | Exception = self._history.write(change)
            except Exception as error:  # noqa: BLE001 - the caller gets it
                result = error
            self._loop.call_soon_threadsafe(_resolve_future, future, result)


def _resolve_future(future: asyncio.Future[_CommittedEntries], result: _CommittedEntries | Exception) -> None:
    """Set the result or the exception of ``future``, unless it was cancelled."""
    if future.cancelled():
        return
    if isinstance(result, Exception):
        future.set_exception(result)
    else:
        future.set_result(result)


WriteFunction = Callable[[Change], Awaitable[tuple[CommittedEntry, ...]]]
WRITE_TIMEOUT_SECONDS = 30.0
"""How long one write may take. After that the member stops, so that nobody counts on it."""


class ProtocolDriver(ABC):
    """The base class that drives a Raft or PBFT state machine with time, messages and writes to the disk.

    ``write``, if given, replaces the call of ``History.write``.
    """

    def __init__(self, history: History, write: WriteFunction | None) -> None:
        self.tail = LogTail(history)
        self.fence: Fence | None = None
        self.leadership_listeners: list[Callable[[], None]] = []
        """The functions that are called when ``fence`` has changed."""
        self._loop = asyncio.get_running_loop()
        self._history_writer = HistoryWriter(history)
        self._write_function = write or self._history_writer.write
        self._write_elapsed_seconds: float | None = None  # seconds so far, without stalls of the loop
        self._flush_needed = asyncio.Event()
        self._progress_made = asyncio.Event()
        self._tasks: dict[asyncio.Task[None], None] = {}
        self._spawn_task(self._run_ticks)
        self._spawn_task(self._run_flush_loop)

    def step_protocol[*Arguments](self, call: Callable[[*Arguments], object], *arguments: *Arguments) -> None:
        """Make one call into the protocol and schedule a flush, unless this member has stopped."""
        if self.tail.ended.is_set():
            return
        try:
            self._set_clock()
            call(*arguments)
            self._update_fence()
        except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
            self._shut_down(error)
        self._flush_needed.set()

    async def wait_until(self, condition: Callable[[], object], seconds: float) -> None:
        """Wait until ``condition()`` is true, this member stops, or ``seconds`` have passed."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not condition() and not self.tail.ended.is_set():
                    self._progress_made.clear()
                    await self._progress_made.wait()

    async def stop(self) -> None:
        """Stop this member. When this returns, nothing writes the history any more."""
        self._shut_down(None)
        await asyncio.gather(*self._tasks, return_exceptions=True)
        self._history_writer.close()

    @abstractmethod
    def _set_clock(self) -> None:
        """Tell the protocol the current time."""

    @abstractmethod
    async def _run_ticks(self) -> None:
        """Drive the protocol's timers until cancelled. An implementation must call :meth:`_check_write_timeout`."""

    @abstractmethod
    async def _flush(self) -> bool:
        """Carry out what the protocol has asked for since the last flush, and return False if there was
        nothing to do.
        """

    @abstractmethod
    def _update_fence(self) -> None:
        """Update ``fence`` according to whether this member leads now."""

    @abstractmethod
    def _fail_pending_calls(self, reason: str) -> None:
        """Answer the calls that are still waiting, because the member has stopped."""

    def _spawn_task[*Arguments](self, work: Callable[[*Arguments], Awaitable[None]], *arguments: *Arguments) -> None:
        """Run ``work`` as a background task, whose failure stops the member."""

        async def run_guarded() -> None:
            try:
                await work(*arguments)
            except Exception as error:  # noqa: BLE001 - after any error no promise can be kept
                self._shut_down(error)

        task = self._loop.create_task(run_guarded())
        self._tasks[task] = None
        task.add_done_callback(self._tasks.pop)

    async def _run_flush_loop(self) -> None:
        """Run flushes while there is something to do, and then wait for the next step."""
        while True:
            self._flush_needed.clear()
            while await self._flush():
                self._progress_made.set()
            self._progress_made.set()
            await self._flush_needed.wait()

    async def _write_change(self, change: Change) -> tuple[CommittedEntry, ...]:
        """Write ``change`` to the history, and keep track of how long that takes."""
        self._write_elapsed_seconds = 0.0
        committed = await self._write_function(change)
        self._write_elapsed_seconds = None
        return committed

    def _check_write_timeout(self, tick_seconds: float) -> None:
        """Add one tick to the duration of the current write, and raise ``Stopped`` if the disk seems stuck."""
        if self._write_elapsed_seconds is not None:
            self._write_elapsed_seconds += tick_seconds
            if self._write_elapsed_seconds > WRITE_TIMEOUT_SECONDS:
                raise Stopped(f"the disk has not answered for {WRITE_TIMEOUT_SECONDS:g} s")

    def _set_fence(self, fence: Fence | None) -> None:
        """Set ``fence``, and call the listeners if it has changed."""
        if fence != self.fence:
            self.fence = fence
            for listener in self.leadership_listeners:
                listener()

    def _shut_down(self, fault: Exception | None) -> None:
        """Stop the member: end its log, cancel its tasks, and fail the calls that are waiting."""
        if self.tail.ended.is_set():
            return
        self.tail.mark_ended(fault)
        for task in self._tasks:
            task.cancel()
        self._fail_pending_calls(f"this member stopped: {fault or 'closed'}")
        self._progress_made.set()
        self._update_fence()
