"""Reads the body of one HTTP request, with limits for its size and time, and for the memory of all requests together.

It never keeps more than that in memory, and never waits for a client that sends too slowly.
"""

import asyncio
from dataclasses import dataclass, field
from sys import maxsize

from starlette.types import Receive, Scope

from bot.basics.vocabulary import Duration
from bot.webhooks.client_limits import ClientQuota, get_client_address


class BodyRefused(Exception):
    """Raised when a request's body is refused. ``status`` is the HTTP status that says why."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status


class Disconnected(Exception):
    """Raised when the client disconnects before the end of its body, so that there is nobody to answer."""


@dataclass(eq=False, slots=True)
class PartialBody:
    """A request body that is still being received."""

    address: str
    size: int
    """The bytes received so far, including the request's header, since that is kept in memory just as long."""
    refused: bool = False
    time: asyncio.Timeout = field(init=False)
    """The timeout of the task that reads the body."""


@dataclass(frozen=True, slots=True)
class BodyMemoryLimiter:
    """Limits how many bytes of unfinished request bodies are held at once.

    When there are too many, the largest body is refused. So webhooks of ordinary size still get in while
    somebody sends many large bodies.
    """

    share: ClientQuota
    parts: set[PartialBody] = field(default_factory=set)

    def reserve_bytes(self, part: PartialBody, size: int) -> None:
        """Count ``size`` more bytes for ``part``. If that exceeds the quota, refuse the largest body among
        those over it.
        """
        part.size += size
        over_limit = self.share.find_uses_over_limit(part, self.parts)
        if over_limit:
            largest = max(over_limit, key=lambda body: body.size)
            self.parts.discard(largest)
            largest.refused = True
            largest.time.reschedule(0)  # ends the wait of its reader


UNLIMITED_MEMORY = BodyMemoryLimiter(ClientQuota(maxsize, maxsize))
"""A limiter that never refuses a body, for clients that are authenticated."""


async def read_body(
    scope: Scope, receive: Receive, limit: int, timeout: Duration, memory: BodyMemoryLimiter = UNLIMITED_MEMORY
) -> bytes:
    """Read and return the whole body, which must be at most ``limit`` bytes and end within ``timeout`` of its
    first chunk.

    The server has its own time limit for the first chunk. Raises BodyRefused or Disconnected.
    """
    content_length = dict(scope["headers"]).get(b"content-length", b"0")
    if not content_length.isdigit():
        raise BodyRefused(400, "the content length is not a number")
    # Past twenty digits Python itself may refuse to read a number.
    if len(content_length) > 20 or int(content_length) > limit:
        raise BodyRefused(413, "the body is too large")
    chunk, has_more = await _receive_chunk(receive, limit)
    if not has_more:  # as with most webhooks, for which a time limit would cost more than the reading
        return chunk
    header_size = sum(len(name) + len(value) for name, value in scope["headers"])
    part = PartialBody(get_client_address(scope.get("client"), scope.get("server")), header_size)
    memory.parts.add(part)
    chunks = []
    try:
        async with asyncio.timeout(timeout / 1000) as part.time:
            while has_more:
                chunks.append(chunk)
                memory.reserve_bytes(part, len(chunk))
                limit -= len(chunk)
                chunk, has_more = await _receive_chunk(receive, limit)
            return b"".join((*chunks, chunk))
    except TimeoutError as error:
        if part.refused:
            raise BodyRefused(503, "too many large bodies are coming in") from error
        raise BodyRefused(408, "the body came too slowly") from error
    finally:
        memory.parts.discard(part)


async def _receive_chunk(receive: Receive, limit: int) -> tuple[bytes, bool]:
    """Return the next chunk of the body, and whether more follow."""
    message = await receive()
    if message["type"] == "http.disconnect":
        raise Disconnected
    chunk: bytes = message.get("body", b"")
    if len(chunk) > limit:
        raise BodyRefused(413, "the body is too large")
    return chunk, message.get("more_body", False)
