"""Reads the settings of the dashboard."""

import hmac
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from urllib.parse import urlsplit

from bot.config.host import host_address
from bot.config.values import http_address, repeated, whole_number
from bot.errors import Misconfigured

PORT, HOST, URL, OPEN, OPERATORS = (
    f"ECOS_DASHBOARD_{name}" for name in ("PORT", "HOST", "URL", "OPEN", "OPERATORS")
)
CLIENT_ID = "ECOS_CLIENT_ID"
CLIENT_SECRET = "ECOS_CLIENT_SECRET"  # noqa: S105 the name of a variable
CALLBACK = "/sign-in/callback"
LOOPBACK = ("localhost", "127.0.0.1", "::1")
USUAL_PORT = 8040
"""What `ecos setup` proposes."""


class Open(StrEnum):
    """What is shown without sign-in."""

    NO = "no"
    PUBLIC = "public"
    EVERYTHING = "everything"


@dataclass(frozen=True, slots=True)
class DashboardSettings:
    """Without ``url`` it answers only under the names of loopback. ``operators``: logins in lower case.

    ``key``: see :func:`key_for`. It is set at the start.
    """

    port: int
    host: str = "127.0.0.1"
    url: str = ""
    client_id: str = ""
    client_secret: str = field(default="", repr=False)
    operators: tuple[str, ...] = ()
    open: Open = Open.NO
    key: str = field(default="", repr=False)

    @property
    def takes_key(self) -> bool:
        """Only without sign-in, and never unencrypted over a network."""
        parts = urlsplit(self.url)
        return not self.client_id and (parts.scheme != "http" or parts.hostname in LOOPBACK)


def key_for(settings: DashboardSettings, operator_token: str) -> str:
    """Who has it acts as the operator. Like the token, it is new at each start. Empty if the dashboard takes none."""
    key = hmac.digest(operator_token.encode(), b"dashboard key", "sha256").hex()[:32]
    return key if settings.takes_key else ""


def addresses(settings: DashboardSettings, url: str, key: str) -> str:
    """For the terminal. The address with the key has a line of its own where the other is meant to be shared."""
    if key and settings.open is Open.NO:
        return f"{url}/?key={key}"
    return f"{url}\n  for you alone, with actions: {url}/?key={key}" if key else url


def read_dashboard(text: Mapping[str, str]) -> DashboardSettings | None:
    """``None`` without a port. Raises Misconfigured."""
    if text[OPEN] not in tuple(Open):
        raise Misconfigured(f"{OPEN} is {repeated(text[OPEN])}: give no, public or everything")
    # Every visitor gets to see the client ID, so it must not be a misplaced secret.
    if not re.fullmatch(r"[A-Za-z0-9.]{0,30}", text[CLIENT_ID]):
        raise Misconfigured(
            f"{CLIENT_ID} is no client ID: copy it from the App's settings on GitHub"
        )
    operators = tuple(text[OPERATORS].casefold().replace(",", " ").split())
    if not all(re.fullmatch(r"[\w-]+", one, re.ASCII) for one in operators):
        raise Misconfigured(f"{OPERATORS} is no list of logins: write it as anna,tom")
    missing = [name for name in (CLIENT_ID, CLIENT_SECRET) if not text[name]]
    host = host_address(HOST, text[HOST])
    url = text[URL] and public_url(URL, text[URL], sign_in=not missing or text[OPEN] == Open.NO)
    if not text[PORT]:
        return None
    port = whole_number(PORT, text[PORT], 0, 65_535)
    if port and str(port) == text["ECOS_PORT"]:
        raise Misconfigured(f"{PORT} is the same as ECOS_PORT: give another port")
    if len(missing) == 1:
        raise Misconfigured(f"{missing[0]} is not set: copy it from the App's settings on GitHub")
    return DashboardSettings(
        port=port,
        host=host,
        url=url,
        client_id=text[CLIENT_ID],
        client_secret=text[CLIENT_SECRET],
        operators=operators,
        open=Open(text[OPEN]),
    )


def public_url(name: str, text: str, *, sign_in: bool = True) -> str:
    """Raises Misconfigured."""
    example = "https://plans.example.org"
    parts = urlsplit(http_address(name, text, example))
    if parts.path.strip("/") or "@" in text:
        raise Misconfigured(f"{name} has more than a host and a port: give one such as {example}")
    if sign_in and parts.scheme == "http" and parts.hostname not in LOOPBACK:
        raise Misconfigured(f"{name} would send sign-ins unencrypted: give an address with https")
    return f"{parts.scheme}://{parts.netloc.lower()}"
