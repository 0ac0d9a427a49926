"""Runs a real HTTP server on a free local port for the duration of a ``with`` block."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from starlette.types import ASGIApp

from bot.api.connection import ConnectionLimits
from bot.api.server import HttpServer, get_socket_url, open_listening_socket


@contextmanager
def serve_app(
    app: ASGIApp, count: Callable[[str], None] = lambda reason: None, limits: ConnectionLimits | None = None
) -> Iterator[str]:
    """Serve ``app`` in a thread during the block, and yield its base URL.

    The socket listens before the server starts, so a client need not wait for the server.
    """
    with open_listening_socket("127.0.0.1", 0) as listener:
        server = HttpServer(app, count, limits)
        thread = threading.Thread(target=server.run, kwargs={"sockets": [listener]})
        thread.start()
        try:
            yield get_socket_url(listener)
        finally:
            server.should_exit = True
            thread.join()
