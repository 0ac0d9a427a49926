"""Limits that uvicorn does not have: for the number of connections, the size of a header, and slow clients.

``limit_concurrency`` of uvicorn refuses every new request once there are too many connections, so a client that holds
them would shut out all others. Here the connection that has waited longest for its client is closed instead.

ASGI shows neither a connection nor an unfinished header. So these classes extend uvicorn's protocols and read their
state, and ``pyproject.toml`` pins uvicorn.
"""

import asyncio
from collections.abc import Callable
from http import HTTPStatus
from time import monotonic
from typing import Any

from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol
from uvicorn.protocols.utils import ClientDisconnected
from uvicorn.protocols.websockets.websockets_sansio_impl import WebSocketsSansIOProtocol
from uvicorn.server import ServerState

from bot.frozen import dataclass
from bot.system.files import get_open_file_limit
from bot.webhooks.client_limits import RETRY_AFTER_SECONDS, Quota, get_client_address

STREAMS = "ecos.streams"
"""In the scope of a stream or a waiting call. These have their own limits, and take no room from webhooks."""


@dataclass(frozen=True, slots=True)
class Limits:
    """``timeout``: seconds to wait for a client, which GitHub itself does for 10. ``header``: bytes."""

    connections: Quota
    timeout: float = 20.0
    header: int = 32 * 1024


def usual_limits() -> Limits:
    """At most half of the files that the process may open: the ledger, crews and calls to GitHub need some, too."""
    return Limits(Quota(in_all=min(512, get_open_file_limit() // 2), by_address=64))


class Connection(HttpToolsProtocol):
    """One connection, which knows since when it has waited for its client."""

    server_state: "Connections"
    size = 1

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        super().connection_made(transport)
        self.address = get_client_address(self.client, self.server)
        self.since = monotonic()  # the loop's own clock gives the same time to several connections
        self.request = self.cycle
        self.header = 0
        self.server_state.make_room(self)

    def data_received(self, data: bytes) -> None:
        super().data_received(data)
        cycle = self.cycle
        if cycle and cycle.scope is self.scope and (cycle.body or not cycle.more_body):
            self.header = 0
            return
        # A header, or the trailer of a chunked body: httptools keeps it however long it is.
        self.header += len(data)
        if self.header > self.server_state.limits.header and not self.transport.is_closing():
            self.refuse("header-too-large", 431, "the header is too large")

    def send_400_response(self, msg: str) -> None:
        self.server_state.count("invalid")
        super().send_400_response(msg)

    @property
    def waits(self) -> bool:
        """Whether the client has to act: to send a request, or the rest of one, or to read the answer."""
        cycle = self.cycle
        return cycle is None or cycle.response_complete or cycle.more_body or self.flow.write_paused

    def refuse(self, reason: str, status: int, why: str) -> None:
        """Close the connection, and say why unless an answer is already under way."""
        self.server_state.count(reason)
        if self.cycle is None or self.cycle.response_complete or not self.cycle.response_started:
            self.transport.write(_answer(HTTPStatus(status), why))
        self.transport.close()


class Connections(ServerState):
    """All connections of one server. ``count`` is called with the reason of each refusal."""

    def __init__(self, limits: Limits, count: Callable[[str], None]) -> None:
        super().__init__()
        self.limits = limits
        self.count = count

    def _of_http(self) -> list[Connection]:
        """WebSockets have limits of their own."""
        return [one for one in self.connections if isinstance(one, Connection)]

    def make_room(self, new: Connection) -> None:
        """Close the connection that has waited longest, if ``new`` is one too many."""
        counted = [one for one in self._of_http() if not (one.cycle and STREAMS in one.cycle.scope)]
        group = self.limits.connections.find_uses_over_limit(new, counted)
        waiting = [one for one in group if one.waits and not one.transport.is_closing()]
        if waiting:
            longest = min(waiting, key=lambda one: one.since)
            longest.refuse("too-many", 503, "there are too many connections")

    def close_slow(self) -> None:
        """Close the connections that have waited too long. To be called often."""
        now = monotonic()
        for one in self._of_http():
            if not one.waits or one.request is not one.cycle:
                one.since = now
                one.request = one.cycle
            elif now - one.since <= self.limits.timeout:
                continue
            elif one.transport.is_closing():
                one.transport.abort()  # the client does not read what is left to send
            else:
                one.refuse("too-slow", 408, "the request took too long")


def _answer(status: HTTPStatus, why: str) -> bytes:
    body = f"{why}\n"
    later = (
        f"retry-after: {RETRY_AFTER_SECONDS}\r\n"
        if status == HTTPStatus.SERVICE_UNAVAILABLE
        else ""
    )
    return (
        f"HTTP/1.1 {status.value} {status.phrase}\r\ncontent-type: text/plain; charset=utf-8\r\n"
        f"content-length: {len(body)}\r\n{later}connection: close\r\n\r\n{body}"
    ).encode()


class WebSocketConnection(WebSocketsSansIOProtocol):
    """uvicorn's WebSocket connection, with corrections for one that is closing."""

    async def send(self, message: Any) -> None:
        """Uvicorn would log an error after each refused handshake, and for a message after it closed by itself."""
        if self.close_sent:
            raise ClientDisconnected
        await super().send(message)
        self.handshake_complete |= self.close_sent

    def shutdown(self) -> None:
        """Uvicorn would raise if the client has just closed."""
        self.close_sent |= self.transport.is_closing()
        super().shutdown()
