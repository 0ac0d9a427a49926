"""The CLI's RPC call to the local bot, against servers that send bad responses."""

import asyncio
from contextlib import closing

import pytest

from bot.api.operation import Operation, OperationEffect
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.local import LocalRpcClient
from bot.basics.errors import Misconfigured, Outage
from bot.messaging.jsonrpc import Nothing

pytestmark = pytest.mark.anyio

CHUNKED = b'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n5\r\n{"res\r\n7\r\nult":7}\r\n0\r\n\r\n'
CUT = b"HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n{"


async def call(answers: list[bytes], *, repeatable: bool) -> int:
    async def attend(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            await reader.readuntil(b"}}")
            writer.write(answers.pop(0))

    async with await asyncio.start_server(attend, "127.0.0.1", 0) as server:
        address = BotAddress(f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}", "token")
        effect = OperationEffect.READS if repeatable else OperationEffect.CHANGES
        seven = Operation("seven", Nothing, int, effect=effect)
        return await LocalRpcClient(address).call(seven, Nothing())


@pytest.mark.slow
@pytest.mark.parametrize("broken", [b"", CUT, b"SSH-2.0\r\n\r\n"])
async def test_only_read_only_request_is_retried_after_broken_response(broken: bytes) -> None:
    assert await call([broken, CHUNKED], repeatable=True) == 7
    with pytest.raises(Outage, match="Start it: `ecos up`"):
        await call([broken, CHUNKED], repeatable=False)


async def test_response_from_non_ecos_server_raises_misconfigured() -> None:
    with pytest.raises(Misconfigured, match="/rpc answered 404, and not as ecos does"):
        await call([b"HTTP/1.0 404 Not Found\r\n\r\nno"], repeatable=True)
