"""Measures time without the machine's sleeps, through which the monotonic clock of Windows runs on."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

from bot.system.clock import monotonic_clock_ms

MIN_SLEEP_MS = 30_000
"""A gap of this length between two reads is a sleep."""


class AwakeClock:
    """Counts the milliseconds for which the machine was awake. It must be read every few seconds."""

    def __init__(self, monotonic_clock: Callable[[], int]) -> None:
        self._monotonic_clock = monotonic_clock
        self._read_at = monotonic_clock()
        self._awake_ms = 0

    def __call__(self) -> int:
        gap_ms = self._monotonic_clock() - self._read_at
        self._read_at += gap_ms
        if gap_ms < MIN_SLEEP_MS:
            self._awake_ms += gap_ms
        return self._awake_ms


@asynccontextmanager
async def run_awake_clock() -> AsyncIterator[AwakeClock]:
    """Yield a clock that is read each second, until the block ends."""
    clock = AwakeClock(monotonic_clock_ms)

    async def keep_reading() -> None:
        while True:
            await asyncio.sleep(1)
            clock()

    reader = asyncio.create_task(keep_reading())
    try:
        yield clock
    finally:
        reader.cancel()
