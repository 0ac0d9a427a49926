"""Exchanges the code that GitHub sends with the browser for the new App's key and webhook secret."""

from dataclasses import dataclass, field
from urllib.parse import quote, urlsplit

import httpx2

from bot.basics.errors import Outage, UserMistake
from bot.github.objects import GitHubAccount, ObjectWithId, parse_shape, to_actor
from bot.system.network.clients import create_client

TIMEOUT_SECONDS = 30.0
"""How long to wait for GitHub to exchange the code."""


@dataclass(frozen=True, slots=True)
class RegisteredApp:
    """A newly registered GitHub App with its credentials. GitHub hands out the private key only this once."""

    number: int
    """The App's id on GitHub."""
    name: str
    owner: str
    page: str
    """The URL of the App's page on GitHub."""
    key: str = field(repr=False)
    webhook_secret: str = field(repr=False)
    client_id: str = ""
    client_secret: str = field(default="", repr=False)

    @property
    def slug(self) -> str:
        return self.page.rpartition("/")[2]

    @property
    def install_url(self) -> str:
        return f"{self.page}/installations/new"


class _ConversionResponse(ObjectWithId):
    """The body of GitHub's response when a manifest's code is exchanged for the App."""

    name: str
    owner: GitHubAccount
    html_url: str
    pem: str
    webhook_secret: str | None = None
    client_id: str | None = None
    client_secret: str | None = None


def create_anonymous_client(api: str, timeout: float) -> httpx2.AsyncClient:
    """Create an HTTP client for GitHub's API without credentials. It uses no proxy for a GitHub on this machine."""
    headers = {"accept": "application/vnd.github+json", "user-agent": "ecos"}
    return create_client(api, timeout=timeout, headers=headers)


async def exchange_code(api: str, code: str) -> RegisteredApp:
    """Exchange the one-time ``code`` of GitHub's manifest flow for the new App and its credentials.

    Raises UserMistake if the code is not valid, and Outage if the exchange may be tried again.
    """
    host = urlsplit(api).hostname
    try:
        async with create_anonymous_client(api, TIMEOUT_SECONDS) as client:
            response = await client.post(f"{api}/app-manifests/{quote(code, safe='')}/conversions")
    except httpx2.TransportError as error:
        reason = str(error) or type(error).__name__
        raise Outage(f"{host} cannot be reached ({reason})") from None
    if response.status_code in (404, 422):
        raise UserMistake(
            "GitHub does not accept this code: each works once, and for an hour. If GitHub lists the new App among "
            "your GitHub Apps (Settings, Developer settings), delete it there; then start again"
        )
    if response.status_code != 201:
        raise Outage(f"{host} answered {response.status_code}")
    return _parse_registered_app(response)


def _parse_registered_app(response: httpx2.Response) -> RegisteredApp:
    try:
        body = response.json()
    except ValueError:
        body = None
    app = parse_shape(body, _ConversionResponse, "the new App")
    if urlsplit(app.html_url).scheme not in ("http", "https"):
        raise Outage("GitHub gave the new App no page")
    return RegisteredApp(
        number=app.id,
        name=app.name,
        owner=to_actor(app.owner).login,
        page=app.html_url,
        key=app.pem,
        webhook_secret=app.webhook_secret or "",
        client_id=app.client_id or "",
        client_secret=app.client_secret or "",
    )
