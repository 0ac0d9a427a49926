"""Has the libraries that make their own HTTP clients, such as CrewAI's providers, connect as ecos does."""

import os
from contextlib import suppress
from urllib.request import getproxies

import httpx
import truststore

from bot.errors import Misconfigured
from bot.system.network.authorities import find_authority_variable, load_authorities
from bot.system.network.failures import explain_failure
from bot.system.network.proxies import find_proxy, is_exempt, read_proxy

_KINDS = ("http", "https", "all")


def configure_libraries(address: str) -> None:
    """Change this whole process, so that its libraries reach ``address``. Raises Misconfigured."""
    url = httpx.URL(address)
    find_proxy(url)
    if find_authority_variable():
        load_authorities()
    else:
        truststore.inject_into_ssl()
    _rewrite_proxies(url)


def explain_library_failure(error: BaseException, address: str) -> str | None:
    """Return the cause and the remedy, if a certificate or a proxy kept a library from reaching ``address``."""
    try:
        url = httpx.URL(address)
        if find_authority_variable():
            load_authorities()
        return explain_failure(error, find_proxy(url))
    except Misconfigured as mistake:
        return str(mistake)
    except httpx.InvalidURL:
        return None


def _rewrite_proxies(url: httpx.URL) -> None:
    """Leave only proxies that httpx understands, since it fails even for one that it does not need."""
    variables = {}
    for kind in _KINDS:
        with suppress(Misconfigured):
            if proxy := read_proxy(kind):
                variables[f"{kind.upper()}_PROXY"] = str(proxy.url)
    exempt_hosts = [getproxies().get("no", ""), url.host if is_exempt(url) else ""]
    variables["NO_PROXY"] = ",".join(filter(None, exempt_hosts))
    for kind in (*_KINDS, "no"):
        os.environ.pop(f"{kind}_proxy", None)
        os.environ.pop(f"{kind.upper()}_PROXY", None)
    os.environ.update(variables)
