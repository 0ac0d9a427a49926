"""uvicorn pauses 0.1 s before it notices that it should stop, and again after. Tests stop hundreds of servers."""

import asyncio
from types import SimpleNamespace

import uvicorn.server

FASTER = 5


def shorten_pauses_of_uvicorn() -> None:
    async def sleep(seconds: float) -> None:
        await asyncio.sleep(seconds / FASTER)

    vars(uvicorn.server).update(asyncio=SimpleNamespace(**vars(asyncio) | {"sleep": sleep}))
