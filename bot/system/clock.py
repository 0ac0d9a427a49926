"""The clock of this machine. Only code that builds the production objects reads it; others are given the time."""

import time

from bot.vocabulary import Instant


def wall_clock() -> Instant:
    return Instant(time.time_ns() // 1_000_000)


def steady_clock() -> int:
    """Milliseconds of a clock that nobody can set."""
    return time.monotonic_ns() // 1_000_000
