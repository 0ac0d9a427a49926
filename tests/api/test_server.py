"""The server takes the client's address and the scheme from the connection, and ignores forwarding headers."""

import asyncio

import httpx2
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.routing import Route

from bot.api.server import HttpServer, get_socket_url, open_listening_socket


async def seen(request: Request) -> JSONResponse:
    assert request.client is not None
    return JSONResponse({"host": request.client.host, "scheme": request.url.scheme})


def test_a_forwarded_header_changes_neither_peer_nor_scheme() -> None:
    async def ask() -> dict[str, str]:
        with open_listening_socket("127.0.0.1", 0) as listening:
            server = HttpServer(Starlette(routes=[Route("/", seen)]))
            serving = asyncio.create_task(server.serve(sockets=[listening]))
            try:
                async with httpx2.AsyncClient(trust_env=False) as client:
                    claimed = {"x-forwarded-for": "203.0.113.9", "x-forwarded-proto": "https"}
                    answer = await client.get(get_socket_url(listening), headers=claimed)
            finally:
                server.should_exit = True
                await serving
            found: dict[str, str] = answer.json()
            return found

    assert asyncio.run(ask()) == {"host": "127.0.0.1", "scheme": "http"}
