"""Makes the libraries that create their own HTTP clients, such as CrewAI's providers, connect as ecos does."""

import os
from contextlib import suppress
from urllib.request import getproxies

import httpx2
import truststore

from bot.basics.errors import Misconfigured
from bot.system.network.authorities import find_authority_variable, load_ssl_context
from bot.system.network.failures import explain_connection_error
from bot.system.network.proxies import find_proxy, is_exempt_from_proxy, read_proxy

_PROXY_KINDS = ("http", "https", "all")


def configure_libraries(address: str) -> None:
    """Set up certificates and proxies for this whole process, so that its libraries can reach ``address``.

    Raises Misconfigured.
    """
    url = httpx2.URL(address)
    find_proxy(url)
    if find_authority_variable():
        load_ssl_context()
    else:
        truststore.inject_into_ssl()
    _rewrite_proxy_variables(url)


def explain_library_failure(error: BaseException, address: str) -> str | None:
    """Return the cause and the remedy, if a certificate or a proxy kept a library from reaching ``address``."""
    try:
        url = httpx2.URL(address)
        if find_authority_variable():
            load_ssl_context()
        return explain_connection_error(error, find_proxy(url))
    except Misconfigured as mistake:
        return str(mistake)
    except httpx2.InvalidURL:
        return None


def _rewrite_proxy_variables(url: httpx2.URL) -> None:
    """Rewrite the proxy variables of the environment so that they name only proxies that httpx understands.

    httpx fails even for a malformed proxy that it does not need.
    """
    variables = {}
    for kind in _PROXY_KINDS:
        with suppress(Misconfigured):
            if proxy := read_proxy(kind):
                variables[f"{kind.upper()}_PROXY"] = str(proxy.url)
    exempt_hosts = [getproxies().get("no", ""), url.host if is_exempt_from_proxy(url) else ""]
    variables["NO_PROXY"] = ",".join(filter(None, exempt_hosts))
    for kind in (*_PROXY_KINDS, "no"):
        os.environ.pop(f"{kind}_proxy", None)
        os.environ.pop(f"{kind.upper()}_PROXY", None)
    os.environ.update(variables)
