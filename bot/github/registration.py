"""Fetches for ``ecos doctor`` what GitHub knows about the App: its permissions, where its webhooks go, and
where it is installed.

Answers are passed on as they are, without validation.
"""

import re
from collections.abc import Mapping
from typing import Any

from bot.basics.vocabulary import InstallationId
from bot.github.port import Call, GitHub, GitHubAnswer
from bot.github.reader import build_next_page_call

APP_PATH = "/app"
WEBHOOK_CONFIG_PATH = "/app/hook/config"
INSTALLATIONS_PATH = "/app/installations"
RATE_LIMIT_PATH = "/rate_limit"
DELIVERIES_PATH = "/app/hook/deliveries"
USER_PATH = "/user"
SCOPES_HEADER = "x-oauth-scopes"
TOKEN_EXPIRY_HEADER = "github-authentication-token-expiration"
_ALLOWED_PATHS = frozenset(
    {USER_PATH, APP_PATH, WEBHOOK_CONFIG_PATH, INSTALLATIONS_PATH, RATE_LIMIT_PATH, DELIVERIES_PATH}
)
_ALLOWED_REPOSITORY_PATH = re.compile(r"/repos/[\w.-]+/[\w.-]+(?:(?:/rules)?/branches/[\w.%~-]+)?", re.ASCII)

_FORWARDED_HEADERS = ("date", SCOPES_HEADER, TOKEN_EXPIRY_HEADER)
_PAGE_SIZE_QUERY = (("per_page", "100"),)


def is_allowed_path(path: str) -> bool:
    """Return whether ``path`` may be requested. Allowed are the App, the user, a repository itself, its
    branches, and their rules.

    https://docs.github.com/rest/apps, https://docs.github.com/rest/rate-limit,
    https://docs.github.com/rest/branches/branches, https://docs.github.com/rest/repos/rules
    """
    return path in _ALLOWED_PATHS or (_ALLOWED_REPOSITORY_PATH.fullmatch(path) is not None and ".." not in path)


async def fetch_raw_answer(github: GitHub, path: str, installation: int | None) -> Mapping[str, Any]:
    """Request all pages of ``path`` and return the answer as JSON: ``status``, ``headers`` and ``body``, or a
    ``reason`` if there is none.

    Of the deliveries, only the newest page is read.
    """
    query = _PAGE_SIZE_QUERY if path in (INSTALLATIONS_PATH, DELIVERIES_PATH) else ()
    caller = None if installation is None else InstallationId(installation)
    call = Call(caller, "GET", path, query)
    entries = []
    while True:
        outcome = await github.send(call)
        if not isinstance(outcome, GitHubAnswer):
            return {"reason": outcome.reason}
        next_call = build_next_page_call(call, outcome)
        if isinstance(outcome.body, list):
            entries += outcome.body
        if next_call is None or path == DELIVERIES_PATH:
            break
        call = next_call
    headers = {name: value for name, value in outcome.headers.items() if name in _FORWARDED_HEADERS}
    body = entries if isinstance(outcome.body, list) else outcome.body
    return {"status": outcome.status, "headers": headers, "body": body}
