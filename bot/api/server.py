"""The listening socket, and an HTTP server that leaves signals to the code that runs the replica."""

import errno
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import uvicorn
from starlette.types import ASGIApp

from bot.api.connection import Connection, Connections, Limits, WebSocketConnection, usual_limits
from bot.errors import Misconfigured

BACKLOG = 2_048
"""Connections that wait while the bot starts."""
MESSAGE_SIZE = 16_000_000
"""Bytes of a WebSocket message."""
LAST_WORDS = 1
"""Seconds that running requests get at the end; GitHub marks those that are cut off as failed."""


def listen(host: str, port: int, names: str = "ECOS_HOST, ECOS_PORT") -> socket.socket:
    """A socket that accepts connections from now on. Raises Misconfigured if the machine refuses it."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        return socket.create_server((host, port), family=family, backlog=BACKLOG)
    except OSError as error:
        reason = error.strerror or str(error)
        if error.errno == errno.EADDRINUSE:
            reason = f"Address already in use: set {names.rsplit(maxsplit=1)[-1]} to another port, or to 0 for any"
        raise Misconfigured(f"{names}: cannot listen on {host} port {port}: {reason}") from None


def url_of(listening: socket.socket) -> str:
    host, port = listening.getsockname()[:2]
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


class Server(uvicorn.Server):
    """uvicorn with limits, and without its own signal handlers and log files.

    ``count`` is called with the reason of each connection that a limit refuses.
    """

    def __init__(
        self,
        app: ASGIApp,
        count: Callable[[str], None] = lambda reason: None,
        limits: Limits | None = None,
    ) -> None:
        quiet = uvicorn.Config(
            app,
            http=Connection,
            ws=WebSocketConnection,
            ws_max_size=MESSAGE_SIZE,
            ws_per_message_deflate=False,
            log_config=None,
            lifespan="off",
            log_level="error",  # it warns of each malformed request; those are counted
            access_log=False,
            proxy_headers=False,  # the client is who is connected, whatever a header claims
            server_header=False,
            timeout_graceful_shutdown=LAST_WORDS,
        )
        super().__init__(quiet)
        self.server_state: Connections = Connections(limits or usual_limits(), count)

    async def on_tick(self, counter: int) -> bool:
        """Called by uvicorn ten times a second."""
        self.server_state.close_slow()
        return await super().on_tick(counter)

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        yield
