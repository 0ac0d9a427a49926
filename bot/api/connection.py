"""Adds limits that uvicorn does not have: for the number of connections, the size of a header, and slow clients.

``limit_concurrency`` of uvicorn refuses every new request once there are too many connections, so a client
that holds them would shut out all others. Here the connection that has waited longest for its client is
closed instead.

ASGI shows neither a connection nor an unfinished header. So these classes extend uvicorn's protocols and read
their state, and ``pyproject.toml`` pins uvicorn.
"""

import asyncio
from collections.abc import Callable
from http import HTTPStatus
from time import monotonic

from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol
from uvicorn.server import ServerState

from bot.basics.record import Record
from bot.system.files import get_open_file_limit
from bot.webhooks.client_limits import RETRY_AFTER_SECONDS, ClientQuota, get_client_address

STREAMING_SCOPE_KEY = "ecos.streams"
"""The key that marks the ASGI scope of a stream or a waiting call.

These have their own limits, and do not use up the connections that webhooks need.
"""


class ConnectionLimits(Record):
    """The limits for the HTTP connections of one server."""

    connections: ClientQuota
    timeout: float = 20.0
    """The seconds to wait for a client. GitHub itself waits for 10 seconds."""
    header: int = 32 * 1024
    """The most bytes of a request's header."""


def build_default_limits() -> ConnectionLimits:
    """Return the default limits, which allow connections to use at most half of the files that the process may open.

    The ledger, crews and calls to GitHub need some files, too.
    """
    return ConnectionLimits(ClientQuota(in_all=min(512, get_open_file_limit() // 2), by_address=64))


class LimitedConnection(HttpToolsProtocol):
    """One HTTP connection, which limits the size of headers and knows since when it has waited for its client."""

    server_state: ConnectionTracker
    size = 1

    def connection_made(self, transport: asyncio.Transport) -> None:  # type: ignore[override]
        super().connection_made(transport)
        self.address = get_client_address(self.client, self.server)
        self.waiting_since = monotonic()  # the loop's own clock gives the same time to several connections
        self.timed_request = self.cycle
        self.header_bytes = 0
        self.server_state.make_room(self)

    def data_received(self, data: bytes | memoryview) -> None:
        super().data_received(data)
        cycle = self.cycle
        if cycle and cycle.scope is self.scope and (cycle.body or not cycle.more_body):
            self.header_bytes = 0
            return
        # A header, or the trailer of a chunked body: httptools keeps it however long it is.
        self.header_bytes += len(data)
        if self.header_bytes > self.server_state.limits.header and not self.transport.is_closing():
            self.refuse("header-too-large", 431, "the header is too large")

    def send_400_response(self, msg: str) -> None:
        self.server_state.count_refusal("invalid")
        super().send_400_response(msg)

    @property
    def is_waiting_for_client(self) -> bool:
        """Whether the client has to act: to send a request, or the rest of one, or to read the answer."""
        cycle = self.cycle
        return cycle is None or cycle.response_complete or cycle.more_body or self.flow.write_paused

    @property
    def _is_idle(self) -> bool:
        """Whether the client has not begun a request, and waits for no answer."""
        cycle = self.cycle
        return not self.header_bytes and (cycle is None or (cycle.response_complete and not cycle.more_body))

    def refuse(self, reason: str, status: int, explanation: str) -> None:
        """Close the connection, and say why unless an answer is already under way."""
        if not (reason == "too-slow" and self._is_idle):  # Browsers open spare connections, and may never use them.
            self.server_state.count_refusal(reason)
        if self.cycle is None or self.cycle.response_complete or not self.cycle.response_started:
            self.transport.write(_build_raw_response(HTTPStatus(status), explanation))
        self.transport.close()


class ConnectionTracker(ServerState):
    """Tracks all connections of one server, and closes those that exceed its limits."""

    def __init__(self, limits: ConnectionLimits, count_refusal: Callable[[str], None]) -> None:
        super().__init__()
        self.limits = limits
        self.count_refusal = count_refusal
        """Is called with the reason of each refusal."""

    def _list_http_connections(self) -> list[LimitedConnection]:
        """List the HTTP connections, without the WebSockets, which have limits of their own."""
        return [connection for connection in self.connections if isinstance(connection, LimitedConnection)]

    def make_room(self, new: LimitedConnection) -> None:
        """Close the connection that has waited longest, if ``new`` is one too many."""
        counted = [
            connection
            for connection in self._list_http_connections()
            if not (connection.cycle and STREAMING_SCOPE_KEY in connection.cycle.scope)
        ]
        group = self.limits.connections.find_uses_over_limit(new, counted)
        waiting = [
            connection
            for connection in group
            if connection.is_waiting_for_client and not connection.transport.is_closing()
        ]
        if waiting:
            longest = min(waiting, key=lambda connection: connection.waiting_since)
            longest.refuse("too-many", 503, "there are too many connections")

    def close_slow_connections(self) -> None:
        """Close the connections that have waited too long. To be called often."""
        now = monotonic()
        for connection in self._list_http_connections():
            if not connection.is_waiting_for_client or connection.timed_request is not connection.cycle:
                connection.waiting_since = now
                connection.timed_request = connection.cycle
            elif now - connection.waiting_since <= self.limits.timeout:
                continue
            elif connection.transport.is_closing():
                connection.transport.abort()  # the client does not read what is left to send
            else:
                connection.refuse("too-slow", 408, "the request took too long")


def _build_raw_response(status: HTTPStatus, explanation: str) -> bytes:
    body = f"{explanation}\n"
    retry_header = f"retry-after: {RETRY_AFTER_SECONDS}\r\n" if status == HTTPStatus.SERVICE_UNAVAILABLE else ""
    return (
        f"HTTP/1.1 {status.value} {status.phrase}\r\ncontent-type: text/plain; charset=utf-8\r\n"
        f"content-length: {len(body)}\r\n{retry_header}connection: close\r\n\r\n{body}"
    ).encode()
