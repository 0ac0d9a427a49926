"""Turns Python's garbage collector off while a long log is read and folded, and makes it run rarely afterwards."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def resting_collector() -> Iterator[None]:
    """Log entries and the state contain no reference cycles; looking for some would take a fifth of the time."""
    gc.disable()
    try:
        yield
    finally:
        gc.enable()


YOUNG = 20_000
"""New objects after which the collector runs; one webhook creates fewer."""


def calm_collector() -> None:
    """Exclude all present objects from collection: scanning them each time would block the process for long."""
    gc.freeze()
    gc.set_threshold(YOUNG, 20, 20)
