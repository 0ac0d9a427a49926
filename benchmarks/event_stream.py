"""The rows of ``messaging`` for ``GET /events``: comments link issues, and readers of the whole bot get the events."""

import asyncio
import json
from bisect import bisect
from contextlib import ExitStack, aclosing
from pathlib import Path
from time import monotonic

from benchmarks.harness.process import Process, free_port, python
from benchmarks.inputs import sandbox
from benchmarks.reply import beside
from benchmarks.servers.fanout import TIMEOUT, WARM_UP, idle
from bot.api.arguments import TokenRow
from bot.api.event_stream import MAX_READERS_PER_TOKEN
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.app.operations import ADD_TOKEN, TOOLS
from bot.config.folder import get_operator_token_path
from bot.lab.sandbox import acts, shell
from bot.messaging.jsonrpc import MAX_DEADLINE_MS
from bot.runner_api.agent_tools import Ready
from bot.system.clock import wall_clock

_REQUEST = "GET /events?type=linked HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer {}\r\n\r\n"


async def delays(data: Path, readers: int, messages: int) -> tuple[list[float], list[float]]:
    """Milliseconds until each delivery: from the stored event, and from the comment on GitHub."""
    there, port = sandbox.found(sandbox.private_key()), free_port()
    rounds: list[tuple[float, list[float]]] = []
    async with shell.running(there.world, None, None, wall_clock) as box:
        box.webhook_url = f"http://127.0.0.1:{port}/webhooks"
        bot = Process(python("events", data / "times"), there.environment(box.api_url, data, port))
        async with beside(bot):
            issued = await _tokens(data, port, readers)
            with ExitStack() as stack:
                streams = [await _open(stack, port, issued[n // MAX_READERS_PER_TOKEN]) for n in range(readers)]
                for number in range(1, sandbox.ISSUES, 2)[: WARM_UP + messages]:
                    arrivals = asyncio.gather(*map(_arrival, streams))
                    await idle()
                    said, text = monotonic(), f"Depends on #{number + 1}"
                    there.world.act(acts.Comment(sandbox.SPEAKER, sandbox.REPO, number, text), wall_clock())
                    box.touched()
                    rounds.append((said, await asyncio.wait_for(arrivals, TIMEOUT)))
                    await asyncio.sleep(0.05)  # ecos writes the link on GitHub
    stored = json.loads((data / "times").read_bytes())
    pairs = [(said, at) for said, times in rounds[WARM_UP:] for at in times]
    return (
        [(at - stored[bisect(stored, said)]) * 1000 for said, at in pairs],
        [(at - said) * 1000 for said, at in pairs],
    )


async def _tokens(data: Path, port: int, readers: int) -> list[str]:
    address = BotAddress(f"http://127.0.0.1:{port}", get_operator_token_path(data).read_text())
    rows = (TokenRow(str(n), repository=str(sandbox.REPO)) for n in range(0, readers, MAX_READERS_PER_TOKEN))
    async with aclosing(HttpxRpcClient(address, MAX_DEADLINE_MS)) as client:
        async with asyncio.timeout(TIMEOUT):
            while not (await client.call(TOOLS["ready"], Ready()))["ready"]:  # noqa: ASYNC110 until it knows the repository
                await asyncio.sleep(0.05)
        return [await client.call(ADD_TOKEN, row) for row in rows]


async def _open(stack: ExitStack, port: int, token: str) -> asyncio.StreamReader:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    stack.callback(writer.close)
    writer.write(_REQUEST.format(token).encode())
    assert b" 200 " in await reader.readline(), await reader.read(1_000)
    return reader


async def _arrival(stream: asyncio.StreamReader) -> float:
    await stream.readuntil(b"\ndata: {")
    await stream.readuntil(b"\n\n")
    return monotonic()
