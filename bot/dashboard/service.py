"""Runs the dashboard beside the bot, on a port of its own."""

import asyncio
import hmac
import os
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import replace
from socket import socket

from bot.api.connection import Limits, usual_limits
from bot.api.server import Server, listen, url_of
from bot.api.shared_socket import Shared
from bot.config.dashboard import HOST_VARIABLE, PORT_VARIABLE
from bot.config.settings import Settings
from bot.dashboard.page import Parts
from bot.dashboard.sign_in import Provider
from bot.dashboard.warming import Warming
from bot.dashboard.web import Dashboard
from bot.system.supervisor import Supervisor

WARMING = "dashboard cache"
SWITCH = 0.001
"""Seconds that the event loop waits for the GIL, after each query and system call, while a page is computed."""


@asynccontextmanager
async def serving(
    settings: Settings,
    parts: Parts,
    count: Callable[[str], None],
    supervisor: Supervisor,
    shared: socket | None = None,
) -> AsyncIterator[str]:
    """Yields its address. ``count`` gets the reason of each refused connection. Raises Misconfigured."""
    own = settings.dashboard
    api = settings.github_api_url
    assert own is not None
    pages = settings.github_url
    key = cookie_key(settings)
    dashboard = Dashboard(own, replace(parts, pages=pages), key, Provider(pages, api))
    share = usual_limits().connections  # webhooks must still find files to open
    server = Server(dashboard, count, Limits(replace(share, in_all=share.in_all // 4)))
    with (
        shared.dup()
        if shared
        else listen(own.host, own.port, f"{HOST_VARIABLE}, {PORT_VARIABLE}") as listening
    ):
        answering = supervisor.start_essential(
            "dashboard",
            Shared(listening, "").serve(server, parts.member)
            if shared and parts.member
            else server.serve(sockets=[listening]),
        )
        sys.setswitchinterval(SWITCH)
        supervisor.keep_running(WARMING, Warming(own, dashboard.parts))
        try:
            yield own.url or url_of(listening).replace("//0.0.0.0", "//127.0.0.1")
        finally:
            dashboard.live.closed.set()
            server.should_exit = True
            await supervisor.stop_parts(WARMING)
            await asyncio.wait({answering})


def cookie_key(settings: Settings) -> bytes:
    """Whoever has only the client secret must not be able to sign cookies.

    With a user's token there is no key to derive it from, so it is random, and sign-ins end with the process.
    A visit that began with the operator's key ends with that key.
    """
    assert settings.dashboard is not None
    private = "".join(settings.private_key.split()).encode()
    if settings.pbft is not None:  # a replica lacks the App's key
        private = settings.pbft.key
    return hmac.digest(
        private or os.urandom(32),
        f"dashboard {settings.dashboard.client_secret or settings.dashboard.key}".encode(),
        "sha256",
    )
