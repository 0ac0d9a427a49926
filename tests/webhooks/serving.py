"""A real server on a free port of this machine, for as long as a ``with`` block lasts."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from starlette.types import ASGIApp

from bot.api.connection import ConnectionLimits
from bot.api.server import HttpServer, get_socket_url, open_listening_socket


@contextmanager
def serving(
    app: ASGIApp,
    count: Callable[[str], None] = lambda reason: None,
    limits: ConnectionLimits | None = None,
) -> Iterator[str]:
    """The base URL of ``app``. The socket listens before the server runs, so nobody has to wait for it."""
    with open_listening_socket("127.0.0.1", 0) as listener:
        server = HttpServer(app, count, limits)
        thread = threading.Thread(target=server.run, kwargs={"sockets": [listener]})
        thread.start()
        try:
            yield get_socket_url(listener)
        finally:
            server.should_exit = True
            thread.join()
