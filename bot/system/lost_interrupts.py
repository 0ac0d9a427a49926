"""Repeats a Ctrl-C that Python has dropped. Every command imports this module, so it imports little.

Python raises KeyboardInterrupt wherever the main thread is. In a finalizer or the callback of a weak reference, it
only prints that exception, and a command that was starting would then run on.
"""

import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager

_REPEAT_DELAY_SECONDS = 0.2
"""The time for the main thread to leave the hook, in which the exception would be dropped again."""


@contextmanager
def repeat_lost_interrupts() -> Iterator[None]:
    """Send each Ctrl-C again that is dropped while the block runs."""
    earlier_hook = sys.unraisablehook

    def handle_dropped_exception(dropped: sys.UnraisableHookArgs) -> None:
        if dropped.exc_type is KeyboardInterrupt:
            timer = threading.Timer(_REPEAT_DELAY_SECONDS, _interrupt_main_thread)
            timer.daemon = True
            timer.start()
        else:
            earlier_hook(dropped)

    sys.unraisablehook = handle_dropped_exception
    try:
        yield
    finally:
        sys.unraisablehook = earlier_hook


def _interrupt_main_thread() -> None:
    if sys.platform == "win32":
        signal.raise_signal(signal.SIGINT)
    else:  # Only a signal for that very thread ends a system call in which it waits.
        signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)
