"""Writes a history for an event loop: in a thread if it is durable, else at once.

It has a queue of its own, since an executor's locks and second future add to the time of each write.
"""

import asyncio
import threading
from queue import SimpleQueue

from bot.log.history import Change, History
from bot.record.entry import Committed

_Run = tuple[Committed, ...]


class Scribe:
    def __init__(self, history: History) -> None:
        self._history = history
        self._loop = asyncio.get_running_loop()
        self._asked: SimpleQueue[tuple[Change, asyncio.Future[_Run]] | None] = SimpleQueue()
        self._thread: threading.Thread | None = None

    async def write(self, change: Change) -> _Run:
        """See ``History.write``. Cancelling the call does not stop the write."""
        if not self._history.durable:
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
