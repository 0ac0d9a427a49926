"""Reads ``ECOS_REDIS_URL``. No error quotes it: in a malformed URL, any part may be the password."""

import math
import re
from typing import Any
from urllib.parse import parse_qs, urlsplit

from redis.asyncio.connection import parse_url

from bot.errors import Misconfigured

TIMEOUT = 5.0
"""Seconds to connect and get an answer, unless the URL has ``socket_timeout``."""
TLS_FILES = ("ssl_ca_certs", "ssl_certfile", "ssl_keyfile")

_OPTIONS = ("db", "username", "password", "client_name", "socket_timeout")
_TLS_OPTIONS = (*TLS_FILES, "ssl_cert_reqs", "ssl_check_hostname")
_FORM = (
    "ECOS_REDIS_URL is malformed: write redis://USER:PASSWORD@HOST:PORT/NUMBER, rediss://… or unix:///PATH, "
    "with special characters percent-encoded"
)


def options_of(url: str) -> dict[str, Any]:
    """The arguments of a connection of redis-py. Raises Misconfigured."""
    try:
        parts = urlsplit(url)
        options: dict[str, Any] = {"socket_timeout": TIMEOUT, **parse_url(url)}
    except ValueError:
        raise Misconfigured(_FORM) from None
    if parts.scheme == "unix":
        complete = bool(parts.path and not parts.hostname)
    else:
        complete = bool(parts.hostname and re.fullmatch(r"/?[0-9]*", parts.path))
    if not complete or parts.fragment:
        raise Misconfigured(_FORM)
    known = _OPTIONS + (_TLS_OPTIONS if parts.scheme == "rediss" else ())
    if parse_qs(parts.query, keep_blank_values=True).keys() - known:
        raise Misconfigured(f"ECOS_REDIS_URL has an unknown option: use only {', '.join(known)}")
    if not 0 < options["socket_timeout"] < math.inf:
        raise Misconfigured("ECOS_REDIS_URL: set socket_timeout to a positive number of seconds")
    if options.get("ssl_cert_reqs") not in {None, "none", "optional", "required"}:
        raise Misconfigured("ECOS_REDIS_URL: set ssl_cert_reqs to required, optional or none")
    return options
