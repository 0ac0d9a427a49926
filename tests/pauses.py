"""uvicorn pauses 0.1 s between its ticks, and again at its end. Tests stop hundreds of servers, and shorten both."""

import asyncio
from types import SimpleNamespace

import uvicorn.server

FASTER = 5


def shorten_pauses_of_uvicorn() -> None:
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds / FASTER)

    vars(uvicorn.server).update(asyncio=SimpleNamespace(**vars(asyncio) | {"sleep": sleep}))
