"""Hides the sign-in's cookie from the other servers on the client's machine, by a secret path prefix.

Browsers and curl send a cookie to every port of its host, but only below the cookie's path. So the cookie's path
is a secret prefix, and the client gets all pages below that. Pages know nothing of the prefix: it is removed
from each request, and added to the URLs in each response. The prefix alone signs nobody in.
"""

import re
import secrets
from collections.abc import Iterable

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.types import Scope

from bot.config.dashboard import LOOPBACK_HOSTS
from bot.dashboard.cookies import SignedCookies, SignInSession, is_equal_constant_time
from bot.record.snapshots import Actor

_OWN_URL_PATTERN = re.compile(r'(\s(?:href|action|formaction)=")(/(?!/|static/)[^"]*)')
"""Matches the HTML attributes that link to a dashboard page. It cannot match people's texts, whose quotation
marks are escaped.
"""
_MEDIA_TYPES_WITH_LINKS = ("text/html", "image/svg+xml")
_PREFIXED_PATH_PATTERN = re.compile(r"(/[0-9a-f]{32})(?:/(.*))?", re.DOTALL)
_PYTHON_CLIENT_PATTERN = re.compile(r"Python-urllib/|python-(?:httpx2?|requests)/")
"""Matches the ``User-Agent`` of the clients that keep their cookies in Python's ``http.cookiejar``."""


def start_session(
    request: Request,
    cookies: SignedCookies,
    user: Actor,
    return_path: str,
    *,
    host: str | None,
    json_routes: Iterable[str] = (),
) -> Response:
    """Sign ``user`` in, and redirect them to ``return_path``.

    ``host`` is the client's name for the dashboard. If it is loopback, the client is sent below the secret prefix,
    unless it can bind a cookie to one port. Without the prefix, it can then only read the JSON of ``json_routes``.
    """
    response = RedirectResponse(return_path, 303)
    session = SignInSession(user, secrets.token_urlsafe(16))
    if host not in LOOPBACK_HOSTS or can_bind_cookie_to_port(request):
        return cookies.set(response, "user", cookies.build_session_value(user, session.id))
    add_prefix(response, cookies.prefix)
    cookies.set(response, "local", cookies.build_session_value(user, session.id, "local"))
    # Another port gets such a cookie if it is asked for the same path, so each opens no more than that path.
    for path in sorted({_build_json_cookie_path(route) for route in json_routes}):
        cookies.set_json_cookie(response, session, path)
    return response


def _build_json_cookie_path(route: str) -> str:
    """Return the narrowest cookie path for the JSON of ``route``, such as ``/runs.json`` or ``/issues/``."""
    fixed_part, brace, _ = route.partition("{")
    return fixed_part if brace else build_json_path(route)


def can_bind_cookie_to_port(request: Request) -> bool:
    """Tell whether the client obeys a cookie's attribute ``Port`` (RFC 2965). Browsers and curl ignore it."""
    return bool(_PYTHON_CLIENT_PATTERN.match(request.headers.get("user-agent", ""))) and not is_from_browser(request)


def is_from_browser(request: Request) -> bool:
    """Tell whether a browser sent ``request``. ``Sec-Fetch-Mode`` is no sign of one: Node's ``fetch`` sends it too."""
    return "html" in request.headers.get("accept", "") or "sec-fetch-site" in request.headers


def remove_prefix(scope: Scope, prefix: str) -> bool:
    """Remove a prefix from the path of the request, and tell whether it was ``prefix``.

    An earlier prefix, as in a bookmark, is removed too, and its address then counts as a plain one.
    """
    match = _PREFIXED_PATH_PATTERN.fullmatch(scope["path"])
    if match is None:
        return False
    scope["path"] = f"/{match[2] or ''}"
    return is_equal_constant_time(match[1], prefix)


def build_json_path(path: str) -> str:
    """Return the path of the JSON that has the data of the page at ``path``."""
    return "/index.json" if path == "/" else f"{path}.json"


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
    """Put ``prefix`` before ``address``. One that was taken from ``Referer`` loses the prefix that it has."""
    match = _PREFIXED_PATH_PATTERN.fullmatch(address)
    return f"{prefix}/{match[2] or ''}" if match else prefix + address
