"""Opens the listening socket, and runs an HTTP server that leaves signals to the code that runs the replica."""

import asyncio
import errno
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, cast

import uvicorn
from starlette.types import ASGIApp

from bot.api.connection import (
    ConnectionLimits,
    ConnectionTracker,
    LimitedConnection,
    build_default_limits,
)
from bot.api.websocket_connection import WebSocketConnection
from bot.basics.errors import Misconfigured

LISTEN_BACKLOG = 2_048
"""The number of connections that may wait while the bot starts."""
MAX_WEBSOCKET_MESSAGE_BYTES = 16_000_000
"""The largest WebSocket message that the server accepts."""
SHUTDOWN_GRACE_SECONDS = 1
"""How long running requests may continue at shutdown. GitHub marks deliveries that are cut off as failed."""


def open_listening_socket(host: str, port: int, setting_names: str = "ECOS_HOST, ECOS_PORT") -> socket.socket:
    """Open a socket that accepts connections from now on.

    Raises Misconfigured, which names ``setting_names``, if the machine refuses the address.
    """
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        listening_socket = socket.create_server((host, port), family=family, backlog=LISTEN_BACKLOG)
    except OSError as error:
        reason = error.strerror or str(error)
        if error.errno == errno.EADDRINUSE:
            reason = (
                f"Address already in use: set {setting_names.rsplit(maxsplit=1)[-1]} to another port, or to 0 for any"
            )
        raise Misconfigured(f"{setting_names}: cannot listen on {host} port {port}: {reason}") from None
    # Connections inherit this. Without it, asyncio's own loop holds the body of each answer back for 40 ms.
    listening_socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return listening_socket


def get_socket_url(listening_socket: socket.socket) -> str:
    """Return the ``http://`` URL at which a listening socket can be reached."""
    host, port = listening_socket.getsockname()[:2]
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


class HttpServer(uvicorn.Server):
    """A uvicorn server with connection limits, and without uvicorn's own signal handlers and log files.

    ``count_refusal`` is called with the reason of each connection that a limit refuses.
    """

    def __init__(
        self,
        app: ASGIApp,
        count_refusal: Callable[[str], None] = lambda reason: None,
        limits: ConnectionLimits | None = None,
    ) -> None:
        config = uvicorn.Config(
            app,
            http=LimitedConnection,
            ws=cast("type[asyncio.Protocol]", _open_websocket),
            ws_max_size=MAX_WEBSOCKET_MESSAGE_BYTES,
            ws_per_message_deflate=False,
            log_config=None,
            lifespan="off",
            log_level="error",  # it warns of each malformed request; those are counted
            access_log=False,
            proxy_headers=False,  # the client is who is connected, whatever a header claims
            server_header=False,
            timeout_graceful_shutdown=SHUTDOWN_GRACE_SECONDS,
        )
        super().__init__(config)
        self.server_state: ConnectionTracker = ConnectionTracker(limits or build_default_limits(), count_refusal)

    async def on_tick(self, counter: int) -> bool:
        """Close connections that are too slow. uvicorn calls this ten times a second."""
        self.server_state.close_slow_connections()
        return await super().on_tick(counter)

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Install no signal handlers, unlike uvicorn's own method."""
        yield


def _open_websocket(**arguments: Any) -> asyncio.Protocol:
    return WebSocketConnection(**arguments)
