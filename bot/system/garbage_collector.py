"""Turns Python's garbage collector off while a long log is read and folded, and makes it run rarely afterwards."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def pause_garbage_collector() -> Iterator[None]:
    """Turn the garbage collector off inside the block, in which a long log is read and folded.

    Log entries and the state contain no reference cycles, and looking for some would take a fifth of the
    time.
    """
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


YOUNG_GENERATION_THRESHOLD = 20_000
"""The number of new objects after which the garbage collector runs. One webhook creates fewer."""


def freeze_and_tune_collector() -> None:
    """Exclude all existing objects from garbage collection, and make the collector run rarely.

    Scanning those objects each time would block the process for a long time.
    """
    gc.freeze()
    gc.set_threshold(YOUNG_GENERATION_THRESHOLD, 20, 20)
