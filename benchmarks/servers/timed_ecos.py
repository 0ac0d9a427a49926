"""The command line of ecos for benchmarks: ``python -m benchmarks.servers.timed_ecos CLOCK COMMAND …``.

CLOCK is the file of a ``SkippingClock``. With ``unpaced`` in its place, time is real, and no call waits for a limit.
"""

import asyncio
import sys
import time
from pathlib import Path
from unittest.mock import patch

from benchmarks.harness.skipping_clock import SkippingClock, SkippingSelector
from bot.__main__ import main

UNPACED = "unpaced"


def adjust_time(clock_file: str, *, runs_bot: bool) -> None:
    if clock_file == UNPACED:
        if runs_bot:
            patch("bot.github.pacer.Pacer.find_send_time", lambda _pacer, _call, now, **_: now).start()
        return
    clock = SkippingClock(Path(clock_file))
    patch("time.time_ns", clock.read_wall_ns).start()
    if runs_bot:
        patch("time.monotonic_ns", clock.read_monotonic_ns).start()
        patch("time.monotonic", lambda: time.monotonic_ns() / 1e9).start()
        patch("asyncio.events.new_event_loop", lambda: asyncio.SelectorEventLoop(SkippingSelector(clock))).start()
        patch("bot.cli.agents.runner_parts.MAX_IDLE_PROCESSES", 0).start()  # No time is skipped beside a child.


if __name__ == "__main__":
    clock_file = sys.argv.pop(1)
    adjust_time(clock_file, runs_bot=sys.argv[1] in ("up", "serve"))
    sys.exit(main())
