"""Asks GitHub whether an account belongs to a person or an organization.

No App exists yet, so the request is anonymous.
"""

from enum import Enum, auto
from urllib.parse import quote

import httpx2

from bot.cli.new_app.exchange import create_anonymous_client

TIMEOUT_SECONDS = 10.0
"""How long to wait for GitHub's answer about an account."""


class AccountKind(Enum):
    """What GitHub tells an anonymous client about an account."""

    PERSON = auto()
    ORGANIZATION = auto()
    HIDDEN = auto()
    """No account has this name, or an enterprise hides it."""
    UNKNOWN = auto()
    """GitHub gave no usable answer. Some servers refuse all anonymous requests."""


async def fetch_account_kind(api: str, login: str) -> AccountKind:
    """Ask GitHub anonymously whether ``login`` is a person or an organization.

    See https://docs.github.com/rest/users/users#get-a-user.
    """
    try:
        async with create_anonymous_client(api, TIMEOUT_SECONDS) as client:
            response = await client.get(f"{api}/users/{quote(login, safe='')}")
        body = response.json()
    except httpx2.HTTPError, ValueError:
        return AccountKind.UNKNOWN
    match response.status_code, body:
        case 200, {"type": "User"}:
            return AccountKind.PERSON
        case 200, {"type": "Organization"}:
            return AccountKind.ORGANIZATION
        case 404, _:
            return AccountKind.HIDDEN
        case _:
            return AccountKind.UNKNOWN
