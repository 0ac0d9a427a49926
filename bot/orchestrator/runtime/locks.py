"""Locks on the state keys that uncommitted decisions and receipts will change.

A decision that reads a locked key waits, since it would be superseded. A release wakes only the first waiter, which may
take the lock again, so many waiters cost no more than one. The fold checks that nothing changed, so a missing lock
costs a retry, but never correctness.
"""

from collections import deque
from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext

from bot.orchestrator.runtime.scheduler import Scheduler, Signal

_NONE = nullcontext()


class Locks:
    """If several entries write one key, the last one counts: the log keeps their order."""

    def __init__(self, scheduler: Scheduler) -> None:
        self._scheduler = scheduler
        self._writer: dict[str, object] = {}
        self._behind: dict[str, deque[Signal]] = {}
        self._free: deque[str] = deque()

    async def free(self, keys: frozenset[str]) -> None:
        """Wait until none of ``keys`` is locked. The caller can rely on that until it next awaits."""
        while (key := self._taken(keys)) is not None:
            signal = Signal(self._scheduler)
            self._behind.setdefault(key, deque()).append(signal)
            await signal.wait()

    def held(self, keys: Collection[str]) -> AbstractContextManager[None]:
        """Lock ``keys`` while an entry that changes them is being committed."""
        return self._held(keys) if keys else _NONE

    @contextmanager
    def _held(self, keys: Collection[str]) -> Iterator[None]:
        mine = sorted(keys)  # The order of a set differs between processes.
        writer = object()
        self._writer.update(dict.fromkeys(mine, writer))
        try:
            yield
        finally:
            for key in mine:
                if self._writer.get(key) is writer:
                    del self._writer[key]
                    if key in self._behind:
                        self._free.append(key)
            self._wake()

    def _taken(self, keys: frozenset[str]) -> str | None:
        if self._writer.keys().isdisjoint(keys):
            return None
        return min(key for key in keys if key in self._writer)

    def _wake(self) -> None:
        """Wake the first waiter of a free key. Once it has run, wake the next, unless it took the lock."""
        while self._free:
            key = self._free[0]
            behind = self._behind.get(key)
            if behind and key not in self._writer:
                behind.popleft().set()
                self._scheduler.soon(self._wake)
                return
            if not behind:
                self._behind.pop(key, None)
            self._free.popleft()  # If the key was locked again, that release wakes the rest.
