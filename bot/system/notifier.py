"""Wakes all coroutines that wait for news."""

import asyncio


class Notifier:
    """``rung`` counts the news. Read it before looking for any, and pass it to :meth:`wait`, so that none is missed."""

    def __init__(self) -> None:
        self.rung = 0
        self._waiting: dict[asyncio.Future[None], None] = {}

    def ring(self) -> None:
        self.rung += 1
        for future in self._waiting:
            _wake(future)
        self._waiting.clear()

    async def wait(self, seen: int, seconds: float | None = None) -> None:
        """Return when ``rung`` is not ``seen`` any more, or after ``seconds``."""
        if self.rung != seen:
            return
        loop = asyncio.get_running_loop()
        future = loop.create_future()
        timer = None if seconds is None else loop.call_later(seconds, _wake, future)
        self._waiting[future] = None
        try:
            await future
        finally:
            self._waiting.pop(future, None)
            if timer is not None:
                timer.cancel()


def _wake(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)
