"""Serves every ASGI application of the benchmarks in the same way as ``ecos serve``, and prints ``ready``."""

import asyncio
import signal
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager

import uvloop
from starlette.types import ASGIApp

from bot.api.server import HttpServer, open_listening_socket
from bot.system.garbage_collector import freeze_and_tune_collector


def serve(making: Callable[[], AbstractAsyncContextManager[ASGIApp]], port: int) -> None:
    """Serve the application of ``making`` until SIGTERM."""
    with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
        runner.run(_serve(making, port))


def plain(app: ASGIApp) -> Callable[[], AbstractAsyncContextManager[ASGIApp]]:
    @asynccontextmanager
    async def making() -> AsyncIterator[ASGIApp]:
        yield app

    return making


async def until_told() -> None:
    """Print ``ready``, then wait for SIGTERM."""
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    freeze_and_tune_collector()
    print("ready", flush=True)
    await stop.wait()


async def _serve(making: Callable[[], AbstractAsyncContextManager[ASGIApp]], port: int) -> None:
    with open_listening_socket("127.0.0.1", port) as listening:
        async with making() as app:
            server = HttpServer(app)
            serving = asyncio.create_task(server.serve(sockets=[listening]))
            await until_told()
            server.should_exit = True
            await serving
