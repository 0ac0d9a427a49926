"""Saves what went wrong in a trial, for a bug report. It leaves out secrets, and what concerns other repositories."""

import json
import platform
import re
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from tempfile import gettempdir

from bot import __version__
from bot.cli.trial.traffic import Exchange
from bot.github.port import GRAPHQL_PATH
from bot.github.reader import find_repository_in_path
from bot.system.private_files import write_private_file

LEFT_OUT = "(left out)"
LAST_EXCHANGES = 20
_KEPT_HEADERS = re.compile(r"date|content-type|retry-after|x-(oauth-scopes|github-request-id|accepted-.*|ratelimit-.*)")
_PRIVATE_KEYS = re.compile("token|secret|password|email|payload")
"""Matches such keys as ``temp_clone_token``. The ``payload`` of a signed commit has its author's address."""
_TOKEN_IN_ADDRESS = re.compile(r"(?<=token=)[^&\s\"]+")


def save_report(
    steps: Sequence[str],
    *,
    failures: Sequence[Exchange],
    exchanges: Sequence[Exchange],
    log: str,
    redact: Callable[[str], str],
) -> Path:
    """Write the report into the current folder, or else the temporary one, and return its path."""
    report = {
        "ecos": __version__,
        "system": f"{platform.system()} {platform.release()}, Python {platform.python_version()}",
        "steps": [*steps],
        "failed_requests": [*map(_describe_exchange, failures)],
        "log": log.splitlines(),
        "last_requests": [*map(_describe_exchange, exchanges[-LAST_EXCHANGES:])],
    }
    text = json.dumps(_hide_texts(report, lambda text: redact(_TOKEN_IN_ADDRESS.sub(LEFT_OUT, text))), indent=1)
    path = Path(time.strftime("ecos-trial-%Y%m%d-%H%M%S.json")).absolute()
    try:
        write_private_file(path, text)
    except OSError:
        path = Path(gettempdir(), path.name)
        write_private_file(path, text)
    return path


def _describe_exchange(exchange: Exchange) -> dict[str, object]:
    call = exchange.call
    request = {"method": call.method, "path": call.path, "query": dict(call.query), "body": call.body}
    description: dict[str, object] = {"summary": str(exchange), "request": request, "answer": None}
    if answer := exchange.answer:
        is_about_account = answer.status < 300 and call.path != GRAPHQL_PATH and not find_repository_in_path(call)
        description["answer"] = {
            "status": answer.status,
            "headers": {name: text for name, text in answer.headers.items() if _KEPT_HEADERS.fullmatch(name)},
            "body": _hide_texts(answer.body, lambda _: LEFT_OUT) if is_about_account else answer.body,
        }
    return description


def _hide_texts(value: object, hide: Callable[[str], str]) -> object:
    """Return the JSON ``value`` without the values of private keys, and with ``hide`` applied to each other text."""
    match value:
        case str():
            return hide(value)
        case list():
            return [_hide_texts(element, hide) for element in value]
        case dict():
            return {key: LEFT_OUT if _PRIVATE_KEYS.search(key) else _hide_texts(value[key], hide) for key in value}
        case _:
            return value
