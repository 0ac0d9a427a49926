"""HTTP helpers that the endpoints for other programs share."""

import asyncio
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from typing import Any

from msgspec import Struct
from starlette.requests import Request
from starlette.types import Message, Receive, Scope

from bot.api.arguments import get_wait_seconds
from bot.api.connection import STREAMING_SCOPE_KEY
from bot.basics.errors import Outage
from bot.messaging.group import ReplicaGroup
from bot.record.clients import ApiTokenGrant
from bot.webhooks.request_body import BodyRefused, Disconnected

MAX_DISCARDED_BYTES = 32_000_000
"""The most bytes of a refused body that are read and thrown away."""
HEADERS_BY_STATUS = {401: {"www-authenticate": "Bearer"}, 429: {"retry-after": "10"}, 503: {"retry-after": "1"}}
"""The headers that go with a status."""


class RequestBody(Struct):
    """Wraps ASGI's ``receive``, and remembers whether more of the request's body is to come."""

    receive: Receive
    more: bool = True

    async def __call__(self) -> Message:
        message = await self.receive()
        self.more = message.get("more_body", False)
        return message

    async def discard(self) -> None:
        """Read the rest of the body and throw it away, so that the client can receive a refusal.

        A client that still sends would otherwise get a connection reset instead. The server limits the time
        that this takes.
        """
        bytes_left = MAX_DISCARDED_BYTES
        while self.more and bytes_left > 0:
            bytes_left -= len((await self()).get("body", b""))


async def catch_up_with_group(group: ReplicaGroup, request: Request, seconds: float | None = None) -> None:
    """Wait until this member has caught up with its group, if the request carries a token. Raises Refused.

    Call it before the token is checked, since another member may have added or revoked the token.
    """
    try:
        if "authorization" in request.headers:
            await group.catch_up(seconds)
    except Outage as outage:
        raise BodyRefused(503, f"nothing was done, since {outage}") from None


async def authenticate_sender(
    group: ReplicaGroup, request: Request, authenticate: Callable[[Request], ApiTokenGrant], seconds: float
) -> ApiTokenGrant:
    """Return the grant of ``request`` before its body is read. If it is refused, catch up with the group and
    try once more.

    Check the token again after :func:`catch_up_with_group`, once the method is known. Raises Refused.
    """
    try:
        return authenticate(request)
    except BodyRefused:
        await catch_up_with_group(group, request, seconds)
        return authenticate(request)


@contextmanager
def extend_deadline_for_wait(params: object, scope: Scope, deadline: asyncio.Timeout) -> Iterator[None]:
    """Extend ``deadline`` by the time for which the call may wait for news.

    Within the context, such a call does not use up a connection that webhooks need.
    """
    if (seconds := get_wait_seconds(params)) and (when := deadline.when()) is not None:
        deadline.reschedule(when + seconds)
        scope[STREAMING_SCOPE_KEY] = True
    try:
        yield
    finally:
        scope.pop(STREAMING_SCOPE_KEY, None)


async def run_while_connected[Result](receive: Receive, work: Coroutine[Any, Any, Result]) -> Result:
    """Return the result of ``work``. If the client disconnects first, cancel the work and raise Disconnected."""

    async def wait_for_disconnect() -> None:
        while (await receive())["type"] != "http.disconnect":
            pass

    work_task = asyncio.create_task(work)
    disconnect_task = asyncio.create_task(wait_for_disconnect())
    try:
        await asyncio.wait({work_task, disconnect_task}, return_when=asyncio.FIRST_COMPLETED)
        if not work_task.done():
            raise Disconnected
        return work_task.result()
    finally:
        work_task.cancel()
        disconnect_task.cancel()
