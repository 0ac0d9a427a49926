"""Measures time without the machine's sleeps, through which the monotonic clock of Windows runs on."""

import threading
import time
from collections.abc import Callable

from bot.system.clock import monotonic_clock_ms

MIN_SLEEP_MS = 30_000
"""A gap of this length between two reads is a sleep."""


class AwakeClock:
    """Counts the milliseconds for which the machine was awake. It must be read every few seconds, by any thread."""

    def __init__(self, monotonic_clock: Callable[[], int]) -> None:
        self._monotonic_clock = monotonic_clock
        self._read_at = monotonic_clock()
        self._awake_ms = 0
        self._lock = threading.Lock()

    def __call__(self) -> int:
        with self._lock:
            gap_ms = self._monotonic_clock() - self._read_at
            self._read_at += gap_ms
            if gap_ms < MIN_SLEEP_MS:
                self._awake_ms += gap_ms
            return self._awake_ms


def start_awake_clock() -> AwakeClock:
    """Return a clock that a thread reads each second, until this process ends."""
    clock = AwakeClock(monotonic_clock_ms)

    def keep_reading() -> None:
        while True:
            time.sleep(1)
            clock()

    threading.Thread(target=keep_reading, name="awake-clock", daemon=True).start()
    return clock
