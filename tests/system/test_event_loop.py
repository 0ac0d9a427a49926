"""A peer may reset a connection in any turn of the event loop; a call to GitHub still has an outcome."""

import asyncio
import socket
import struct
from select import select

from bot.basics.vocabulary import Instant
from bot.github.app_auth import BearerToken
from bot.github.client import HttpGitHub
from bot.github.port import Call, NoAnswer, Outcome
from bot.lab.demo.chaos import CLIENT_TIMEOUT
from bot.system.event_loop import new_event_loop

TURNS = 40


async def reset_after(turns: int, client: HttpGitHub, server: socket.socket) -> Outcome:
    """Reset the connection of a call so many turns after it was accepted."""
    calling = asyncio.create_task(client.send(Call(None, "GET", "/app")))
    while not select([server], [], [], 0)[0]:
        if calling.done():
            return calling.result()
        await asyncio.sleep(0)
    with server.accept()[0] as peer:
        for _ in range(turns):
            await asyncio.sleep(0)
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return await calling


def test_github_call_returns_no_answer_on_connection_reset_in_any_loop_iteration() -> None:
    async def calls(server: socket.socket) -> list[Outcome]:
        url, token = f"http://127.0.0.1:{server.getsockname()[1]}", BearerToken("t", Instant(2**60))
        async with HttpGitHub(url, token, timeout=CLIENT_TIMEOUT) as client:
            return [await reset_after(n, client, server) for n in range(TURNS)]

    with socket.create_server(("127.0.0.1", 0)) as server, asyncio.Runner(loop_factory=new_event_loop) as runner:
        outcomes = runner.run(calls(server))

    assert {type(outcome) for outcome in outcomes} == {NoAnswer}
