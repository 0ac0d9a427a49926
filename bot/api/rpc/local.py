"""Calls the bot of this machine with h11 alone: importing httpx takes longer than all else in ``ecos ready``."""

import asyncio
from contextlib import closing
from urllib.parse import urlsplit

import h11

from bot.api.rpc.caller import Answer, Caller, Unreachable


class LocalCaller(Caller):
    """For an address that the bot wrote itself: HTTP, a host and a port. Each try has a connection of its own."""

    async def post(self, body: bytes, headers: dict[str, str]) -> Answer:
        parts = urlsplit(self.address.url)
        try:
            reader, writer = await asyncio.open_connection(parts.hostname, parts.port)
        except (OSError, ValueError) as error:
            raise Unreachable(self.address, error, sent=False) from None
        fields = headers | {
            "host": parts.netloc,
            **self.address.headers,
            "content-length": str(len(body)),
        }
        http = h11.Connection(h11.CLIENT)
        try:
            with closing(writer):
                head = h11.Request(method="POST", target="/rpc", headers=[*fields.items()])
                writer.write(http.send(head) + http.send(h11.Data(body)))
                return Answer(f"{self.address.url}/rpc", *await _read(http, reader))
        except (OSError, h11.ProtocolError) as error:
            raise Unreachable(self.address, error) from None


async def _read(http: h11.Connection, reader: asyncio.StreamReader) -> tuple[int, bytes]:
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
