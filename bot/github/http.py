"""What the bot's and the runner's clients for GitHub share: how they connect, and how they read a body."""

import json
import ssl
from typing import Any
from urllib.request import getproxies, proxy_bypass

import httpx

API_VERSION = "2022-11-28"
LOOPBACK = ("localhost", "127.0.0.1", "::1")
SHORTEST_TOKEN = 8
"""A shorter one is no secret, and may be any word of an answer."""
KEEPALIVE_SECONDS = 4.0
"""Shorter than any server's (uvicorn: 5 s), or a POST may use a connection that is just being closed."""


def build_transport(url: httpx.URL) -> httpx.AsyncHTTPTransport:
    """Build the pool of connections for requests that never leave the origin of ``url``."""
    # Loading the authorities is slow.
    verify = url.scheme != "http" or ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # A proxy from the environment is for the internet, not for a sandbox on this machine.
    is_remote = url.host not in LOOPBACK
    proxy = _find_proxy(url) if is_remote else None
    limits = httpx.Limits(max_connections=100, keepalive_expiry=KEEPALIVE_SECONDS)
    return httpx.AsyncHTTPTransport(verify, trust_env=is_remote, limits=limits, proxy=proxy)


def _find_proxy(url: httpx.URL) -> str | None:
    """Find the proxy in the environment. httpx reads it only for its own transport, which has other limits."""
    proxies = getproxies()
    proxy = proxies.get(url.scheme) or proxies.get("all")
    if not proxy or proxy_bypass(url.netloc.decode()):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"


def is_same_origin(url: httpx.URL, other: httpx.URL) -> bool:
    return (url.scheme, url.host, url.port) == (other.scheme, other.host, other.port)


def decode_json(content: bytes | None) -> Any:
    """Parse a body. Returns ``None`` for anything but JSON, such as the HTML page of a proxy."""
    try:
        return json.loads(content) if content else None
    except (ValueError, RecursionError):
        return None


def remove_token(token: str, error: bytes | None) -> bytes | None:
    """Remove the token from the body of an error, in which a server or a proxy may quote the request."""
    if error is None or len(token) < SHORTEST_TOKEN:
        return error
    return error.replace(token.encode(), b"(removed)")
