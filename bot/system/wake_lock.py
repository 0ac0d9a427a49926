"""Keeps the machine from going to sleep when it is idle. The screen may still turn off and lock."""

import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from threading import Event, Thread

from wakepy import keep

from bot.system.clock import wall_clock

if sys.platform == "win32":
    from bot.system.windows_power import keep_power_requests

RELEASE_TIMEOUT_SECONDS = 5
TICK_SECONDS = 2
MAX_TICK_SECONDS = 10
"""If a tick takes longer than this, the machine has slept in spite of the lock."""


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
            self._thread = Thread(target=self._keep_lock_until, args=(self._released,), daemon=True)
            self._thread.start()

    def release(self) -> None:
        if self._thread is not None:
            self._released.set()
            self._thread.join(RELEASE_TIMEOUT_SECONDS)
            self._thread = None

    def _keep_lock_until(self, released: Event) -> None:
        # Windows ends all requests when the user closes the lid, so they are made again after each sleep.
        while True:
            with _take_system_lock() as is_granted:
                self._on_answer(is_granted)
                _wait_for_release_or_sleep(released)
            if released.is_set():
                return


@contextmanager
def _take_system_lock() -> Iterator[bool]:
    """Hold the lock during the block, and yield whether the system granted it."""
    with ExitStack() as stack:
        mode = stack.enter_context(keep.running(on_fail="pass"))
        is_granted = bool(mode.active)
        # In spite of wakepy's lock, Modern Standby pauses programs when the screen turns off.
        if sys.platform == "win32" and mode.result.real_success:
            is_granted = stack.enter_context(keep_power_requests("ecos has a run or a merge in progress"))
        yield is_granted


def _wait_for_release_or_sleep(released: Event) -> None:
    while True:
        tick_start = wall_clock()
        if released.wait(TICK_SECONDS) or wall_clock() - tick_start > 1000 * MAX_TICK_SECONDS:
            return
