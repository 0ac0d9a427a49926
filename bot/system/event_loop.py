"""The event loop of the commands that serve: uvloop, with a workaround for httpx."""

import asyncio
from typing import Any

import uvloop
from httpcore._backends.anyio import AnyIOStream

_extra_info = AnyIOStream.get_extra_info


def new_event_loop() -> asyncio.AbstractEventLoop:
    """Also changes httpcore for the whole process, since httpx has no option for it."""
    AnyIOStream.get_extra_info = _extra_info_or_none  # type: ignore[method-assign]
    return uvloop.new_event_loop()


def _extra_info_or_none(self: AnyIOStream, info: str) -> Any:
    """After a reset by the peer, uvloop has no socket, and anyio 4.16 raises AttributeError when asked about it.

    With None instead, httpx raises its usual ``TransportError``.
    Remove this when ``tests/system/test_event_loop.py`` passes
    without it.
    """
    try:
        return _extra_info(self, info)
    except AttributeError as error:
        if error.obj is None and error.name == "getpeername":
            return None
        raise
