"""Computes the delays that double with each failure."""

MAX_DOUBLINGS = 20
"""No delay doubles more often than this, so that no count of failures makes it overflow."""


def compute_backoff[Delay: (int, float)](first: Delay, doublings: int, longest: Delay | None = None) -> Delay:
    """Return the delay ``first``, doubled ``doublings`` times, but at most ``longest``."""
    delay = first * (1 << min(doublings, MAX_DOUBLINGS))
    return delay if longest is None else min(delay, longest)
