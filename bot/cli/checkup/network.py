"""Checks that no proxy or certificate keeps this terminal from reaching GitHub."""

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import suppress

import httpx2

from bot.basics.errors import Misconfigured
from bot.cli.checkup.diagnosis import Diagnosis, report_wrong
from bot.config.settings import Settings, read_settings
from bot.config.user_token import build_user_auth
from bot.system.network.clients import create_client
from bot.system.network.failures import ConnectionBlocked

TIMEOUT_SECONDS = 5


def check_network(environment: Mapping[str, str], *, is_running: bool) -> Iterator[Diagnosis]:
    """Check the configured proxy and certificate authorities.

    With a user's token and no running bot, also try to connect to GitHub.
    """
    try:
        settings = read_settings(environment, complete=False)
    except Misconfigured:
        return  # the settings have their own lines
    api = settings.github_api_url
    try:
        client = create_client(api, timeout=TIMEOUT_SECONDS)
    except Misconfigured as mistake:
        yield report_wrong("network", str(mistake))
        return
    if is_running or not api.startswith("https:") or not _has_user_token(settings, environment):
        return
    if obstacle := find_connection_obstacle(client, api):
        yield report_wrong("network", f"{settings.github_host} cannot be reached: {obstacle}")


def find_connection_obstacle(client: httpx2.AsyncClient, api: str) -> str | None:
    """Send GitHub a request that needs no token. If the connection is blocked, return the cause and the remedy."""

    async def send_request() -> None:
        async with client:
            await client.get(f"{api}/rate_limit")

    with suppress(httpx2.HTTPError):  # being offline is no fault of the settings
        try:
            asyncio.run(send_request())
        except ConnectionBlocked as blocked:
            return str(blocked)
    return None


def _has_user_token(settings: Settings, environment: Mapping[str, str]) -> bool:
    try:
        build_user_auth(settings.github_host, environment)
    except Misconfigured:
        return False
    return True
