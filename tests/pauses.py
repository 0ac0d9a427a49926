"""Shortens the pauses of uvicorn and of the bot, so that tests run faster.

uvicorn sleeps 0.1 s between its ticks, and again at shutdown. Tests stop hundreds of servers, so they shorten
both pauses.
"""

import asyncio
import time
from collections.abc import Callable
from copy import replace
from functools import partial
from types import SimpleNamespace

import uvicorn.server

from bot.app import lifecycle
from bot.app.adapters import ReplicaTimeouts
from bot.basics.vocabulary import Duration
from bot.cli.client import awake
from bot.features.pulls.merging.guards import check_guard
from bot.features.pulls.merging.workers import worker
from bot.lab.demo.polling import PACE
from bot.lab.demo.timeouts import TIMEOUTS

UVICORN_SPEEDUP_FACTOR = 5


def shorten_pauses_of_uvicorn() -> None:
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds / UVICORN_SPEEDUP_FACTOR)

    vars(uvicorn.server).update(asyncio=SimpleNamespace(**vars(asyncio) | {"sleep": sleep}))


HASTE = "TEST_HASTE"
"""The environment variable that makes the bot of a forked command poll and write many times a second."""
CLOCK_SHIFT = "TEST_CLOCK_SHIFT_MS"
"""The environment variable that moves the wall clock of a forked command."""


def build_shifted_clock(shift_ms: int) -> Callable[[], int]:
    """Return a replacement for ``time.time_ns`` that is ``shift_ms`` ahead."""
    read_clock = time.time_ns
    return lambda: read_clock() + shift_ms * 1_000_000


def shorten_bot_intervals() -> None:
    """Make the bots of this process poll GitHub and update roll-ups at intervals of 200 ms.

    A merge waits only that long for checks to appear.
    """
    often = Duration(200)
    for module in (check_guard, worker):
        module.CHECKS_GRACE_PERIOD = often
    awake.POLL_INTERVAL_SECONDS = 0.5
    polling = replace(PACE, active=often, quiet=often)
    loop = replace(TIMEOUTS.loop, roll_up_gap=often, timeouts=ReplicaTimeouts().loop.timeouts)
    lifecycle.ReplicaTimeouts = partial(ReplicaTimeouts, github=TIMEOUTS.github, loop=loop, polling=polling)
