"""Reads the settings of the dashboard."""

import hmac
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from urllib.parse import urlsplit

from bot.basics.errors import Misconfigured
from bot.config.dashboard_memory import DashboardMemory
from bot.config.host import validate_listen_host
from bot.config.values import parse_whole_number, quote_unless_secret, validate_http_url

PORT_VARIABLE, HOST_VARIABLE, URL_VARIABLE, OPEN_VARIABLE, OPERATORS_VARIABLE = (
    f"ECOS_DASHBOARD_{name}" for name in ("PORT", "HOST", "URL", "OPEN", "OPERATORS")
)
CLIENT_ID_VARIABLE = "ECOS_CLIENT_ID"
CLIENT_SECRET_VARIABLE = "ECOS_CLIENT_SECRET"
SIGN_IN_CALLBACK_PATH = "/sign-in/callback"
LOOPBACK_HOSTS = ("localhost", "127.0.0.1", "::1")
SUGGESTED_DASHBOARD_PORT = 8040
"""The port that `ecos setup` proposes for the dashboard."""


class AnonymousAccess(StrEnum):
    """How much the dashboard shows to visitors who have not signed in."""

    NO = "no"
    PUBLIC = "public"
    EVERYTHING = "everything"


@dataclass(frozen=True, slots=True)
class DashboardSettings:
    """Where the dashboard listens, and who may see it."""

    port: int
    host: str = "127.0.0.1"
    url: str = ""
    """The dashboard's public address. Without it, the dashboard answers only under the host names of loopback."""
    client_id: str = ""
    client_secret: str = field(default="", repr=False)
    operators: tuple[str, ...] = ()
    """The logins of the operators, in lower case."""
    open: AnonymousAccess = AnonymousAccess.NO
    key: str = field(default="", repr=False)
    """The operator's key from :func:`derive_dashboard_key`. It is set when the bot starts."""
    memory: DashboardMemory | None = None
    """What lets sign-ins outlast a restart. Only ``ecos up`` has it."""

    @property
    def accepts_key(self) -> bool:
        """Whether the dashboard accepts the operator's key.

        It does so only if no sign-in is configured, and never if the key would cross a network unencrypted.
        """
        parts = urlsplit(self.url)
        return not self.client_id and (parts.scheme != "http" or parts.hostname in LOOPBACK_HOSTS)


def derive_dashboard_key(settings: DashboardSettings, operator_token: str) -> str:
    """Derive the key that lets its holder act as the operator in the dashboard.

    Like the operator's token, the key is new at each start. It is empty if the dashboard accepts no key.
    """
    key = hmac.digest(operator_token.encode(), b"dashboard key", "sha256").hex()[:32]
    return key if settings.accepts_key else ""


def format_sign_in_url(url: str, key: str) -> str:
    """Return the address that opens the dashboard at ``url``, as the operator if there is a ``key``."""
    return f"{url}/?key={key}" if key else url


def format_dashboard_addresses(settings: DashboardSettings, url: str, key: str) -> str:
    """Return the dashboard's addresses as text for the terminal.

    If the plain address is meant to be shared, the address with the key gets a line of its own.
    """
    if key and settings.open is not AnonymousAccess.NO:
        return f"{url}\n  for you alone, with actions: {format_sign_in_url(url, key)}"
    return format_sign_in_url(url, key)


def read_dashboard_settings(variables: Mapping[str, str]) -> DashboardSettings | None:
    """Parse the dashboard's environment variables, and return None if no port is set. Raises Misconfigured."""
    if variables[OPEN_VARIABLE] not in tuple(AnonymousAccess):
        raise Misconfigured(
            f"{OPEN_VARIABLE} is {quote_unless_secret(variables[OPEN_VARIABLE])}: give no, public or everything"
        )
    # Every visitor gets to see the client ID, so it must not be a misplaced secret.
    if not re.fullmatch(r"[A-Za-z0-9.]{0,30}", variables[CLIENT_ID_VARIABLE]):
        raise Misconfigured(f"{CLIENT_ID_VARIABLE} is no client ID: copy it from the App's settings on GitHub")
    operators = tuple(variables[OPERATORS_VARIABLE].casefold().replace(",", " ").split())
    if not all(re.fullmatch(r"[\w-]+", login, re.ASCII) for login in operators):
        raise Misconfigured(f"{OPERATORS_VARIABLE} is no list of logins: write it as anna,tom")
    missing = [name for name in (CLIENT_ID_VARIABLE, CLIENT_SECRET_VARIABLE) if not variables[name]]
    host = validate_listen_host(HOST_VARIABLE, variables[HOST_VARIABLE])
    url = variables[URL_VARIABLE] and parse_public_url(
        URL_VARIABLE, variables[URL_VARIABLE], sign_in=not missing or variables[OPEN_VARIABLE] == AnonymousAccess.NO
    )
    if not variables[PORT_VARIABLE]:
        return None
    port = parse_whole_number(PORT_VARIABLE, variables[PORT_VARIABLE], 0, 65_535)
    if port and str(port) == variables["ECOS_PORT"]:
        raise Misconfigured(f"{PORT_VARIABLE} is the same as ECOS_PORT: give another port")
    if len(missing) == 1:
        raise Misconfigured(f"{missing[0]} is not set: copy it from the App's settings on GitHub")
    return DashboardSettings(
        port=port,
        host=host,
        url=url,
        client_id=variables[CLIENT_ID_VARIABLE],
        client_secret=variables[CLIENT_SECRET_VARIABLE],
        operators=operators,
        open=AnonymousAccess(variables[OPEN_VARIABLE]),
    )


def parse_public_url(name: str, text: str, *, sign_in: bool = True) -> str:
    """Validate the public address in the setting ``name``, and return it as ``scheme://host[:port]``.

    With ``sign_in``, plain HTTP is allowed only on loopback. Raises Misconfigured.
    """
    example = "https://plans.example.org"
    parts = urlsplit(validate_http_url(name, text, example))
    if parts.path.strip("/") or "@" in text:
        raise Misconfigured(f"{name} has more than a host and a port: give one such as {example}")
    if sign_in and parts.scheme == "http" and parts.hostname not in LOOPBACK_HOSTS:
        raise Misconfigured(f"{name} would send sign-ins unencrypted: give an address with https")
    return f"{parts.scheme}://{parts.netloc.lower()}"


def describe_sign_in_limit(owner: str, *, personal: bool) -> str:
    """Say who can sign in to the dashboard with a private App. ``owner`` is empty if the App's owner is not known."""
    if not owner:
        return "outside collaborators cannot sign in to the dashboard"
    allowed = owner if personal else f"members of {owner}"
    others = "collaborators" if personal else "outside collaborators"
    return f"only {allowed} can sign in to the dashboard, and {others} cannot"
