"""Hides a browser's sign-in cookie from the other servers on its machine, by a secret path prefix.

A browser sends a cookie to every port of its host, but only below the cookie's path. So the cookie's path is
a secret prefix, and the browser gets all pages below that. Pages know nothing of the prefix: it is removed
from each request, and added to the URLs in each response. The prefix alone signs nobody in.
"""

import re
import secrets

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.types import Scope

from bot.config.dashboard import LOOPBACK_HOSTS
from bot.dashboard.cookies import SignedCookies, is_equal_constant_time
from bot.record.snapshots import Actor

_OWN_URL_PATTERN = re.compile(r'(\s(?:href|action|formaction)=")(/(?!/|static/)[^"]*)')
"""Matches the HTML attributes that link to a dashboard page. It cannot match people's texts, whose quotation
marks are escaped.
"""
_MEDIA_TYPES_WITH_LINKS = ("text/html", "image/svg+xml")


def start_session(
    request: Request, cookies: SignedCookies, user: Actor, return_path: str, *, host: str | None
) -> Response:
    """Sign ``user`` in, and redirect them to ``return_path``.

    ``host`` is the client's name for the dashboard. If it is loopback, a browser is sent below the secret
    prefix. Scripts keep the plain routes.
    """
    response = RedirectResponse(return_path, 303)
    kind = "user"
    if host in LOOPBACK_HOSTS and is_from_browser(request):
        kind = "local"
        add_prefix(response, cookies.prefix)
    cookie = cookies.build_session_value(user, secrets.token_urlsafe(16), kind)
    return cookies.set(response, kind, cookie)


def is_from_browser(request: Request) -> bool:
    """Tell whether a browser sent ``request``. ``Sec-Fetch-Mode`` is no sign of one: Node's ``fetch`` sends it too."""
    return "html" in request.headers.get("accept", "") or "sec-fetch-site" in request.headers


def remove_prefix(scope: Scope, prefix: str) -> bool:
    """Remove ``prefix`` from the path of the request, and tell whether it had it."""
    first, _, rest = scope["path"].removeprefix("/").partition("/")
    if not is_equal_constant_time(f"/{first}", prefix):
        return False
    scope["path"] = f"/{rest}"
    return True


def add_prefix(response: Response, prefix: str) -> None:
    """Put the redirect, links and forms of ``response`` below ``prefix``."""
    if response.headers.get("location", "").startswith("/"):
        response.headers["location"] = _prefix_address(prefix, response.headers["location"])
    if response.media_type in _MEDIA_TYPES_WITH_LINKS:
        page = bytes(response.body).decode()
        page = _OWN_URL_PATTERN.sub(lambda match: match[1] + _prefix_address(prefix, match[2]), page)
        response.body = page.encode()
        response.headers["content-length"] = str(len(response.body))


def _prefix_address(prefix: str, address: str) -> str:
    """Put ``prefix`` before ``address`` unless it is there already, as in an address that was taken from
    ``Referer``.
    """
    return address if address.startswith(f"{prefix}/") else prefix + address
