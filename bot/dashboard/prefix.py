"""Keeps a browser's sign-in by key from the other servers on its machine.

A browser sends a cookie to every port of its host, but only below the cookie's path. So the cookie's path is a secret
prefix, and the browser gets all pages below that. Pages know nothing of it: it is removed from each request, and added
to the addresses in each response. The prefix alone signs nobody in.
"""

import re

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Scope

from bot.config.dashboard import LOOPBACK
from bot.dashboard.cookies import same

_OWN_ADDRESS = re.compile(r'(\s(?:href|action|formaction)=")(/(?!/|static/)[^"]*)')
"""It cannot match what people wrote, in which quotation marks are escaped."""
_WITH_LINKS = ("text/html", "image/svg+xml")


def needs_prefix(request: Request) -> bool:
    """Tell whether a browser may have sent ``request`` to loopback.

    Scripts keep the plain routes. They are known by an ``Accept`` without HTML, and by the lack of a browser's headers.
    """
    accepted = request.headers.get("accept", "text/html")
    is_script = "html" not in accepted and "sec-fetch-mode" not in request.headers
    return request.url.hostname in LOOPBACK and not is_script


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
