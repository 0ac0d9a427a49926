"""The signals that ask a process to stop: Ctrl-C, SIGTERM, and Ctrl-Break on Windows."""

import asyncio
import signal
import sys
from collections.abc import Callable


def on_stop_signal(stop: Callable[[], object]) -> None:
    """The running loop calls ``stop`` for each of them. It must be the loop of the main thread."""
    loop = asyncio.get_running_loop()
    if sys.platform == "win32":

        def handle(*_: object) -> None:
            if loop.is_closed():
                raise KeyboardInterrupt
            loop.call_soon_threadsafe(stop)

        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGBREAK):
            signal.signal(number, handle)
    else:
        for number in (signal.SIGINT, signal.SIGTERM):
            loop.add_signal_handler(number, stop)


def stop_event() -> asyncio.Event:
    """An event that the first of them sets."""
    stop = asyncio.Event()
    on_stop_signal(stop.set)
    return stop
