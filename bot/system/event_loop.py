"""Provides the event loop of the commands that serve: uvloop, patched in one point to behave like asyncio's loop.

After a reset by the peer, a transport of asyncio has a closed socket, but one of uvloop has ``None``. anyio
4.16, which httpx2 connects with, raises AttributeError for that. Use plain uvloop when
``tests/system/test_event_loop.py`` passes with it. Windows has no uvloop, and gets the loop of asyncio.
"""

import asyncio
import socket
import sys
from typing import Any

if sys.platform == "win32":
    from bot.system.windows import Loop
else:
    import uvloop

    class Loop(uvloop.Loop):
        """A uvloop event loop that gives anyio transports that always have a socket."""

        async def create_connection(self, *arguments: Any, **options: Any) -> Any:
            transport, protocol = await super().create_connection(*arguments, **options)
            is_for_anyio = type(protocol).__module__.startswith("anyio.")
            return _TransportWithSocket(transport) if is_for_anyio else transport, protocol


def new_event_loop() -> asyncio.AbstractEventLoop:
    return Loop()


class _TransportWithSocket:
    """Wraps a transport so that it reports a closed socket, and not ``None``, after its connection is gone."""

    def __init__(self, transport: Any) -> None:
        self._transport = transport

    def __getattr__(self, name: str) -> Any:
        return getattr(self._transport, name)

    def get_extra_info(self, name: str, default: Any = None) -> Any:
        info = self._transport.get_extra_info(name, default)
        if name == "socket" and info is None:
            info = socket.socket()
            info.close()
        return info
