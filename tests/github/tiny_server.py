"""A small real HTTP server for tests. Each test scripts its responses and can inspect the requests that it got."""

import asyncio
import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Self

import h11


@dataclass(frozen=True)
class ReceivedRequest:
    """An HTTP request that the test server has received."""

    method: str
    path: str
    """The path with its query, without the prefix ``/api/v3``."""
    headers: dict[str, str]
    body: Any = None
    """The parsed JSON body, or None if the request had no body."""


@dataclass(frozen=True)
class Say:
    """An HTTP response that the test server is to send."""

    status: int = 200
    body: Any = None
    """The value to send as JSON, unless ``content`` is set."""
    headers: dict[str, str] = field(default_factory=dict)
    content: bytes | None = None
    """Raw bytes to send instead of ``body``."""


class HangUp(Exception):
    """Raised by a script to make the server abort the connection after it has read the request."""


Script = Callable[[ReceivedRequest], Awaitable[Say]]
"""An async function that returns the response to a request."""


class TinyServer:
    """An HTTP server on a free local port that answers each request with the result of ``script``.

    Inside ``async with TinyServer(script) as server``, it listens on ``server.url`` and records the requests
    in ``server.asked``.
    """

    def __init__(self, script: Script) -> None:
        self._script = script
        self.asked: list[ReceivedRequest] = []
        self.connections = 0

    async def __aenter__(self) -> Self:
        self._server = await asyncio.start_server(self._handle_connection, "127.0.0.1", 0)
        self.url = f"http://127.0.0.1:{self._server.sockets[0].getsockname()[1]}/api/v3"
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self._server.close()
        for task in self._connection_tasks:
            task.cancel()
        await asyncio.gather(*self._connection_tasks, return_exceptions=True)

    @property
    def _connection_tasks(self) -> set[asyncio.Task[Any]]:
        """The running tasks that serve this server's connections."""
        return {task for task in asyncio.all_tasks() if task.get_name() == f"serving {id(self)}"}

    def paths(self, method: str) -> list[str]:
        """Return the paths of the received requests with the HTTP method ``method``, in order."""
        return [request.path for request in self.asked if request.method == method]

    async def _handle_connection(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.current_task()
        assert task is not None
        task.set_name(f"serving {id(self)}")
        self.connections += 1
        try:
            await self._serve_requests(h11.Connection(h11.SERVER), reader, writer)
        except HangUp, asyncio.CancelledError, ConnectionError:
            writer.transport.abort()
        finally:
            writer.close()

    async def _serve_requests(
        self, http: h11.Connection, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        """Read and answer the requests of one connection until the client closes it."""
        received = b""
        while True:
            event = http.next_event()
            if event is h11.NEED_DATA:
                http.receive_data(await reader.read(65536))
            elif isinstance(event, h11.Request):
                request, received = event, b""
            elif isinstance(event, h11.Data):
                received += event.data
            elif isinstance(event, h11.EndOfMessage):
                writer.write(await self._build_response_bytes(http, request, received))
                await writer.drain()
                http.start_next_cycle()
            else:
                return

    async def _build_response_bytes(self, http: h11.Connection, request: h11.Request, received: bytes) -> bytes:
        """Record the request, run the script on it, and return the response as bytes to send."""
        headers = {name.decode(): value.decode() for name, value in request.headers}
        parsed_request = ReceivedRequest(
            request.method.decode(),
            request.target.decode().removeprefix("/api/v3"),
            headers,
            json.loads(received) if received else None,
        )
        self.asked.append(parsed_request)
        response = await self._script(parsed_request)
        content = response.content
        if content is None:
            content = b"" if response.body is None else json.dumps(response.body).encode()
        response_headers = {"content-type": "application/json", "content-length": str(len(content))} | response.headers
        head = h11.Response(status_code=response.status, headers=list(response_headers.items()))
        wire = http.send(head) or b""
        if response.status != 304:
            wire += http.send(h11.Data(data=content)) or b""
        return wire + (http.send(h11.EndOfMessage()) or b"")
