"""Sends requests to the bot that runs on this machine: never to another machine, nor through a proxy.

It uses the standard library, since importing httpx2 would take a fifth of the time of ``ecos status``.
"""

import json
from collections.abc import Mapping
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from bot.basics.errors import START_ADVICE, Outage, UserMistake
from bot.cli.client.local_bot import read_bot_address, read_terminal_token

REQUEST_TIMEOUT_SECONDS = 40.0
"""The time to wait for the bot's answer. It is longer than the bot itself waits for a decision."""


class BotResponse(NamedTuple):
    status_code: int
    text: str


def post_to_bot(
    url: str, body: bytes, headers: Mapping[str, str], timeout: float = REQUEST_TIMEOUT_SECONDS
) -> BotResponse:
    """Send one request to the running bot. Raises Outage if it does not answer."""
    return _send_request("POST", url, body, headers, timeout)


def fetch_readiness_checks(environment: Mapping[str, str]) -> Mapping[str, Mapping[str, Any]]:
    """Return the results of the running bot's own readiness checks, by name. Raises Outage if the bot does not run."""
    url = f"{read_bot_address(environment)}/readyz"
    response = _send_request("GET", url, None, {}, REQUEST_TIMEOUT_SECONDS)
    match _parse_json_object(response):
        case {"checks": dict(checks)} if checks:
            return checks
    raise Outage(f"what answers at {url} (with {response.status_code}) is not ecos.{START_ADVICE}")


def send_operator_request(
    environment: Mapping[str, str],
    request: Mapping[str, Any],
    timeout: float = REQUEST_TIMEOUT_SECONDS,
    path: str = "/operator",
) -> Mapping[str, Any]:
    """Have the local bot carry out ``request`` for the operator, and return its JSON answer.

    Raises UserMistake if the bot refuses, and Outage if it fails or does not answer.
    """
    url = f"{read_bot_address(environment)}{path}"
    headers = {"authorization": f"Bearer {read_terminal_token(environment)}", "content-type": "application/json"}
    body = json.dumps(request, ensure_ascii=False).encode()
    response = post_to_bot(url, body, headers, timeout)
    document = _parse_json_object(response)
    match response.status_code:
        case 202:
            return document
        case 422:
            raise UserMistake(str(document.get("error", "the bot refused")))
        case _:
            raise Outage(f"the bot answered {response.status_code}: {document.get('error', 'see its log')}")


def _send_request(method: str, url: str, body: bytes | None, headers: Mapping[str, str], timeout: float) -> BotResponse:
    """Send one request to an address that the bot wrote itself. Raises Outage if nothing answers there."""
    parts = urlsplit(url)
    try:
        if parts.scheme != "http" or not parts.hostname:
            raise HTTPException("that is no address of a bot")
        with closing(HTTPConnection(parts.netloc, timeout=timeout)) as connection:
            connection.connect()
            with suppress(ConnectionError):  # The bot refuses a body that is too large before it has read it all.
                connection.request(method, parts.path, body, headers)
            response = connection.getresponse()
            return BotResponse(response.status, response.read().decode(errors="replace"))
    except (OSError, ValueError, HTTPException) as error:
        reason = str(error) or type(error).__name__
        raise Outage(f"the bot does not answer at {url} ({reason}).{START_ADVICE}") from None


def _parse_json_object(response: BotResponse) -> Mapping[str, Any]:
    """Return the JSON object in ``response``, or an empty one if it has anything else."""
    with suppress(ValueError):
        if isinstance(document := json.loads(response.text), dict):
            return document
    return {}
