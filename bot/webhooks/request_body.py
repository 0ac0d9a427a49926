"""Reads the body of one HTTP request, with limits for its size and time, and for the memory of all requests together.

It never keeps more than that in memory, and never waits for a client that sends too slowly.
"""

import asyncio
from dataclasses import dataclass, field
from sys import maxsize

from starlette.types import Receive, Scope

from bot.vocabulary import Duration
from bot.webhooks.client_limits import Quota, address_of


class Refused(Exception):
    """The body was refused; ``status`` is the HTTP status that says why."""

    def __init__(self, status: int, why: str) -> None:
        super().__init__(why)
        self.status = status


class Disconnected(Exception):
    """The client disconnected before the end: there is nobody to answer."""


@dataclass(eq=False, slots=True)
class Part:
    """An unfinished body. ``size`` includes the request's header, since it is kept as long."""

    address: str
    size: int
    refused: bool = False
    time: asyncio.Timeout = field(init=False)


@dataclass(frozen=True, slots=True)
class Memory:
    """Limits how many bytes of unfinished bodies are held at once.

    When there are too many, the largest part is given up. So webhooks of ordinary size still get in while somebody
    sends many large bodies.
    """

    share: Quota
    parts: set[Part] = field(default_factory=set)

    def grow(self, part: Part, size: int) -> None:
        """Make room for ``size`` more bytes of ``part``."""
        part.size += size
        group = self.share.exceeded_by(part, self.parts)
        if group:
            largest = max(group, key=lambda one: one.size)
            self.parts.discard(largest)
            largest.refused = True
            largest.time.reschedule(0)  # ends the wait of its reader


UNBOUNDED = Memory(Quota(maxsize, maxsize))
"""For clients that are authenticated."""


async def read_body(
    scope: Scope, receive: Receive, limit: int, timeout: Duration, memory: Memory = UNBOUNDED
) -> bytes:
    """The whole body, at most ``limit`` bytes, within ``timeout`` of its first piece. Raises Refused or Disconnected.

    The server has its own time limit for the first piece.
    """
    declared = dict(scope["headers"]).get(b"content-length", b"0")
    if not declared.isdigit():
        raise Refused(400, "the content length is not a number")
    # Past twenty digits Python itself may refuse to read a number.
    if len(declared) > 20 or int(declared) > limit:
        raise Refused(413, "the body is too large")
    chunk, more = await _next(receive, limit)
    if not more:  # as with most webhooks, for which a time limit would cost more than the reading
        return chunk
    header = sum(len(name) + len(value) for name, value in scope["headers"])
    part = Part(address_of(scope.get("client"), scope.get("server")), header)
    memory.parts.add(part)
    chunks = []
    try:
        async with asyncio.timeout(timeout / 1000) as part.time:
            while more:
                chunks.append(chunk)
                memory.grow(part, len(chunk))
                limit -= len(chunk)
                chunk, more = await _next(receive, limit)
            return b"".join((*chunks, chunk))
    except TimeoutError as error:
        if part.refused:
            raise Refused(503, "too many large bodies are coming in") from error
        raise Refused(408, "the body came too slowly") from error
    finally:
        memory.parts.discard(part)


async def _next(receive: Receive, limit: int) -> tuple[bytes, bool]:
    """The next piece, and whether more follow."""
    message = await receive()
    if message["type"] == "http.disconnect":
        raise Disconnected
    chunk: bytes = message.get("body", b"")
    if len(chunk) > limit:
        raise Refused(413, "the body is too large")
    return chunk, message.get("more_body", False)
