"""Asks GitHub whether an account is a person's or an organization's. There is no App yet, so it asks as a visitor."""

from enum import Enum, auto
from urllib.parse import quote

import httpx

from bot.cli.new_app.exchange import visitor

TIMEOUT = 10.0
"""Seconds."""


class Account(Enum):
    PERSON = auto()
    ORGANIZATION = auto()
    HIDDEN = auto()
    """There is none of this name, or an enterprise hides it."""
    UNKNOWN = auto()
    """GitHub gave no usable answer; some servers answer no visitor."""


async def account_kind(api: str, login: str) -> Account:
    """https://docs.github.com/rest/users/users#get-a-user."""
    try:
        async with visitor(api, TIMEOUT) as client:
            answer = await client.get(f"{api}/users/{quote(login, safe='')}")
        body = answer.json()
    except (httpx.HTTPError, ValueError):
        return Account.UNKNOWN
    match answer.status_code, body:
        case 200, {"type": "User"}:
            return Account.PERSON
        case 200, {"type": "Organization"}:
            return Account.ORGANIZATION
        case 404, _:
            return Account.HIDDEN
        case _:
            return Account.UNKNOWN
