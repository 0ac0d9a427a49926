"""Calls the bot on this machine with h11 alone, since importing httpx2 takes longer than all else in ``ecos ready``."""

import asyncio
from contextlib import closing
from urllib.parse import urlsplit

import h11

from bot.api.rpc.caller import HttpResponse, RpcCaller, Unreachable


class LocalRpcClient(RpcCaller):
    """A JSON-RPC client for an address that the bot wrote itself: plain HTTP, a host and a port.

    Each try opens a connection of its own.
    """

    async def post(self, body: bytes, headers: dict[str, str]) -> HttpResponse:
        url_parts = urlsplit(self.address.url)
        try:
            reader, writer = await asyncio.open_connection(url_parts.hostname, url_parts.port)
        except (OSError, ValueError) as error:
            raise Unreachable(self.address, error, sent=False) from None
        request_headers = headers | {
            "host": url_parts.netloc,
            **self.address.auth_headers,
            "content-length": str(len(body)),
        }
        http = h11.Connection(h11.CLIENT)
        try:
            with closing(writer):
                request_head = h11.Request(method="POST", target="/rpc", headers=[*request_headers.items()])
                writer.write(http.send(request_head) + http.send(h11.Data(body)))
                return HttpResponse(f"{self.address.url}/rpc", *await _read_response(http, reader))
        except (OSError, h11.ProtocolError) as error:
            raise Unreachable(self.address, error) from None


async def _read_response(http: h11.Connection, reader: asyncio.StreamReader) -> tuple[int, bytes]:
    """Read one HTTP response from ``reader``, and return its status and body."""
    status = 0
    body = bytearray()
    while not isinstance(event := http.next_event(), h11.EndOfMessage):
        if event is h11.NEED_DATA:
            http.receive_data(await reader.read(1 << 16))
        elif isinstance(event, h11.Response):
            status = event.status_code
        elif isinstance(event, h11.Data):
            body += event.data
        elif not isinstance(event, h11.InformationalResponse):
            raise ConnectionResetError("the connection was closed")
    return status, bytes(body)
