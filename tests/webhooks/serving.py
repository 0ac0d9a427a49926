"""A real server on a free port of this machine, for as long as a ``with`` block lasts."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from starlette.types import ASGIApp

from bot.api.connection import Limits
from bot.api.server import Server, listen, url_of


@contextmanager
def serving(
    app: ASGIApp, count: Callable[[str], None] = lambda reason: None, limits: Limits | None = None
) -> Iterator[str]:
    """The base URL of ``app``. The socket listens before the server runs, so nobody has to wait for it."""
    with listen("127.0.0.1", 0) as listener:
        server = Server(app, count, limits)
        thread = threading.Thread(target=server.run, kwargs={"sockets": [listener]})
        thread.start()
        try:
            yield url_of(listener)
        finally:
            server.should_exit = True
            thread.join()
