"""Keeps a browser's sign-in from the other servers on its machine.

A browser sends a cookie to every port of its host, but only below the cookie's path. So the cookie's path is a secret
prefix, and the browser gets all pages below that. Pages know nothing of it: it is removed from each request, and added
to the addresses in each response. The prefix alone signs nobody in.
"""

import re
import secrets

from starlette.requests import Request
from starlette.responses import RedirectResponse, Response
from starlette.types import Scope

from bot.config.dashboard import LOOPBACK_HOSTS
from bot.dashboard.cookies import Cookies, same
from bot.record.snapshots import Actor

_OWN_ADDRESS = re.compile(r'(\s(?:href|action|formaction)=")(/(?!/|static/)[^"]*)')
"""It cannot match what people wrote, in which quotation marks are escaped."""
_WITH_LINKS = ("text/html", "image/svg+xml")


def begin_visit(
    request: Request, cookies: Cookies, user: Actor, back: str, *, host: str | None
) -> Response:
    """Sign ``user`` in, and lead them to the path ``back``.

    A browser goes below the prefix if ``host``, its name for the dashboard, is loopback. Scripts keep the plain routes.
    """
    response = RedirectResponse(back, 303)
    kind = "user"
    if host in LOOPBACK_HOSTS and is_from_browser(request):
        kind = "local"
        add_prefix(response, cookies.prefix)
    cookie = cookies.of_user(user, secrets.token_urlsafe(16), kind)
    return cookies.set(response, kind, cookie)


def is_from_browser(request: Request) -> bool:
    """Tell whether a browser sent ``request``. ``Sec-Fetch-Mode`` is no sign of one: Node's ``fetch`` sends it too."""
    return "html" in request.headers.get("accept", "") or "sec-fetch-site" in request.headers


def remove_prefix(scope: Scope, prefix: str) -> bool:
    """Remove ``prefix`` from the path of the request, and tell whether it had it."""
    first, _, rest = scope["path"].removeprefix("/").partition("/")
    if not same(f"/{first}", prefix):
        return False
    scope["path"] = f"/{rest}"
    return True


def add_prefix(response: Response, prefix: str) -> None:
    """Put the redirect, links and forms of ``response`` below ``prefix``."""
    if response.headers.get("location", "").startswith("/"):
        response.headers["location"] = _put_below(prefix, response.headers["location"])
    if response.media_type in _WITH_LINKS:
        page = bytes(response.body).decode()
        page = _OWN_ADDRESS.sub(lambda found: found[1] + _put_below(prefix, found[2]), page)
        response.body = page.encode()
        response.headers["content-length"] = str(len(response.body))


def _put_below(prefix: str, address: str) -> str:
    """An address that was taken from ``Referer`` has the prefix already."""
    return address if address.startswith(f"{prefix}/") else prefix + address
