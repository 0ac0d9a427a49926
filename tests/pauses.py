"""uvicorn pauses 0.1 s between its ticks, and again at its end. Tests stop hundreds of servers, and shorten both."""

import asyncio
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import uvicorn.server

from bot import running
from bot.app import Timeouts
from bot.lab.demo.polling import PACE
from bot.lab.demo.timeouts import TIMEOUTS
from bot.vocabulary import Duration

FASTER = 5


def shorten_pauses_of_uvicorn() -> None:
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds / FASTER)

    vars(uvicorn.server).update(asyncio=SimpleNamespace(**vars(asyncio) | {"sleep": sleep}))


HASTE = "TEST_HASTE"
"""With this variable, the bot of a forked command polls and writes many times a second."""


def hasten_bot() -> None:
    often = Duration(200)
    polling = replace(PACE, active=often, quiet=often)
    loop = replace(TIMEOUTS.loop, roll_up_gap=often, timeouts=Timeouts().loop.timeouts)
    running.Timeouts = partial(Timeouts, github=TIMEOUTS.github, loop=loop, polling=polling)
