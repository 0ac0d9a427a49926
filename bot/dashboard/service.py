"""Runs the dashboard beside the bot, on a port of its own."""

import asyncio
import hmac
import os
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from copy import replace
from socket import socket

from bot.api.connection import ConnectionLimits, build_default_limits
from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.api.shared_socket import SharedSocket
from bot.config.dashboard import HOST_VARIABLE, PORT_VARIABLE
from bot.config.dashboard_memory import DashboardMemory
from bot.config.folder import get_dashboard_memory_path
from bot.config.settings import Settings
from bot.dashboard.cache_warming import CacheWarmer
from bot.dashboard.page import BotParts
from bot.dashboard.sign_in import OAuthProvider
from bot.dashboard.web import Dashboard
from bot.system.supervisor import TaskSupervisor

WARMING_TASK_NAME = "dashboard cache"


@asynccontextmanager
async def serve_dashboard(
    settings: Settings,
    parts: BotParts,
    count_refusal: Callable[[str], None],
    supervisor: TaskSupervisor,
    shared_socket: socket | None = None,
) -> AsyncIterator[str]:
    """Run the dashboard's server for the duration of the context, and yield its URL. Raises Misconfigured.

    ``count_refusal`` is called with the reason of each refused connection.
    """
    dashboard_settings = settings.dashboard
    api = settings.github_api_url
    assert dashboard_settings is not None
    pages = settings.github_url
    key = derive_cookie_key(settings)
    dashboard = Dashboard(dashboard_settings, replace(parts, pages=pages), key, OAuthProvider(pages, api))
    connection_quota = build_default_limits().connections  # webhooks must still find files to open
    server = HttpServer(
        dashboard, count_refusal, ConnectionLimits(replace(connection_quota, in_all=connection_quota.in_all // 4))
    )
    with (
        shared_socket.dup()
        if shared_socket
        else open_listening_socket(
            dashboard_settings.host, dashboard_settings.port, f"{HOST_VARIABLE}, {PORT_VARIABLE}"
        ) as listening
    ):
        server_task = supervisor.start_essential(
            "dashboard",
            SharedSocket(listening, "").serve(server, parts.member)
            if shared_socket and parts.member
            else server.serve(sockets=[listening]),
        )
        supervisor.keep_running(WARMING_TASK_NAME, CacheWarmer(dashboard_settings, dashboard.parts))
        try:
            yield dashboard_settings.url or get_socket_url(listening).replace("//0.0.0.0", "//127.0.0.1")
        finally:
            dashboard.live.closed.set()
            server.should_exit = True
            await supervisor.stop_parts(WARMING_TASK_NAME)
            await asyncio.wait({server_task})


def derive_cookie_key(settings: Settings) -> bytes:
    """Derive the key of the dashboard's cookies and of its secret path from the App's or the replica's private key.

    Whoever has only the client secret must not be able to sign cookies. With a user's token there is no private
    key, so a secret is saved in the data folder: bookmarks have the path, and must outlast a restart.
    """
    dashboard = settings.dashboard
    assert dashboard is not None
    if dashboard.key and dashboard.memory:
        return hmac.digest(dashboard.memory.saved.secret.encode(), b"dashboard", "sha256")
    secret = "".join(settings.private_key.split()).encode()
    if settings.pbft is not None:  # a replica lacks the App's key
        secret = settings.pbft.key
    if dashboard.key and not secret:
        memory = DashboardMemory(get_dashboard_memory_path(settings.data_dir))
        memory.save()
        secret = memory.saved.secret.encode()
    return hmac.digest(secret or os.urandom(32), f"dashboard {dashboard.client_secret}".encode(), "sha256")
