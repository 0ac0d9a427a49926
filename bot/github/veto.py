"""Asks ``Call.veto`` when token and connection are there, right before the last part of the request is sent.

githubkit passes no extensions to httpx, so the call reaches the hook in a context variable.
"""

from contextvars import ContextVar

import httpx

from bot.github.port import Call

SENDING = ContextVar[Call]("sending")


class Vetoed(Exception):
    """GitHub got no complete request."""


async def watch(request: httpx.Request) -> None:
    """A request hook of httpx."""
    veto = SENDING.get().veto
    if veto is None:
        return
    last = f"send_request_{'body' if request.content else 'headers'}.started"

    async def trace(step: str, _: object) -> None:
        if step.endswith(last) and (why := await veto()) is not None:
            raise Vetoed(why)

    request.extensions["trace"] = trace
