"""Reads the clocks of this machine.

Only code that builds the production objects reads them. All other code is given the time.
"""

import time

from bot.basics.vocabulary import Instant


def wall_clock() -> Instant:
    """Return this machine's current time, in milliseconds since 1970."""
    return Instant(time.time_ns() // 1_000_000)


def monotonic_clock_ms() -> int:
    """Return the milliseconds of a monotonic clock, which nobody can set."""
    return time.monotonic_ns() // 1_000_000
