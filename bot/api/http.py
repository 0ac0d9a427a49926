"""What the endpoints for other programs share."""

import asyncio
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, TypeVar

from starlette.requests import Request
from starlette.types import Message, Receive, Scope

from bot.api.arguments import wait_of
from bot.api.connection import STREAMS
from bot.errors import Outage
from bot.messaging.group import Group
from bot.record.clients import Grant
from bot.webhooks.request_body import BodyRefused, Disconnected

Result = TypeVar("Result")

DISCARDED = 32_000_000
"""Bytes of a refused body that are read, at most."""
ADVICE = {
    401: {"www-authenticate": "Bearer"},
    429: {"retry-after": "10"},
    503: {"retry-after": "1"},
}
"""The headers that go with a status."""


@dataclass(slots=True)
class Upload:
    """A request's body, and whether more of it is to come."""

    receive: Receive
    more: bool = True

    async def __call__(self) -> Message:
        message = await self.receive()
        self.more = message.get("more_body", False)
        return message

    async def discard(self) -> None:
        """A client that still sends would get a reset instead of the refusal. The server limits the time."""
        left = DISCARDED
        while self.more and left > 0:
            left -= len((await self()).get("body", b""))


async def catch_up(group: Group, request: Request, seconds: float | None = None) -> None:
    """Call it before the token is checked, which another member may have added or revoked. Raises Refused."""
    try:
        if "authorization" in request.headers:
            await group.catch_up(seconds)
    except Outage as outage:
        raise BodyRefused(503, f"nothing was done, since {outage}") from None


async def sender(
    group: Group, request: Request, caller: Callable[[Request], Grant], seconds: float
) -> Grant:
    """Whose body is to be read. Check again after :func:`catch_up`, once the method is known. Raises Refused."""
    try:
        return caller(request)
    except BodyRefused:
        await catch_up(group, request, seconds)
        return caller(request)


@contextmanager
def may_wait(params: object, scope: Scope, deadline: asyncio.Timeout) -> Iterator[None]:
    """A call that waits for news gets that much more time, and takes no connection from webhooks."""
    if (seconds := wait_of(params)) and (when := deadline.when()) is not None:
        deadline.reschedule(when + seconds)
        scope[STREAMS] = True
    try:
        yield
    finally:
        scope.pop(STREAMS, None)


async def while_connected(receive: Receive, work: Coroutine[Any, Any, Result]) -> Result:
    """The result of ``work``. If the client disconnects first, it is cancelled and Hung is raised."""

    async def disconnected() -> None:
        while (await receive())["type"] != "http.disconnect":
            pass

    working = asyncio.create_task(work)
    watching = asyncio.create_task(disconnected())
    try:
        await asyncio.wait({working, watching}, return_when=asyncio.FIRST_COMPLETED)
        if not working.done():
            raise Disconnected
        return working.result()
    finally:
        working.cancel()
        watching.cancel()
