"""Locks on the state keys that uncommitted decisions and receipts will change.

A decision that reads a locked key waits, since it would be superseded. A release wakes only the first waiter, which may
take the lock again, so many waiters cost no more than one. The fold checks that nothing changed, so a missing lock
costs a retry, but never correctness.
"""

from collections import deque
from collections.abc import Collection, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext

from bot.orchestrator.runtime.scheduler import Scheduler, WakeSignal

_NO_LOCK = nullcontext()


class StateKeyLocks:
    """Locks the state keys that entries will change while those entries are being committed.

    If several entries write one key, the last one holds its lock, since the log keeps their order.
    """

    def __init__(self, scheduler: Scheduler) -> None:
        self._scheduler = scheduler
        self._holder_by_key: dict[str, object] = {}
        self._waiters_by_key: dict[str, deque[WakeSignal]] = {}
        self._released_keys: deque[str] = deque()

    async def wait_until_free(self, keys: frozenset[str]) -> None:
        """Wait until none of ``keys`` is locked. The caller can rely on that until it next awaits."""
        while (key := self._find_locked_key(keys)) is not None:
            signal = WakeSignal(self._scheduler)
            self._waiters_by_key.setdefault(key, deque()).append(signal)
            await signal.wait()

    def lock_keys(self, keys: Collection[str]) -> AbstractContextManager[None]:
        """Return a context manager that locks ``keys`` while an entry that changes them is being committed."""
        return self._lock_and_release(keys) if keys else _NO_LOCK

    @contextmanager
    def _lock_and_release(self, keys: Collection[str]) -> Iterator[None]:
        sorted_keys = sorted(keys)  # The order of a set differs between processes.
        holder = object()
        self._holder_by_key.update(dict.fromkeys(sorted_keys, holder))
        try:
            yield
        finally:
            for key in sorted_keys:
                if self._holder_by_key.get(key) is holder:
                    del self._holder_by_key[key]
                    if key in self._waiters_by_key:
                        self._released_keys.append(key)
            self._wake_next_waiter()

    def _find_locked_key(self, keys: frozenset[str]) -> str | None:
        if self._holder_by_key.keys().isdisjoint(keys):
            return None
        return min(key for key in keys if key in self._holder_by_key)

    def _wake_next_waiter(self) -> None:
        """Wake the first waiter of a released key. Once it has run, wake the next waiter, unless the first
        took the lock.
        """
        while self._released_keys:
            key = self._released_keys[0]
            waiters = self._waiters_by_key.get(key)
            if waiters and key not in self._holder_by_key:
                waiters.popleft().set()
                self._scheduler.call_soon(self._wake_next_waiter)
                return
            if not waiters:
                self._waiters_by_key.pop(key, None)
            self._released_keys.popleft()  # If the key was locked again, that release wakes the rest.
