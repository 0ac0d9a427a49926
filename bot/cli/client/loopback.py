"""Sends requests to the bot that runs on this machine: never to another machine, nor through a proxy."""

import getpass
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

import httpx2

from bot.basics.errors import Outage, UserMistake
from bot.cli.client.local_bot import read_bot_address, read_terminal_token

REQUEST_TIMEOUT_SECONDS = 40.0
"""The time to wait for the bot's answer. It is longer than the bot itself waits for a decision."""


def post_to_bot(
    url: str, body: bytes, headers: Mapping[str, str], timeout: float = REQUEST_TIMEOUT_SECONDS
) -> httpx2.Response:
    """Send one request to the running bot. Raises Outage if it does not answer."""
    try:
        return httpx2.post(
            url, content=body, headers=dict(headers), timeout=timeout, trust_env=False, verify=_uses_tls(url)
        )
    except httpx2.TransportError as error:
        raise _build_no_answer_error(url, error) from None


def fetch_readiness_checks(environment: Mapping[str, str]) -> Mapping[str, Mapping[str, Any]]:
    """Return the results of the running bot's own readiness checks, by name. Raises Outage if the bot does not run."""
    url = f"{read_bot_address(environment)}/readyz"
    try:
        response = httpx2.get(url, timeout=REQUEST_TIMEOUT_SECONDS, trust_env=False, verify=_uses_tls(url))
    except httpx2.TransportError as error:
        raise _build_no_answer_error(url, error) from None
    with suppress(ValueError):
        match response.json():
            case {"checks": dict(checks)} if checks:
                return checks
    raise Outage(f"what answers at {url} (with {response.status_code}) is not ecos: does `ecos serve` run?")


def send_operator_request(
    environment: Mapping[str, str], request: Mapping[str, Any], timeout: float = REQUEST_TIMEOUT_SECONDS
) -> Mapping[str, Any]:
    """Have the local bot carry out ``request`` in this user's name, and return its JSON answer.

    Raises UserMistake if the bot refuses, and Outage if it fails or does not answer.
    """
    url = f"{read_bot_address(environment)}/operator"
    headers = {"authorization": f"Bearer {read_terminal_token(environment)}", "content-type": "application/json"}
    body = httpx2.Request("POST", url, json={**request, "operator": _get_operator_name()}).content
    response = post_to_bot(url, body, headers, timeout)
    document: Mapping[str, Any] = response.json() if _is_json(response) else {}
    match response.status_code:
        case 202:
            return document
        case 422:
            raise UserMistake(str(document.get("error", "the bot refused")))
        case _:
            raise Outage(f"the bot answered {response.status_code}: {document.get('error', 'see its log')}")


def _uses_tls(url: str) -> bool:
    """Return whether ``url`` is an HTTPS address.

    Only then are the certificate authorities loaded, which takes longer than the request itself.
    """
    return urlsplit(url).scheme == "https"


def _build_no_answer_error(url: str, error: Exception) -> Outage:
    reason = str(error) or type(error).__name__
    return Outage(f"the bot does not answer at {url} ({reason}): does `ecos serve` run?")


def _is_json(response: httpx2.Response) -> bool:
    return str(response.headers.get("content-type", "")).startswith("application/json")


def _get_operator_name() -> str:
    """Return the user's login name, or "operator" on a machine that has none."""
    try:
        return getpass.getuser()
    except (OSError, KeyError):
        return "operator"
