"""What GitHub knows about the App: its permissions, where its webhooks go, where it is installed. For ``ecos doctor``.

Answers are passed on as they are, and not checked.
"""

import re
from collections.abc import Mapping
from typing import Any

from bot.github.port import Answer, Call, GitHub
from bot.github.reader import next_page
from bot.vocabulary import InstallationId

APP = "/app"
HOOK = "/app/hook/config"
INSTALLATIONS = "/app/installations"
RATE_LIMIT = "/rate_limit"
DELIVERIES = "/app/hook/deliveries"
USER = "/user"
SCOPES = "x-oauth-scopes"
EXPIRY = "github-authentication-token-expiration"
_PATHS = frozenset({USER, APP, HOOK, INSTALLATIONS, RATE_LIMIT, DELIVERIES})
_REPOSITORY = re.compile(r"/repos/[\w.-]+/[\w.-]+(?:/rules/branches/[\w.%-]+)?", re.ASCII)

_HEADERS = ("date", SCOPES, EXPIRY)
_PAGE = (("per_page", "100"),)


def may_ask(path: str) -> bool:
    """Whether ``path`` may be requested: the App, the user, a repository itself, and the rules of its branches.

    https://docs.github.com/rest/apps, https://docs.github.com/rest/rate-limit, https://docs.github.com/rest/repos/rules
    """
    return path in _PATHS or (_REPOSITORY.fullmatch(path) is not None and ".." not in path)


async def ask(github: GitHub, path: str, installation: int | None) -> Mapping[str, Any]:
    """Request all pages and return the answer as JSON: ``status``, ``headers`` and ``body``, or a ``reason``.

    Of the deliveries, only the newest page is read.
    """
    query = _PAGE if path in (INSTALLATIONS, DELIVERIES) else ()
    caller = None if installation is None else InstallationId(installation)
    call = Call(caller, "GET", path, query)
    listed = []
    while True:
        outcome = await github.send(call)
        if not isinstance(outcome, Answer):
            return {"reason": outcome.reason}
        onward = next_page(call, outcome)
        if isinstance(outcome.body, list):
            listed += outcome.body
        if onward is None or path == DELIVERIES:
            break
        call = onward
    headers = {name: value for name, value in outcome.headers.items() if name in _HEADERS}
    body = listed if isinstance(outcome.body, list) else outcome.body
    return {"status": outcome.status, "headers": headers, "body": body}
