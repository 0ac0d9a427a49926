"""Wakes all coroutines that wait for something to change."""

import asyncio


class Notifier:
    """Wakes all waiting coroutines at each notification, and counts the notifications so that none is missed.

    Read ``notification_count`` before looking for changes, and pass that value to :meth:`wait`.
    """

    def __init__(self) -> None:
        self.notification_count = 0
        self._waiters: dict[asyncio.Future[None], None] = {}

    def notify_all(self) -> None:
        self.notification_count += 1
        for future in self._waiters:
            _wake_waiter(future)
        self._waiters.clear()

    async def wait(self, seen_count: int, seconds: float | None = None) -> None:
        """Wait until ``notification_count`` differs from ``seen_count``, or until ``seconds`` have passed."""
        if self.notification_count != seen_count:
            return
        loop = asyncio.get_running_loop()
        future = loop.create_future()
        timer = None if seconds is None else loop.call_later(seconds, _wake_waiter, future)
        self._waiters[future] = None
        try:
            await future
        finally:
            self._waiters.pop(future, None)
            if timer is not None:
                timer.cancel()


def _wake_waiter(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)
