"""Finds the proxy for an address, in the environment or in the settings of Windows and macOS.

No message quotes a proxy's address, which may have a password.
"""

import os
from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import ip_address, ip_network
from urllib.request import getproxies, proxy_bypass

import httpx2

from bot.basics.errors import Misconfigured

LOOPBACK_HOSTS = ("localhost", "127.0.0.1", "::1")
_PROXY_SCHEMES = ("http", "https", "socks5", "socks5h")


@dataclass(frozen=True, slots=True)
class Proxy:
    """A proxy server that the user has configured."""

    source: str
    """Where the user can change the proxy, such as ``HTTPS_PROXY``."""
    url: httpx2.URL = field(repr=False)


def find_proxy(url: httpx2.URL) -> Proxy | None:
    """Return the proxy to use for ``url``, or ``None``. An address on this machine needs no proxy.

    Raises Misconfigured if the proxy's address is malformed.
    """
    if is_exempt_from_proxy(url):
        return None
    return read_proxy(url.scheme) or read_proxy("all")


def is_exempt_from_proxy(url: httpx2.URL) -> bool:
    """Return whether ``url`` is reached without any proxy."""
    proxies = getproxies()
    # urllib also reads the exceptions in the settings of Windows and macOS.
    if url.host in LOOPBACK_HOSTS or not proxies or proxy_bypass(url.netloc.decode()):
        return True
    return matches_no_proxy(url, proxies.get("no", ""))


def matches_no_proxy(url: httpx2.URL, no_proxy: str) -> bool:
    """Return whether an entry of the variable ``NO_PROXY`` covers ``url``. httpx2 has no public function for that."""
    return any(_matches_entry(url, entry) for entry in no_proxy.lower().replace(",", " ").split())


def _matches_entry(url: httpx2.URL, entry: str) -> bool:
    scheme, _, pattern = entry.rpartition("://")
    pattern = pattern.rstrip("/")
    if scheme not in ("", "all", url.scheme):
        return False
    with suppress(ValueError):
        return ip_address(url.host) in ip_network(pattern.replace("[", "").replace("]", ""), strict=False)
    names = (url.host, url.netloc.decode())
    domain = pattern.lstrip("*.")
    covers_domain = not pattern.startswith("*.")
    covers_subdomains = not scheme or pattern.startswith("*")
    return (
        not domain
        or (covers_domain and domain in names)
        or (covers_subdomains and any(name.endswith(f".{domain}") for name in names))
    )


def read_proxy(kind: str) -> Proxy | None:
    """Return the proxy for ``http``, ``https`` or ``all``. Raises Misconfigured if it is malformed."""
    # `set NAME="value"` in cmd keeps the quotes.
    address = getproxies().get(kind, "").strip().strip("\"'")
    if not address:
        return None
    names = (f"{kind}_proxy", f"{kind.upper()}_PROXY")
    source = next((name for name in names if os.environ.get(name)), "the system's settings")
    url = parse_proxy_address(address)
    if url is None:
        raise Misconfigured(
            f"The proxy in {source} is no address that ecos can use: write http://HOST:PORT or socks5://HOST:PORT, "
            "with USER:PASSWORD@ before the host if needed. In these, write / as %2F, # as %23 and ? as %3F"
        )
    return Proxy(source, url)


def parse_proxy_address(address: str) -> httpx2.URL | None:
    """Parse the address of a proxy, and return ``None`` if ecos cannot use it."""
    try:
        url = httpx2.URL(address if "://" in address else f"http://{address}")
    except httpx2.InvalidURL, UnicodeError:
        return None
    if url.scheme == "socks":  # as GNOME writes it
        url = url.copy_with(scheme="socks5")
    has_host = bool(url.raw_host) and b"%" not in url.raw_host
    has_valid_port = url.port is None or 0 < url.port < 2**16
    has_cut_password = b"@" in url.raw_path or "@" in url.fragment
    if url.scheme in _PROXY_SCHEMES and has_host and has_valid_port and not has_cut_password:
        return url
    return None
