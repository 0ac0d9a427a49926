"""Keeps the machine from going to sleep when it is idle. The screen may still turn off and lock."""

from collections.abc import Callable
from threading import Event, Thread

RELEASE_TIMEOUT_SECONDS = 5


class WakeLock:
    """The system's lock against idle sleep. The system also releases it when this process ends.

    ``on_answer`` is called in another thread after each request, with whether the system granted the lock.
    """

    def __init__(self, on_answer: Callable[[bool], None]) -> None:
        self._on_answer = on_answer
        self._thread: Thread | None = None
        self._released = Event()

    def acquire(self) -> None:
        """Request the lock, unless that was done since the last release. This does not wait for the answer."""
        if self._thread is None:
            self._released = Event()
            # wakepy may wait seconds for the desktop, and must release in the thread that acquired.
            self._thread = Thread(target=self._hold_until, args=(self._released,), daemon=True)
            self._thread.start()

    def release(self) -> None:
        if self._thread is not None:
            self._released.set()
            self._thread.join(RELEASE_TIMEOUT_SECONDS)
            self._thread = None

    def _hold_until(self, released: Event) -> None:
        from wakepy import keep  # noqa: PLC0415 most starts never need it

        with keep.running(on_fail="pass") as mode:
            self._on_answer(mode.active)
            released.wait()
