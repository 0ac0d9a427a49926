"""Handles the signals that ask a process to stop: Ctrl-C, SIGTERM, and Ctrl-Break on Windows."""

import asyncio
import signal
import sys
from collections.abc import Callable


def add_stop_signal_handler(stop: Callable[[], object]) -> None:
    """Make the running event loop call ``stop`` for each stop signal. It must be the loop of the main thread."""
    loop = asyncio.get_running_loop()
    if sys.platform == "win32":

        def handle_signal(*_: object) -> None:
            if loop.is_closed():
                raise KeyboardInterrupt
            loop.call_soon_threadsafe(stop)

        for signal_number in (signal.SIGINT, signal.SIGTERM, signal.SIGBREAK):
            signal.signal(signal_number, handle_signal)
    else:
        for signal_number in (signal.SIGINT, signal.SIGTERM):
            loop.add_signal_handler(signal_number, stop)


def create_stop_event() -> asyncio.Event:
    """Return an event that is set when the process gets its first stop signal."""
    stop = asyncio.Event()
    add_stop_signal_handler(stop.set)
    return stop
