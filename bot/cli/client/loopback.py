"""Sends requests to the bot that runs on this machine: never to another machine, nor through a proxy."""

import getpass
from collections.abc import Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

import httpx

from bot.cli.client.local_bot import address, token
from bot.errors import Outage, UserMistake

TIMEOUT = 40.0
"""Seconds; longer than the bot itself waits for a decision."""


def post(
    url: str, body: bytes, headers: Mapping[str, str], timeout: float = TIMEOUT
) -> httpx.Response:
    """Send one request to the running bot. Raises Outage if it does not answer."""
    try:
        return httpx.post(
            url,
            content=body,
            headers=dict(headers),
            timeout=timeout,
            trust_env=False,
            verify=_is_tls(url),
        )
    except httpx.TransportError as error:
        raise _silent(url, error) from None


def ready(environment: Mapping[str, str]) -> Mapping[str, Mapping[str, Any]]:
    """The running bot's own checks, by name. Raises Outage if it does not run."""
    url = f"{address(environment)}/readyz"
    try:
        answer = httpx.get(url, timeout=TIMEOUT, trust_env=False, verify=_is_tls(url))
    except httpx.TransportError as error:
        raise _silent(url, error) from None
    with suppress(ValueError):
        match answer.json():
            case {"checks": dict(checks)} if checks:
                return checks
    raise Outage(
        f"what answers at {url} (with {answer.status_code}) is not ecos: does `ecos serve` run?"
    )


def speak(
    environment: Mapping[str, str], act: Mapping[str, Any], timeout: float = TIMEOUT
) -> Mapping[str, Any]:
    """Have the bot carry out ``act`` in this user's name, and return its answer."""
    url = f"{address(environment)}/operator"
    signed = {"authorization": f"Bearer {token(environment)}", "content-type": "application/json"}
    body = httpx.Request("POST", url, json={**act, "operator": _operator()}).content
    answer = post(url, body, signed, timeout)
    document: Mapping[str, Any] = answer.json() if _is_json(answer) else {}
    match answer.status_code:
        case 202:
            return document
        case 422:
            raise UserMistake(str(document.get("error", "the bot refused")))
        case _:
            raise Outage(
                f"the bot answered {answer.status_code}: {document.get('error', 'see its log')}"
            )


def _is_tls(url: str) -> bool:
    """Only then are the authorities loaded, which takes longer than the request."""
    return urlsplit(url).scheme == "https"


def _silent(url: str, error: Exception) -> Outage:
    reason = str(error) or type(error).__name__
    return Outage(f"the bot does not answer at {url} ({reason}): does `ecos serve` run?")


def _is_json(answer: httpx.Response) -> bool:
    return str(answer.headers.get("content-type", "")).startswith("application/json")


def _operator() -> str:
    """The login name of the user; some machines have none."""
    try:
        return getpass.getuser()
    except (OSError, KeyError):
        return "operator"
